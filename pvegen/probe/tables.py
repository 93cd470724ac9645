"""Imports the tables that declare a `Probe`: a part of the probe, and a module that reads its facts."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from importlib.resources import files
from typing import Any, NamedTuple

from pvegen.probe.facts import Facts, Notes
from pvegen.tables import TABLES
from pvegen.tables.declaration import load_declaration


class TableProbe(NamedTuple):
    """A declared `Probe`, with its shell code, which defines print_NAME."""

    name: str
    shell_code: str
    import_table: Callable[[Sequence[Facts], dict[str, Any]], Notes]


def list_table_probes(*, optional: bool) -> list[TableProbe]:
    """Returns the probes that run always, or those that run on request, sorted by name."""
    return sorted(
        TableProbe(probe.name, (files(table.__module__) / probe.shell_file).read_text("utf-8"), probe.import_table)
        for table in TABLES
        for probe in load_declaration(table).probes
        if probe.is_optional == optional
    )


def import_tables(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Adds the tables whose probes run always to `data`, and returns their comments."""
    notes: Notes = {}
    for probe in list_table_probes(optional=False):
        notes |= probe.import_table(nodes, data)
    return notes
