"""Builds the shell commands that run on a node, from the files in `programs/`."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from pathlib import Path

from pvegen.shell.library import link_library
from pvegen.shell.quote import quote_word, remove_internal_markers

_PROGRAMS = Path(__file__).parent / "programs"
OTHER_RUN = 253
"""The exit status with which put.sh, start.sh and uploads.sh report that another run uses the same files."""


def build_remote_command(*names: str, arguments: Sequence[str] = (), **variables: str | int) -> str:
    """Combine the named shell files from `programs/` into one command to run over ssh.

    `arguments` become "$@", and `variables` become shell variables. Both are quoted, so they may contain any text.
    """
    # Output from .bashrc may not end with a newline.
    lines = ["echo", *(f"{name}={remove_internal_markers(quote_word(value))}" for name, value in variables.items())]
    lines += [f"set -- {remove_internal_markers(quote_word(list(arguments)))}"] if arguments else []
    programs = "\n".join(map(_read_remote_shell_file, names))
    return "\n".join([*lines, link_library(programs) + programs])


@cache
def _read_remote_shell_file(name: str) -> str:
    return (_PROGRAMS / f"{name}.sh").read_text("utf-8").rstrip("\n")
