"""The virtual machine's root file system and kernel. They are built once and cached by a digest of their inputs."""

from __future__ import annotations

import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from sandbox import workdir
from sandbox.debian_root import SUITE, bootstrap

HERE = Path(__file__).parent
# The packages that a sandbox needs (tests/sandbox/requirements.py), with a static busybox, plus pytest.
PACKAGES = (
    "dash", "bash", "busybox-static", "iproute2", "iputils-ping", "bridge-utils",
    "ifupdown2", "kmod", "openssh-server", "openssh-client", "openssl", "rsync", "sqlite3", "curl", "strace", "procps",
    "psmisc", "tzdata", "diffutils", "attr", "acl", "util-linux", "dosfstools", "nfs-kernel-server", "python3", "python3-pytest",
)  # fmt: skip
SIZE = "900M"
INIT = "/usr/lib/lab-init"


@dataclass(frozen=True)
class Image:
    """A directory with a root file system, root.ext4, and its kernel, vmlinuz."""

    directory: Path

    @property
    def disk(self) -> Path:
        return self.directory / "root.ext4"

    @property
    def kernel(self) -> Path:
        return self.directory / "vmlinuz"


def ensure_image() -> Image:
    """Returns the image in the lab's folder. If none matches the current inputs, it is built, which takes a minute.

    Raises RootBuildError or RuntimeError on failure. Images of other inputs are removed.
    """
    scripts = [(HERE / name).read_text() for name in ("kernel.sh", "init.sh")]
    found = Image(workdir.get_folder() / f"vm-{workdir.compute_digest([SUITE, *PACKAGES, SIZE, INIT, *scripts])}")
    with workdir.hold_lock("vm"):
        if not found.directory.exists():
            for old in found.directory.parent.glob("vm-*/"):
                shutil.rmtree(old)
            _make(found.directory)
    return found


def _make(directory: Path) -> None:
    """Builds the image in a temporary folder and renames it, so that it is either complete or absent."""
    new = directory.with_suffix(".new")
    root = new / "root"
    new.mkdir()
    bootstrap(root, PACKAGES, f"--customize-hook={HERE / 'kernel.sh'}", '--customize-hook=rm -r "$1/usr/share/doc"')
    (kernel,) = root.glob("boot/vmlinuz-*")
    kernel.rename(new / "vmlinuz")
    shutil.copy(HERE / "init.sh", f"{root}{INIT}")
    _run(["mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", str(root), str(new / "root.ext4"), SIZE])
    shutil.rmtree(root)
    new.rename(directory)


def _run(words: list[str]) -> None:
    path = f"{os.environ.get('PATH', '')}:/usr/sbin:/sbin"
    done = subprocess.run(
        words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, env={**os.environ, "PATH": path}
    )
    if done.returncode != 0:
        raise RuntimeError(f"{words[0]} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
