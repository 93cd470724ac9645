"""Refuses to build the formats of earlier releases. They still load as a baseline."""

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.description import FORMAT


def check_format(context: CheckContext) -> None:
    """Report a description of format 1 or 2."""
    if context.is_valid(("format",)) and context.description.format != FORMAT:
        context.report("old_format", ("format",), value=context.description.format)
