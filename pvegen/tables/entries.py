"""Lists the entries that a node gets from a key of a host table.

A host table configures the system below Proxmox VE. Its entries are the tables of an array, such as [[file]], or the
items of a list, such as `packages.install`.
"""

from typing import Any

from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import Kind
from pvegen.describe.model.node import Node
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.keys import Deletion


def list_node_entries(deletion: Deletion, description: Description, node: Node) -> list[tuple[str, str]]:
    """Returns (ID, name in reports) for each entry that a node gets from the dotted key `deletion.key`.

    For "file", a pair is ("/etc/motd", "/etc/motd"). A key of [[node]] with a single value is one entry without a name:
    "node.ballooning_target" gives ("ballooning-target", "").
    """
    if deletion.key.startswith("node."):
        key = deletion.key.removeprefix("node.")
        has_single_value = key in Node.KEYS and isinstance(Node.KEYS[key].kind, Kind)
        if has_single_value:
            return [] if getattr(node, key) is None else [(key.replace("_", "-"), "")]

    value = _look_up(description, deletion.key)
    is_array_of_tables = isinstance(value, tuple) and value and isinstance(value[0], Table)
    if is_array_of_tables:
        id_key = value[0].ID_KEY
        items = [str(getattr(entry, id_key)) for entry in select_node_entries(value, node.name, id_key)]
    else:
        items = list_node_items(deletion.key, description, node)

    if deletion.name_item:
        return [deletion.name_item(item) for item in items]
    return [(item, item) for item in items]


def list_node_items(path: str, description: Description, node: Node) -> list[str]:
    """Returns the items of a key such as `packages.install`, followed by those of `node.packages.install`.

    A string counts as one item, and a boolean as none.
    """
    items: list[str] = []
    for value in (_look_up(description, path), _look_up(node, path)):
        if isinstance(value, str):
            items.append(value)
        elif not isinstance(value, bool):
            items.extend(value)
    return items


def _look_up(table: object, path: str) -> Any:
    """Returns the value at a dotted path, or an empty tuple if the table has none."""
    value = table
    for name in path.split("."):
        value = getattr(value, name, None)
    return value or ()
