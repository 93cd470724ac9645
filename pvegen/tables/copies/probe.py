"""Imports the scheduled copies that node scripts have set up."""

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.script_settings import import_script_settings
from pvegen.tables.copies.model import DEFAULT_KEEP, DEFAULT_SCHEDULE


def import_table(context: ImportContext) -> Notes:
    """Adds [copies], with the settings of the first node that has it."""
    import_script_settings(context, "copies", {"every": DEFAULT_SCHEDULE, "keep": str(DEFAULT_KEEP)})
    return {}
