"""Checks the `nodes` key of the entries of a host table."""

from __future__ import annotations

from operator import attrgetter

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path
from pvegen.tables.storage.checks import check_node_is_described


def check_node_scope(context: CheckContext, table: str, key: str) -> None:
    """Report unknown nodes in the entries of `table`, and two entries with the same `key` for one node."""
    first: dict[tuple[object, str], Path] = {}
    for number, entry in enumerate(attrgetter(table)(context.description)):
        here: Path = (*table.split("."), number)
        for place, name in enumerate(entry.nodes):
            check_node_is_described(context, (*here, "nodes", place), name)
        if not context.is_valid((*here, key), (*here, "nodes")):
            continue
        value = getattr(entry, key)
        if not entry.nodes:
            context.check_unique(first, (value, ""), (*here, key), "duplicate_entry", value=value, table=table)
        for name in entry.nodes:
            context.check_unique(
                first, (value, name), (*here, key), "duplicate_entry_for_node", value=value, table=table, node=name
            )
