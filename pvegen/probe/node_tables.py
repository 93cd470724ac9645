"""Adds host settings to a description: once if all nodes have them, and otherwise for the nodes that do."""

from collections.abc import Mapping, Sequence
from typing import Any


def add_shared_table(name: str, tables: Sequence[dict[str, Any]], data: dict[str, Any]) -> None:
    """Adds the entries that all nodes' tables have to the cluster's table of this name, and the rest to each node's."""
    shared = {key: value for key, value in tables[0].items() if all(table.get(key) == value for table in tables)}
    if shared:
        data.setdefault(name, {}).update(shared)
    for node, table in zip(data["node"], tables, strict=True):
        if own := {key: value for key, value in table.items() if key not in shared}:
            node.setdefault(name, {}).update(own)


def add_node_entries(
    name: str, entries: Mapping[str, Sequence[dict[str, Any]]], data: dict[str, Any], key: str = "name"
) -> None:
    """Adds one [[NAME]] for each variant of the nodes' entries, sorted by `key`, with `nodes` unless all have it."""
    variants: list[tuple[dict[str, Any], list[str]]] = []
    for node, tables in entries.items():
        for table in tables:
            if not any(table == known for known, _ in variants):
                variants.append((table, []))
            next(names for known, names in variants if known == table).append(node)
    variants.sort(key=lambda variant: variant[0][key])
    if variants:
        data[name] = [table | ({"nodes": names} if len(names) < len(entries) else {}) for table, names in variants]
