"""Finds the entries of the host tables that a node's new description no longer has.

Host tables, such as [[file]] and [packages], configure a node's operating system. An entry is one item of them, such as
one file or one package. Each table declares in `OUTLINE.deletions` what happens to a deleted entry, which is called its
fate. For example, the next apply undoes a file (UNDONE), but leaves a package installed (INSTALLED).
"""

from collections.abc import Iterator

from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.entries import list_node_entries, list_node_items
from pvegen.tables.fates import HOST_ENTRY_FATES


def list_dropped_host_entries(old: View, new: View) -> list[DroppedObject]:
    """Return the entries that nodes have lost, each with those nodes. A node that is no longer described loses none."""
    dropped: dict[tuple[str, str], DroppedObject] = {}
    for node in new.nodes:
        for entry in _list_lost_entries(old, new, node):
            key = (entry.kind, entry.id)
            nodes = dropped[key].nodes if key in dropped else ()
            if node.name not in nodes:
                nodes += (node.name,)
            dropped[key] = entry._replace(nodes=nodes)
    return list(dropped.values())


def _list_lost_entries(old: View, new: View, node: NodeView) -> list[DroppedObject]:
    old_node = old.node(node.name)
    if old_node is None:
        return []

    kept = {(entry.kind, entry.id) for entry in _list_entries(new, node)}
    # A package that has moved from `install` to `remove` is still described.
    kept |= {("packages.install", name) for name in list_node_items("packages.remove", new.description, node.node)}
    return [entry for entry in _list_entries(old, old_node) if (entry.kind, entry.id) not in kept]


def _list_entries(view: View, node: NodeView) -> Iterator[DroppedObject]:
    """Yield all entries of a node, as they would be reported if they were dropped."""
    deletions = [*table.OUTLINE.deletions for table in view.tables]
    for deletion in deletions:
        if fate := HOST_ENTRY_FATES.get(deletion.fate):
            for identifier, label in list_node_entries(deletion, view.description, node.node):
                name = f"{deletion.key}[{label}]" if label else deletion.key
                yield DroppedObject(deletion.key, identifier, name, fate, command=())
