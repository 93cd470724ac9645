"""Runs functions of snippets/shared on text, or on a folder that replaces /etc/pve."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

from helpers.awk_support import AWKS, get_awk_command
from pvegen.shell.library import link_library


def write_files(root: Path, files: dict[str, str]) -> Path:
    """Write files below a folder, and return the folder."""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


def run_library(commands: str, stdin: str = "", *, pve: Path | None = None, awk: str = AWKS[0]) -> list[str]:
    """Run shell commands with only the definitions that the linker selects, and return the lines of their output."""
    script = (link_library(commands) + commands).replace("/etc/pve", str(pve or "/nonexistent"))
    wrapper = f'awk() {{ command {shlex.join(get_awk_command(awk))} "$@"; }}'
    done = subprocess.run(
        ["sh", "-uc", f"export LC_ALL=C\n{wrapper}\n{script}"], input=stdin.encode(), capture_output=True, check=False
    )
    assert done.stderr == b""
    return done.stdout.decode().split("\n")[:-1]


def read_ceph_answer(reader: str, answer: str, awk: str = AWKS[0]) -> list[str]:
    """Return the records that a reader of snippets/shared/ceph.sh makes of an answer of `ceph`."""
    return run_library(f"ask_ceph() {{ cat; }}\n{reader}", answer, awk=awk)
