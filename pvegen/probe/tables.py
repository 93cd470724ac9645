"""Imports the tables that declare a `Probe`: a part of the probe, and a module that reads its facts."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from importlib.resources import files
from typing import Any, NamedTuple

from pvegen.describe.document import source
from pvegen.probe.facts import Facts
from pvegen.tables import TABLES

Notes = dict[source.Path, list[str]]


class TableProbe(NamedTuple):
    """A declared `Probe`, with the package that has its two files."""

    name: str
    package: str
    module: str

    def read_shell_code(self) -> str:
        """Returns the code that defines print_NAME."""
        return files(self.package).joinpath(f"{self.module}.sh").read_text("utf-8")

    def import_table(self, nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
        """Adds the table to `data`, and returns its comments."""
        notes: Notes = import_module(f"{self.package}.{self.module}").import_table(nodes, data)
        return notes


def list_table_probes(*, optional: bool) -> list[TableProbe]:
    """Returns the probes that run always, or those that run on request, sorted by name."""
    return sorted(
        TableProbe(probe.name, table.__module__, probe.module)
        for table in TABLES
        for probe in table.DECLARATION.probes
        if probe.is_optional == optional
    )


def import_tables(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Adds the tables whose probes run always to `data`, and returns their comments."""
    notes: Notes = {}
    for probe in list_table_probes(optional=False):
        notes |= probe.import_table(nodes, data)
    return notes
