"""Looks up the model's tables and keys by header or by name.

A key's `kind` is its value type, or the class of its table. With `many`, the key is an array of such tables.
"""

from collections.abc import Iterator
from functools import cache

from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ListOf, MapOf
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.messages.diagnostic import GlossaryTerm

SEVERAL = frozenset(name for name, key in Description.KEYS.items() if key.many)
"""The top-level tables that can be repeated."""


@cache
def list_tables() -> tuple[tuple[str, type[Table], str], ...]:
    """Return (header, class, documentation) for every TOML table that a description can have, parents first."""
    return (("", Description, "Keys above the first table header."), *_walk_nested_tables(Description, ""))


def _walk_nested_tables(table: type[Table], prefix: str) -> Iterator[tuple[str, type[Table], str]]:
    for name, key in table.KEYS.items():
        if isinstance(key.kind, type):
            header = f"[[{prefix}{name}]]" if key.many else f"[{prefix}{name}]"
            yield header, key.kind, key.doc
            yield from _walk_nested_tables(key.kind, f"{prefix}{name}.")


def find_tables_with_key(key: str) -> list[tuple[str, Key]]:
    """Return (table header, key declaration) for each description table that has a key with this name.

    The top level has no header, so a GlossaryTerm that names it in messages is returned instead.
    """
    homes = _index_keys().get(spell_key(key), [])
    return sorted(homes, key=lambda home: home[0].count("."))


@cache
def _index_keys() -> dict[str, list[tuple[str, Key]]]:
    index: dict[str, list[tuple[str, Key]]] = {}
    for header, kind, _ in list_tables():
        for name, key in kind.KEYS.items():
            index.setdefault(spell_key(name), []).append((header or GlossaryTerm("top"), key))
    return index


def collect_key_types(name: str) -> set[str]:
    """Return the TOML type names that keys with this name accept in any table."""
    types = set()
    for _, key in find_tables_with_key(name):
        if isinstance(key.kind, type | MapOf):
            types.add("table")
        elif isinstance(key.kind, ListOf):
            types.add("array")
        else:
            types.add(key.kind.base)
    return types


def render_required_keys(kind: type[Table]) -> list[str]:
    """Return example lines for the required keys of a table."""
    return [
        f"{spell_key(name)} = {key.example}"
        for name, key in kind.KEYS.items()
        if key.default is REQUIRED and not isinstance(key.kind, type)
    ]


def format_table_name(path: Path) -> str:
    """Return the name that a table has in its header, such as "node.bond", or "" for the top level."""
    return ".".join(part for part in path if isinstance(part, str))


def format_declared_key(dotted: str) -> str:
    """Return the name under which `pvegen explain` knows a key. For an entry of a map, that is the map's name."""
    names: list[str] = []
    kind: object = Description
    for name in dotted.split("."):
        if not isinstance(kind, type) or not issubclass(kind, Table) or name not in kind.KEYS:
            break
        names.append(spell_key(name))
        kind = kind.KEYS[name].kind
    return ".".join(names)
