"""The update.sh of pvegen 0.5.0 and earlier prints no markers, so its text is read instead."""

from __future__ import annotations

import re

NEXT = re.compile(r"^Next, on (\S+): sh update\.sh ([a-z]+)", re.MULTILINE)
"""The node and the action that are due."""
STATE = re.compile(r"^  (\S+) +(.*)$", re.MULTILINE)
"""A node and its status line."""
_PROMPT = "Type yes to go on:"


def has_prompt(line: str) -> bool:
    """Return whether the line ends with the request for a confirmation."""
    return line.rstrip().endswith(_PROMPT)


def remove_prompt(line: str) -> str:
    """Return the text before that request."""
    return line.rstrip().removesuffix(_PROMPT).rstrip()
