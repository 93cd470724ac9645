"""Imports the packages that node scripts have installed or removed."""

from collections.abc import Sequence
from typing import Any

from pvegen.probe.facts import Facts
from pvegen.probe.node_tables import add_shared_table


def import_records(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds the lists of [packages] to `data`."""
    add_shared_table("packages", [_read_packages(facts) for facts in nodes], data)


def _read_packages(facts: Facts) -> dict[str, list[str]]:
    table: dict[str, list[str]] = {}
    for name, key in sorted(facts.get_records("install").items()):
        table.setdefault(key, []).append(name)
    return table
