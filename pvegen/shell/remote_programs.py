"""Reads the short shell programs in pvegen/remote/programs, which the workstation and all_nodes.sh run on nodes."""

import textwrap
from functools import cache
from pathlib import Path

from pvegen.shell import quote
from pvegen.shell.library import link_library

_PROGRAMS = Path(__file__).parents[1] / "remote" / "programs"


def read_remote_programs(*names: str) -> str:
    """Joins the named programs, below the functions of snippets/shared that they call."""
    programs = "\n".join(map(_read_file, names))
    return link_library(programs) + programs


def quote_remote_program(name: str) -> quote.Sh:
    """Returns a program as one shell word that begins and ends with a line break, so that several can be concatenated.

    It is indented, so that neither a reader nor the linker takes its functions for the script's.
    """
    program = textwrap.indent(read_remote_programs(name), "    ")
    return quote.Sh("'\n" + program.replace("'", "'\\''") + "\n'")


@cache
def _read_file(name: str) -> str:
    return (_PROGRAMS / f"{name}.sh").read_text("utf-8").rstrip("\n")
