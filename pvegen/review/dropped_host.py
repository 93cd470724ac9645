"""Finds the entries of the host tables that a node's new description no longer has."""

from __future__ import annotations

from collections.abc import Iterator
from functools import reduce
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.review.dropped import DroppedObject, Fate

# The arrays of tables, each with the key that identifies an entry and the fate of a deleted one.
ARRAYS: dict[str, tuple[str, Fate]] = {
    "account": ("name", "undone"),
    "file": ("path", "undone"),
    "service": ("name", "undone"),
    "packages.repository": ("name", "undone"),
    "step": ("name", "not-undone"),
}
# The lists and maps. A node's table of the same name, if there is one, adds to them.
LISTS: dict[str, Fate] = {
    "ssh.root_keys": "undone",
    "kernel.parameters": "undone",
    "kernel.modules": "undone",
    "kernel.blacklist": "undone",
    "kernel.options": "undone",
    "sysctl": "undone",
    "packages.install": "installed",
}


def list_dropped_host_entries(old: View, new: View) -> list[DroppedObject]:
    """Return the entries that nodes have lost, each with those nodes. A node that is no longer described loses none."""
    dropped: dict[tuple[str, str], DroppedObject] = {}
    for node in new.nodes:
        if (earlier := old.node(node.name)) is None:
            continue
        kept = {(one.kind, one.id) for one in _list_entries(new, node)}
        kept |= {("packages.install", name) for name in _list_items(new, node, "packages.remove")}
        for one in _list_entries(old, earlier):
            if (key := (one.kind, one.id)) not in kept:
                nodes = dropped.get(key, one).nodes
                dropped[key] = one._replace(nodes=nodes if node.name in nodes else (*nodes, node.name))
    return list(dropped.values())


def _list_entries(view: View, node: NodeView) -> Iterator[DroppedObject]:
    """Yield all entries of a node, as they would be reported if they were dropped."""
    for table, (key, fate) in ARRAYS.items():
        for entry in select_node_entries(_look_up(view.description, table), node.name, key):
            name = getattr(entry, key)
            yield DroppedObject(table, name, f"{table}[{name}]", fate, ())
    for table, fate in LISTS.items():
        for item in _list_items(view, node, table):
            identifier, label = _split_public_key(item) if table == "ssh.root_keys" else (item, item)
            yield DroppedObject(table, identifier, f"{table}[{label}]", fate, ())


def _list_items(view: View, node: NodeView, path: str) -> list[str]:
    return [*_look_up(view.description, path), *_look_up(node.node, path)]


def _look_up(table: object, path: str) -> Any:
    """Return the value at a dotted path, or an empty tuple if the table has none."""
    return reduce(lambda value, name: getattr(value, name, None), path.split("."), table) or ()


def _split_public_key(line: str) -> tuple[str, str]:
    """Return the key itself, and its comment or else its last characters."""
    _, key, *comment = line.split(maxsplit=2)
    return key, comment[0] if comment else f"...{key[-12:]}"
