"""Gives the keys and tables of a description the names that `pvegen diff` prints.

A path such as ("user", 0, "groups") has array indexes, which mean little to a reviewer. A cluster-wide object therefore
gets the name under which `pvegen plan` lists it, such as "user/anna@pve". Any other entry of an array gets its name in
brackets, as in "node[pve2]".
"""

from typing import Any

from pvegen.comparison.key_changes import get_table_identifier
from pvegen.comparison.table_rules import find_diff_rules
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.pve.collections import get_object_name, load_cluster_object_kinds
from pvegen.pve.removal import load_removal_kinds


def name_path(path: Path, description: Description) -> str:
    """Returns a name such as "node[pve2].vlan[bond0.20].mtu", "user/anna@pve" or "user/anna@pve, groups"."""
    name, separator = "", ""
    value: Any = description
    for depth, part in enumerate(path):
        if isinstance(part, str):
            name += separator + spell_key(part)
            separator = "."
            value = getattr(value, part, None)
            continue

        value = value[part]
        if object_name := _name_object(path[:depth], value, description):
            name, separator = object_name, ", "
        else:
            name += f"[{_name_entry(path, value, part)}]"
    return name


def _name_object(path: Path, entry: Any, description: Description) -> str:
    """Returns the name that plans use for a cluster-wide object, or "" if the entry is no such object."""
    table = format_table_name(path)
    kind = load_removal_kinds().get(table)
    if kind is None:
        return ""
    # A collection is a kind of object that pve/collections.toml declares, such as an HA resource.
    if collection := load_cluster_object_kinds().get(table):
        name = get_object_name(collection, entry, description)
        if collection.is_type_in_id:  # as in "vm:100"
            _type, _, name = name.partition(":")
        return kind.prefix + name
    return kind.prefix + _identify_entry(path, entry, number=0)


def _name_entry(path: Path, entry: Any, number: int) -> str:
    name = _identify_entry(path, entry, number)
    nodes = getattr(entry, "nodes", None)
    return f"{name} on {', '.join(nodes)}" if nodes else name


def _identify_entry(path: Path, entry: Any, number: int) -> str:
    name_entry = find_diff_rules(path).name_entry.get(type(entry))
    return name_entry(entry) if name_entry else get_table_identifier(entry, number)
