"""The host settings that leave a node only if `--host NAME` asks for them, or if a node script has recorded them."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from pvegen.messages.errors import UserError
from pvegen.probe import import_message
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.tables import TableProbe, list_table_probes

FACT = "host-table"
"""The fact that names a setting which the probe has collected, even if the node has none of it."""


def list_host_tables() -> list[str]:
    """Returns the names that `--host` accepts."""
    return sorted(probe.name.replace("_", "-") for probe in list_table_probes(optional=True))


def list_host_probes(names: Collection[str]) -> list[TableProbe]:
    """Returns the probes of these settings, sorted by name."""
    return [probe for probe in list_table_probes(optional=True) if probe.name.replace("_", "-") in names]


def require_host_facts(nodes: Sequence[Facts], requested: Collection[str]) -> None:
    """Raises UserError unless every node's facts have the requested settings, and those of any other node."""
    names = {*requested, *list_collected_tables(nodes)}
    problems = [
        import_message("host_missing", path=facts.source, names=", ".join(missing), all=",".join(sorted(names)))
        for facts in nodes
        if (missing := sorted(names - set(facts.lines[FACT])))
    ]
    if problems:
        raise UserError("\n".join(problems))


def import_host_tables(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Adds the settings that the probe has collected to `data`, and returns their comments."""
    notes: Notes = {}
    for probe in list_table_probes(optional=True):
        for path, lines in probe.import_table(nodes, data).items():
            if lines:
                notes.setdefault(path, []).extend(lines)
    return notes


def list_collected_tables(nodes: Sequence[Facts]) -> list[str]:
    """Returns the names of the settings that the probe was asked to collect."""
    return [name for name in list_host_tables() if any(name in facts.lines[FACT] for facts in nodes)]
