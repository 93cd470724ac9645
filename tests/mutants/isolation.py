"""Runs a command without a network, on a throwaway copy of the machine's files, under a time limit.

This contains the accidents of a planted bug, such as a wrong `rm`. It is no defence against hostile code: the command
keeps the privileges that sandboxes need.
"""

from __future__ import annotations

import os
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from sandbox.harness import build_uptime_options

_NAMESPACES = ("unshare", "--mount", "--pid", "--net", "--uts", "--ipc", "--fork", "--kill-child")
_MEMORY_LIMIT = 4 << 30
_SYSTEM_FOLDERS = ("/usr", "/var")


class Result(NamedTuple):
    """`status` is None if the command has reached the time limit."""

    status: int | None
    output: str


class Isolation:
    """Commands start in `working_folder`. `folders` maps each path that they need to the folder that they see there."""

    def __init__(self, working_folder: Path, folders: Mapping[Path, Path]) -> None:
        self._working_folder = working_folder
        separate_mounts = {Path(folder): Path(folder) for folder in _SYSTEM_FOLDERS if os.path.ismount(folder)}
        self._folders = {**separate_mounts, **folders}

    def run(self, command: Sequence[str], seconds: float, stdin: str = "") -> Result:
        """Runs the command. None of its processes, files or mounts outlasts the call."""
        layers = [str(path) for target, source in sorted(self._folders.items()) for path in (source, target)]
        environment = {"PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin", "HOME": "/root", "LC_ALL": "C.UTF-8"}
        with tempfile.TemporaryDirectory(prefix="mutant-") as box:
            words = ["setpriv", "--pdeathsig", "KILL", "prlimit", f"--data={_MEMORY_LIMIT}"]
            words += [*_NAMESPACES, *build_uptime_options()]
            words += ["sh", str(Path(__file__).with_name("isolate.sh")), box, str(self._working_folder), *layers]
            try:
                done = subprocess.run(
                    [*words, "--", *command],
                    input=stdin,
                    stdout=subprocess.PIPE,
                    stderr=subprocess.STDOUT,
                    env=environment,
                    encoding="utf-8",
                    errors="replace",
                    start_new_session=True,  # without the developer's terminal
                    timeout=seconds,
                    check=False,
                )
            except subprocess.TimeoutExpired:
                return Result(None, "")
        return Result(done.returncode, done.stdout)
