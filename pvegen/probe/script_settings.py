"""Imports a table whose settings are known only from the last applied script."""

from collections.abc import Mapping

from pvegen.probe.context import ImportContext


def import_script_settings(context: ImportContext, table: str, defaults: Mapping[str, str]) -> None:
    """Adds the facts "TABLE KEY VALUE" of the first node that has any, apart from those with their default value."""
    for line in next(filter(None, (facts.lines[table] for facts in context.nodes)), []):
        key, _, value = line.partition(" ")
        if value != defaults.get(key):
            context.data.setdefault(table, {})[key] = int(value) if value.isdecimal() else value
