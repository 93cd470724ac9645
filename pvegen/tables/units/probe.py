"""Imports the services that node scripts have recorded."""

from collections.abc import Sequence
from typing import Any

from pvegen.probe.facts import Facts
from pvegen.probe.node_tables import add_node_entries


def import_records(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds [[service]] to `data`."""
    add_node_entries("service", {facts.node: _read_services(facts) for facts in nodes}, data)


def _read_services(facts: Facts) -> list[dict[str, Any]]:
    return [
        {"name": name} | ({} if state == "running" else {"state": state})
        for name, state in facts.get_records("units").items()
        if state
    ]
