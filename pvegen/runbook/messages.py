"""Formats the messages of the node scripts, so that the runbook can quote their exact wording."""

import re

from pvegen.shell.render import Renderer

_RUN_TIME_NAMES = {"why": "REASON"}


class ScriptMessages:
    """Formats node script messages for the runbook. A value that is unknown until run time appears in capitals."""

    def __init__(self, renderer: Renderer, known: dict[str, str]) -> None:
        """Store the renderer's message catalogue, and the placeholder values (`known`) that all scripts share."""
        self._messages = renderer.messages
        self.known = known

    def __call__(self, name: str, **known: str) -> str:
        """Format the named script message with the given placeholder values. Raises KeyError for an unknown name."""
        known = self.known | known
        values = {
            field: known.get(field, _RUN_TIME_NAMES.get(field, field.upper()))
            for field in self._messages.list_fields(name)
        }
        # A placeholder directly after a word expects a value that starts with a space.
        return re.sub(r"(?<=[a-z:])(?=[A-Z]{4})", " ", self._messages.format_plain_message(name, **values).strip())
