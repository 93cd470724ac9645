"""Calls the import code of the description's tables, such as [[storage]] and [[user]], for `pvegen import`.

The script probe.sh prints a node's configuration, called its facts. A table's package can declare `Probe` objects, each
with a Python function that converts facts to TOML data, and optionally with shell code that prints more facts.
"""

from collections.abc import Sequence
from functools import partial
from importlib.resources import files
from typing import Any, NamedTuple

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.validation import validate_imported_data
from pvegen.tables import TABLES
from pvegen.tables.declaration import ImportStage, Probe, load_declaration
from pvegen.targets import Targets


class TableProbe(NamedTuple):
    """The shell code that a table adds to probe.sh. It defines the function print_NAME."""

    name: str
    shell_code: str


def list_table_probes(*, optional: bool) -> list[TableProbe]:
    """Returns the tables' shell code by name: the parts that always run, or the `optional` ones that need --host."""
    table_probes = []
    for table in TABLES:
        for probe in load_declaration(table).probes:
            if probe.shell_file and probe.is_optional == optional:
                package_folder = files(table.__module__)
                shell_code = (package_folder / probe.shell_file).read_text("utf-8")
                table_probes.append(TableProbe(probe.name, shell_code))
    return sorted(table_probes)


def make_import_context(
    nodes: Sequence[Facts], data: dict[str, Any], targets: Targets, *, is_exclusive: bool
) -> ImportContext:
    """Returns the context for adding tables to `data`, which already has [cluster] and the nodes."""
    facts_by_node = {facts.node: facts for facts in nodes}
    return ImportContext(
        nodes=[facts_by_node[node["name"]] for node in data["node"]],
        data=data,
        target=targets.load(data["cluster"]["target"]),
        validate=partial(validate_imported_data, targets=targets),
        is_exclusive=is_exclusive,
    )


def import_tables(stage: ImportStage, context: ImportContext, notes: Notes) -> None:
    """Adds the tables of one stage to the description's data, and their comments to `notes`.

    The stages run in the order "nodes", "objects", "host", "validated", "complete".
    """
    probes = [probe for table in TABLES for probe in load_declaration(table).probes if probe.stage == stage]
    standard = [probe for probe in probes if not probe.is_optional]
    optional = [probe for probe in probes if probe.is_optional]
    for probe in _sort_probes(standard) + _sort_probes(optional):
        new_notes = probe.import_table(context)  # also adds the table to context.data
        for key_path, comments in new_notes.items():
            notes.setdefault(key_path, []).extend(comments)


def _sort_probes(probes: list[Probe]) -> list[Probe]:
    without_shell_code = [probe for probe in probes if not probe.shell_file]
    with_shell_code = [probe for probe in probes if probe.shell_file]
    return without_shell_code + sorted(with_shell_code, key=lambda probe: probe.name)
