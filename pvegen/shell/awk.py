"""Embeds the awk programs of snippets/ in scripts. snippets/README.md describes them."""

from pvegen.shell import quote
from pvegen.shell.snippets import read_builtin_file


def read_awk_program(*names: str) -> str:
    """Join the files snippets/NAME.awk into one program. A comment above each says where it comes from."""
    paths = [f"{name}.awk" for name in names]
    return "\n".join(f"# --- {path}\n{read_builtin_file(path).decode()}" for path in paths)


def quote_awk_program(*names: str) -> quote.Sh:
    """Join the named awk files into one program, and quote it as a single shell word.

    The program begins and ends with a line break, so that several such words can be concatenated.
    """
    return quote.Sh("'\n" + read_awk_program(*names).replace("'", "'\\''") + "'")
