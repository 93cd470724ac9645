"""Embeds the awk programs of snippets/awk in scripts. snippets/awk/README.md describes them."""

from __future__ import annotations

import os

from pvegen.shell import quote
from pvegen.shell.snippets import find_snippets_folder, list_folder, read_normalized_bytes

FOLDER = "awk"


def list_awk_files() -> list[str]:
    """Return the paths of all awk files, relative to the snippets folder and sorted."""
    root = os.path.join(find_snippets_folder(), FOLDER)
    return sorted(
        f"{FOLDER}/{folder}/{name}"
        for folder in list_folder(root)
        for name in list_folder(os.path.join(root, folder))
        if name.endswith(".awk")
    )


def read_awk_program(*names: str) -> str:
    """Join the files snippets/awk/NAME.awk into one program. A comment above each says where it comes from."""
    paths = [f"{FOLDER}/{name}.awk" for name in names]
    texts = [read_normalized_bytes(os.path.join(find_snippets_folder(), path)).decode() for path in paths]
    return "\n".join(f"# --- {path}\n{text}" for path, text in zip(paths, texts, strict=True))


def quote_awk_program(*names: str) -> quote.Sh:
    """Join the named awk files into one program, and quote it as a single shell word.

    The program begins and ends with a line break, so that several such words can be concatenated.
    """
    return quote.Sh("'\n" + read_awk_program(*names).replace("'", "'\\''") + "'")
