"""Debian root file systems, built from a list of packages: the lowest layer of sandboxes and lab nodes."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from . import workdir

SUITE = "bookworm"
SOURCES = ("/etc/apt/sources.list.d/debian.sources", "/etc/apt/sources.list")
NEEDED_MB = 1500
ISOLATED = (
    "setpriv", "--pdeathsig", "KILL",
    "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "--propagation", "private",
)  # fmt: skip
"""The prefix for a command that must leave no mount and no process behind when it is interrupted."""


class RootBuildError(Exception):
    """A root file system cannot be built. The message states the cause and the fix."""


def build_root_once(path: Path, packages: Sequence[str], finish: Callable[[Path], None], suite: str = SUITE) -> Path:
    """Returns PATH, after installing the packages there and calling FINISH if it does not exist yet."""
    with workdir.hold_lock(path.name):
        if path.exists():
            return path
        free = shutil.disk_usage(path.parent).free >> 20
        if free < NEEDED_MB:
            raise RootBuildError(
                f"{path.parent} has {free} MB free, and {NEEDED_MB} are needed: free some space, or set PVEGEN_LAB"
            )
        new = path.with_suffix(".new")
        shutil.rmtree(new, ignore_errors=True)
        bootstrap(new, packages, suite=suite)
        finish(new)
        new.rename(path)
    return path


def bootstrap(directory: Path, packages: Sequence[str], *options: str, suite: str = SUITE) -> None:
    """Installs the packages into DIRECTORY with mmdebstrap, from the machine's own APT repositories.

    Raises RootBuildError and removes DIRECTORY if that fails.
    """
    words = [*ISOLATED, "mmdebstrap", "--quiet", "--mode=root", "--variant=minbase", f"--include={','.join(packages)}"]
    with tempfile.TemporaryDirectory() as folder:
        words += [*options, suite, str(directory), *_copy_sources(Path(folder), suite)]
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        shutil.rmtree(directory, ignore_errors=True)
        raise RootBuildError(f"mmdebstrap could not build the root file system:\n{done.stderr.strip()}")


def _copy_sources(folder: Path, suite: str) -> list[str]:
    """Copies the machine's APT source files into FOLDER, adapted to the Debian release, and returns their paths."""
    sources = [Path(source) for source in SOURCES if os.path.exists(source) and os.path.getsize(source)]
    for source in sources:
        (folder / source.name).write_text(source.read_text().replace(SUITE, suite))
    return [str(folder / source.name) for source in sources]


def remove_files(root: Path, patterns: Sequence[str]) -> None:
    """Removes the files and links below ROOT that match one of the glob patterns."""
    for pattern in patterns:
        for path in root.glob(pattern):
            if path.is_file() or path.is_symlink():
                path.unlink()
