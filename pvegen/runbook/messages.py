"""Quotes messages of the node scripts in the runbook, from the catalogue that the scripts are built with."""

from __future__ import annotations

import re

from pvegen.shell.render import Renderer

_RUN_TIME_NAMES = {"why": "REASON"}


class ScriptMessages:
    """Formats script messages. A value that is known only at run time appears as a word in capitals."""

    def __init__(self, renderer: Renderer, known: dict[str, str]) -> None:
        """known maps placeholder names to the values that are the same in all scripts."""
        self._messages = renderer.messages
        self.known = known

    def __call__(self, name: str, **known: str) -> str:
        """Format one message with further placeholder values. Raises KeyError for an unknown message."""
        known = self.known | known
        values = {
            field: known.get(field, _RUN_TIME_NAMES.get(field, field.upper())) for field in self._messages.fields[name]
        }
        # A placeholder directly after a word expects a value that starts with a space.
        return re.sub(r"(?<=[a-z:])(?=[A-Z]{4})", " ", self._messages.format_plain(name, **values).strip())
