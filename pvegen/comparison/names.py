"""Names the keys and tables of a description for a reviewer: objects as plans name them, and nothing by its index."""

from __future__ import annotations

from typing import Any

from pvegen.comparison.key_changes import get_table_identifier
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.pve.collections import get_object_name, load_cluster_object_kinds
from pvegen.pve.removal import load_removal_kinds
from pvegen.tables.access.model import Acl
from pvegen.tables.access.permissions import list_holders
from pvegen.tables.firewall.lines import format_rule
from pvegen.tables.firewall.model import FirewallRule


def name_path(path: Path, description: Description) -> str:
    """Returns a name such as "node[pve2].vlan[bond0.20].mtu", "user/anna@pve" or "user/anna@pve, groups"."""
    name, separator = "", ""
    value: Any = description
    for depth, part in enumerate(path):
        if isinstance(part, str):
            name, separator = f"{name}{separator}{spell_key(part)}", "."
            value = getattr(value, part, None)
            continue
        value = value[part]
        if object_name := _name_object(format_table_name(path[:depth]), value, description):
            name, separator = object_name, ", "
        else:
            name += f"[{_name_entry(value, part)}]"
    return name


def _name_object(table: str, entry: Any, description: Description) -> str:
    """Returns the name that plans use for a cluster-wide object, or "" if the entry is none."""
    kind = load_removal_kinds().get(table)
    if kind is None or isinstance(entry, FirewallRule):
        return ""
    if isinstance(entry, Acl):
        return f"{kind.prefix}{entry.path}:{','.join(list_holders(entry))}"
    if collection := load_cluster_object_kinds().get(table):
        name = get_object_name(collection, entry, description)
        return kind.prefix + (name.partition(":")[2] if collection.type == "of id" else name)
    return kind.prefix + get_table_identifier(entry, 0)


def _name_entry(entry: Any, number: int) -> str:
    name = format_rule(entry) if isinstance(entry, FirewallRule) else get_table_identifier(entry, number)
    nodes = getattr(entry, "nodes", None)
    return f"{name} on {', '.join(nodes)}" if nodes else name
