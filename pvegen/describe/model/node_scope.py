"""The `nodes` key, which limits an entry of a host table such as [[file]] to some nodes.

Host tables configure a node's operating system. If two [[file]] entries have the path /etc/motd, and one of them has
`nodes = ["pve1"]`, then pve1 gets that entry, and all other nodes get the one without `nodes`.
"""

from collections.abc import Sequence
from typing import Any, Protocol

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key


class ScopedEntry(Protocol):
    """An entry that has the `nodes` key. An empty tuple means all nodes."""

    nodes: tuple[str, ...]


_SCOPE = kinds.ListOf(kinds.NODE_NAME, at_least=1)


def declare_nodes_key() -> Any:
    """Declare the `nodes` key of an entry."""
    return declare_toml_key(
        _SCOPE,
        "The nodes that get this entry. On them, it replaces an entry of the same name or path that has no `nodes`.",
        applied_to="the scripts of these nodes",
        example='["pve1"]',
        default=(),
        derived="all nodes",
    )


def is_scoped(entry: Table) -> bool:
    """Return whether an entry has this `nodes` key. A storage, for example, has an option of the same name instead."""
    return "nodes" in entry.KEYS and entry.KEYS["nodes"].kind is _SCOPE


def select_node_entries[Entry: ScopedEntry](entries: Sequence[Entry], node: str, key: str) -> list[Entry]:
    """Return the entries that apply to a node, in the order of the description.

    `key` is the attribute that identifies an entry. A node's own entry takes the position of the one that it replaces.
    """
    selected: dict[object, Entry] = {}
    for entry in entries:
        if node in entry.nodes:
            selected[getattr(entry, key)] = entry
        elif not entry.nodes:
            selected.setdefault(getattr(entry, key), entry)
    return list(selected.values())
