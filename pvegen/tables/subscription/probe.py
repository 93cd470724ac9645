"""Imports which nodes have an active subscription."""

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes


def import_table(context: ImportContext) -> Notes:
    """Sets `subscription` in [cluster] if all nodes have one, and otherwise in the tables of those that do."""
    nodes = zip(context.data["node"], context.nodes, strict=True)
    tables = [table for table, facts in nodes if "active" in facts.lines["subscription"]]
    if len(tables) == len(context.nodes):
        tables = [context.data["cluster"]]
    for table in tables:
        table["subscription"] = True
    return {}
