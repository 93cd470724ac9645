"""What the desk has a node's shell do: the texts in `programs/`, with their variables set before them."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from pathlib import Path

from pvegen.shell.quote import quote_word, strip_data_marks

_PROGRAMS = Path(__file__).parent / "programs"


def build_remote_command(*names: str, words: Sequence[str] = (), **variables: str | int) -> str:
    """One command for a login shell.

    names: files of `programs/`, in their order; words: what they find in "$@"; variables:
    what their variables are. Each of these is data, whatever it holds.
    """
    # What a login prints, as in .bashrc, may lack the end of its line.
    lines = ["echo", *(f"{name}={strip_data_marks(quote_word(value))}" for name, value in variables.items())]
    lines += [f"set -- {strip_data_marks(quote_word(list(words)))}"] if words else []
    return "\n".join([*lines, *map(_read_program, names)])


@cache
def _read_program(name: str) -> str:
    return (_PROGRAMS / f"{name}.sh").read_text("utf-8").rstrip("\n")
