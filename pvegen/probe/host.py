"""The host settings that leave a node only if `--host NAME` asks for them, or if a node script has recorded them."""

from collections.abc import Collection, Sequence

from pvegen.messages.errors import UserError
from pvegen.probe import import_message
from pvegen.probe.facts import HOST_TABLE, Facts
from pvegen.probe.tables import TableProbe, list_table_probes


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
        if (missing := sorted(names - set(facts.lines[HOST_TABLE])))
    ]
    if problems:
        raise UserError("\n".join(problems))


def list_collected_tables(nodes: Sequence[Facts]) -> list[str]:
    """Returns the names of the settings that the probe was asked to collect."""
    return [name for name in list_host_tables() if any(name in facts.lines[HOST_TABLE] for facts in nodes)]
