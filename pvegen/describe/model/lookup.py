"""The tables of the model by their headers, and what can be looked up in them."""

from __future__ import annotations

from functools import cache

from pvegen.describe.document.source import Path
from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ListOf
from pvegen.diagnostic import GlossaryTerm

SEVERAL = frozenset(name for name, key in Description.KEYS.items() if key.many)
"""The tables that may stand several times, at the top of the file."""


@cache
def list_tables() -> tuple[tuple[str, type[Table], str], ...]:
    """Every table in order, each followed by those inside it: header, class, what it is."""
    found = []
    todo: list[tuple[str, str, type[Table], str]] = [("", "", Description, "Above the first header.")]
    while todo:
        header, name, kind, doc = todo.pop(0)
        found.append((header, kind, doc))
        inner = []
        for key, meta in kind.KEYS.items():
            if isinstance(meta.kind, type):
                full = f"{name}.{key}" if name else key
                inner.append((f"[[{full}]]" if meta.many else f"[{full}]", full, meta.kind, meta.doc))
        todo = inner + todo
    return tuple(found)


def find_tables_with_key(key: str) -> list[tuple[str, Key]]:
    """The tables that have a key of this name, by their headers (a word of the catalogue for the top of the file)."""
    found = [(header or GlossaryTerm("top"), kind.KEYS[key]) for header, kind, _ in list_tables() if key in kind.KEYS]
    return sorted(found, key=lambda home: home[0].count("."))


def collect_key_types(name: str) -> set[str]:
    """What TOML calls the types that keys of a name take, whichever table they are in."""
    kinds = [key.kind for _, key in find_tables_with_key(name)]
    return {"table" if isinstance(k, type) else "array" if isinstance(k, ListOf) else k.base for k in kinds}


def render_required_keys(kind: type[Table]) -> list[str]:
    """The lines that state a table's required keys, by their examples."""
    return [
        f"{name} = {key.example}"
        for name, key in kind.KEYS.items()
        if key.default is REQUIRED and not isinstance(key.kind, type)
    ]


def format_table_name(path: Path) -> str:
    """What a table is called in its header, such as "node.bond"; "" for the top of the file."""
    return ".".join(part for part in path if isinstance(part, str))
