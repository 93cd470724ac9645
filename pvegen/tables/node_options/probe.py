"""Imports the node options."""

from urllib.parse import unquote

from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.pve.harmless import HIDDEN
from pvegen.tables.node_options.model import OPTIONS

_KEYS = {option.name: key for key, option in OPTIONS.items()}


def import_table(context: ImportContext) -> Notes:
    """Adds each node's options to its table."""
    notes: Notes = {}
    for number, (table, facts) in enumerate(zip(context.data["node"], context.nodes, strict=True)):
        for line in facts.lines["node-option"]:
            name, _, value = line.partition(" ")
            if (name, value) == ("description", HIDDEN):
                notes["node", number] = [import_message("notes_omitted")]
            elif name == "description":
                table[name] = unquote(value)
            elif name in _KEYS:
                table[_KEYS[name]] = int(value) if value.isdecimal() else value
    return notes
