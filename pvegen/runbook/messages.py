"""What scripts say, from the catalogue that they themselves are made of."""

from __future__ import annotations

import re

from pvegen.shell.render import Renderer


class ScriptMessages:
    """Messages with what is known filled in, the rest in capitals: "member MEMBER answers"."""

    def __init__(self, renderer: Renderer, known: dict[str, str]) -> None:
        """known: what is the same in all scripts, by the name of the gap."""
        self._messages = renderer.messages
        self.known = known

    def __call__(self, name: str, **known: str) -> str:
        """One message; KeyError where there is none of this name."""
        known = self.known | known
        gaps = {field: known.get(field, field.upper()) for field in self._messages.fields[name]}
        # A gap that stands right behind a word is filled in with words that have a blank before them.
        return re.sub(r"(?<=[a-z:])(?=[A-Z]{4})", " ", self._messages.format_plain(name, **gaps).strip())
