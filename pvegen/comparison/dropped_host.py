"""Finds the entries of the host tables that a node's new description no longer has."""

from __future__ import annotations

from collections.abc import Iterator

from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.entries import list_node_entries, list_node_items
from pvegen.tables.fates import HOST_ENTRY_FATES, Fate


def list_dropped_host_entries(old: View, new: View) -> list[DroppedObject]:
    """Return the entries that nodes have lost, each with those nodes. A node that is no longer described loses none."""
    dropped: dict[tuple[str, str], DroppedObject] = {}
    for node in new.nodes:
        if (earlier := old.node(node.name)) is None:
            continue
        kept = {(one.kind, one.id) for one in _list_entries(new, node)}
        kept |= {("packages.install", name) for name in list_node_items("packages.remove", new.description, node.node)}
        for one in _list_entries(old, earlier):
            if (key := (one.kind, one.id)) not in kept:
                nodes = dropped.get(key, one).nodes
                dropped[key] = one._replace(nodes=nodes if node.name in nodes else (*nodes, node.name))
    if new.has_host_code:
        return list(dropped.values())
    return [one._replace(fate=Fate.NO_HOST_CODE) if one.fate == Fate.UNDONE else one for one in dropped.values()]


def _list_entries(view: View, node: NodeView) -> Iterator[DroppedObject]:
    """Yield all entries of a node, as they would be reported if they were dropped."""
    for deletion in (deletion for table in view.tables for deletion in table.OUTLINE.deletions):
        if fate := HOST_ENTRY_FATES.get(deletion.fate):
            for identifier, label in list_node_entries(deletion, view.description, node.node):
                name = f"{deletion.key}[{label}]" if label else deletion.key
                yield DroppedObject(deletion.key, identifier, name, fate, ())
