"""Runs functions of the node runtime on text, without a node."""

from __future__ import annotations

import shlex
import subprocess
import tempfile
from collections.abc import Mapping
from functools import cache
from pathlib import Path

from helpers import workstation
from helpers.awk_support import AWKS, get_awk_command
from pvegen.shell.library import link_library


def run_runtime(
    commands: str,
    manager: str = "etcnet",
    awk: str = AWKS[0],
    *,
    ifaces: str = "",
    paths: Mapping[str, Path] | None = None,
) -> str:
    """Run shell commands after the runtime's definitions and return the output.

    `ifaces` replaces /etc/net/ifaces, and `paths` has the replacements of other paths.
    """
    runtime = workstation.get_renderer().get_runtime(manager).text
    if ifaces:
        runtime = runtime.replace("/etc/net/ifaces", ifaces)
    for path, replacement in (paths or {}).items():
        runtime = runtime.replace(path, str(replacement))
    wrapper = f'awk() {{ command {shlex.join(get_awk_command(awk))} "$@"; }}'
    script = f"export LC_ALL=C\n{runtime}\n{wrapper}\n{commands}\n"
    # The shell reads a long script faster from a file than from a pipe.
    with tempfile.TemporaryFile("w+") as file:
        file.write(script)
        file.seek(0)
        done = subprocess.run(["sh", "-s"], stdin=file, capture_output=True, text=True, check=False, timeout=120)
    assert done.stderr == ""
    return done.stdout


def mock_output(function: str, text: str) -> str:
    """Return the definition of a shell function that prints the text."""
    return f"{function}() {{ printf %s {shlex.quote(text)}; }}\n"


@cache
def read_chapters(*names: str, manager: str = "etcnet") -> str:
    """Return the function definitions of these chapters, and of the shared readers that they call."""
    chapters = workstation.get_renderer().get_runtime(manager).chapters
    if not {"ceph", "datasets", "host-files", "objects"}.isdisjoint(names):
        names += ("stated-keys",)  # they call it for each entry
    text = "".join(chapter.text for chapter in chapters if chapter.name in names)
    return text + link_library(text)


def read_runtime_file(name: str) -> str:
    """Return the rendered text of one file of the runtime."""
    pieces = workstation.get_renderer().get_runtime("etcnet").pieces
    return next(piece.text for piece in pieces if piece.name == name)
