"""Calls the import code of the description's tables, such as [[storage]] and [[user]], for `pvegen import`.

The script probe.sh prints a node's configuration, called its facts. A table's package can declare `Probe` objects, each
with a Python function that converts facts to TOML data, and optionally with shell code that prints more facts.
"""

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
    """The shell code that a table adds to probe.sh. It defines the function print_NAME."""

    name: str
    shell_code: str


def list_table_probes(*, optional: bool) -> list[TableProbe]:
    """Returns the tables' shell code by name: the parts that always run, or the `optional` ones that need --host."""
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

    The stages run in the order "nodes", "objects", "host", "validated", "complete". Within a stage, the tables without
    shell code come first, in the order of TABLES. The others follow by name, with the optional ones last.
    """
    probes = [probe for table in TABLES for probe in load_declaration(table).probes if probe.stage == stage]
    for probe in sorted(probes, key=lambda probe: (probe.is_optional, probe.name if probe.shell_file else "")):
        for path, lines in probe.import_table(context).items():
            notes.setdefault(path, []).extend(lines)
