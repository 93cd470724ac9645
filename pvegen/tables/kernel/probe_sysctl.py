"""Imports the sysctl settings of the nodes."""

import re

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.node_tables import add_shared_table
from pvegen.tables.kernel.probe import list_skipped_settings


def import_table(context: ImportContext) -> Notes:
    """Adds [sysctl] for the settings on which all nodes agree, and [node.sysctl] for the others."""
    add_shared_table("sysctl", [_read_sysctl_table(facts) for facts in context.nodes], context.data)
    return {("sysctl",): list_skipped_settings(context.nodes, "sysctl")}


def _read_sysctl_table(facts: Facts) -> dict[str, int | str]:
    recorded = {key: value for key, value in facts.get_records("sysctl").items() if value}
    settings = sorted((dict(line.partition(" ")[::2] for line in facts.lines["sysctl"]) | recorded).items())
    # TOML's integers have 64 bits and a sign.
    return {key: int(value) if re.fullmatch("0|-?[1-9][0-9]{0,17}", value) else value for key, value in settings}
