"""Imports the tables, each by the `Probe` that it declares."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from importlib.resources import files
from typing import Any, NamedTuple

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.validation import validate_imported_data
from pvegen.tables import TABLES
from pvegen.tables.declaration import ImportStage, load_declaration
from pvegen.targets import Targets


class TableProbe(NamedTuple):
    """A table's own part of the probe. Its shell code defines print_NAME."""

    name: str
    shell_code: str


def list_table_probes(*, optional: bool) -> list[TableProbe]:
    """Returns the parts of the probe that run always, or those that run on request, sorted by name."""
    return sorted(
        TableProbe(probe.name, (files(table.__module__) / probe.shell_file).read_text("utf-8"))
        for table in TABLES
        for probe in load_declaration(table).probes
        if probe.shell_file and probe.is_optional == optional
    )


def make_import_context(
    nodes: Sequence[Facts], data: dict[str, Any], targets: Targets, *, is_exclusive: bool
) -> ImportContext:
    """Returns the context for adding tables to `data`, which already has [cluster] and the nodes."""
    by_name = {facts.node: facts for facts in nodes}
    ordered = [by_name[node["name"]] for node in data["node"]]
    validate = partial(validate_imported_data, targets=targets)
    return ImportContext(ordered, data, targets.load(data["cluster"]["target"]), validate, is_exclusive)


def import_tables(stage: ImportStage, context: ImportContext, notes: Notes) -> None:
    """Adds the tables of one stage to the description's data, and their comments to `notes`.

    Those without shell code come first, in the order of the tables. The others follow in the order of the probe.
    """
    probes = [probe for table in TABLES for probe in load_declaration(table).probes if probe.stage == stage]
    for probe in sorted(probes, key=lambda probe: (probe.is_optional, probe.name if probe.shell_file else "")):
        for path, lines in probe.import_table(context).items():
            notes.setdefault(path, []).extend(lines)
