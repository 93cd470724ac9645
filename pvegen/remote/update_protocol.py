"""Reads the marker lines that update.sh prints for pvegen (print_marker), and the text of its released versions."""

from __future__ import annotations

import re
from typing import NamedTuple

_QUESTION = "pvegen-question"
_MARKERS = (_QUESTION, "pvegen-state ", "pvegen-next ")
_NEXT = re.compile(r"^pvegen-next (\S+) ([a-z]+)$", re.MULTILINE)
_STATE = re.compile(r"^pvegen-state (\S+) (.*)$", re.MULTILINE)

# The update.sh of pvegen 0.5.0 and earlier prints no markers.
_RELEASED_QUESTION = "Type yes to go on:"
_RELEASED_NEXT = re.compile(r"^Next, on (\S+): sh update\.sh ([a-z]+)", re.MULTILINE)
_RELEASED_STATE = re.compile(r"^  (\S+) +(.*)$", re.MULTILINE)


class Step(NamedTuple):
    """The next action of a rolling update. `reason` is the node's status line, such as "4 packages are new"."""

    node: str
    action: str
    reason: str


def parse_next_step(output: str) -> Step | None:
    """Return the action that the script's output names last, or None if it names none."""
    has_markers = _STATE.search(output) is not None
    steps = (_NEXT if has_markers else _RELEASED_NEXT).findall(output)
    if not steps:
        return None
    node, action = steps[-1]
    states = dict((_STATE if has_markers else _RELEASED_STATE).findall(output))
    return Step(node, action, states.get(node, ""))


def is_question(line: str) -> bool:
    """Return whether the script waits for a confirmation after this line, which may lack its line break."""
    return line == _QUESTION or line.rstrip().endswith(_RELEASED_QUESTION)


def get_visible_text(line: str) -> str | None:
    """Return the part of a line that the user sees, or None if there is none. pvegen asks a question itself."""
    if line.startswith(_MARKERS):
        return None
    return (line.rstrip().removesuffix(_RELEASED_QUESTION).rstrip() or None) if is_question(line) else line
