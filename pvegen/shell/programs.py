"""Embeds the standalone shell programs that a script installs on nodes."""

import textwrap

from pvegen.shell import quote
from pvegen.shell.snippets import read_builtin_file

_INDENT = "    "


def format_print_command(name: str) -> quote.Sh:
    """Returns a shell command that prints snippets/NAME.program.sh.

    The program is indented in the script, so that neither a reader nor the linker takes its functions for the script's.
    """
    program = read_builtin_file(f"{name}.program.sh").decode()
    document = quote.format_heredoc(textwrap.indent(program, _INDENT))
    return quote.Sh(f"sed 's/^{_INDENT}//' {document}")
