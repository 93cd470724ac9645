"""Imports the drift detection that node scripts have set up."""

from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes
from pvegen.probe.script_settings import import_script_settings
from pvegen.tables.watch.model import DEFAULT_PATIENCE, DEFAULT_TEXTFILE_DIRECTORY

_DEFAULTS = {"patience": str(DEFAULT_PATIENCE), "textfiles": DEFAULT_TEXTFILE_DIRECTORY}


def import_table(context: ImportContext) -> Notes:
    """Adds [watch], with the settings of the first node that has it."""
    import_script_settings(context, "watch", _DEFAULTS)
    return {}
