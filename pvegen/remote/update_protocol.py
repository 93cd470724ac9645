"""Reads the marker lines, "pvegen-NAME TEXT", with which the rolling update script update.sh reports to pvegen.

If NAME is in _LABELS, TEXT is a message for the user. If it is in _EVENTS, TEXT is data: "pvegen-next pve2 reboot"
names the next node and action. snippets/update/inspect/dialog.sh lists the markers.

The survey is the script's report on all nodes. The medium is the disk with the packages for air-gapped nodes.
"""

import re
from typing import NamedTuple

MOUNT = "mount"
"""The action that is due on a node that needs the medium. Only the administrator can perform it."""
_NOTHING, _FAULT, _NO_ANSWER = "-", "!", "?"
_QUESTION = "pvegen-question"
_LABELS = ("routine", "progress", "advice", "option", "refusal")
_EVENTS = ("question", "state", "node", "next", "begin", "end", "failed", "done", "guest", "package")
_MARKER = re.compile(rf"pvegen-(?P<kind>{'|'.join(_LABELS + _EVENTS)})(?: |$)")
_COMMAND_END = "pvegen-end"
_NEXT = re.compile(r"^pvegen-next (?P<node>\S+) (?P<action>[a-z]+)$", re.MULTILINE)
_STATE = re.compile(r"^pvegen-state (?P<node>\S+) (?P<state>.*)$", re.MULTILINE)


class Step(NamedTuple):
    """The next action of a rolling update. `reason` is the node's status line, such as "4 packages are new"."""

    node: str
    action: str
    reason: str


class NodeState(NamedTuple):
    """A node's row of the survey. select_next_action and describe_packages in update.sh define `action` and `kind`.

    - `action`: the action that is due, or _NOTHING, _FAULT or _NO_ANSWER.
    - `kind`: what the node needs, such as "reboot", "upgrade", or "small" for updates during which guests can run.
    - `text`: "STATE" or "STATE; NOTICES", for the user.
    """

    node: str
    action: str
    kind: str
    text: str

    @property
    def is_blocked(self) -> bool:
        """Whether the node has a fault that the administrator must fix, lacks the medium, or does not answer."""
        return self.action in (_FAULT, _NO_ANSWER, MOUNT)

    @property
    def is_pending(self) -> bool:
        """Whether an action is due."""
        return self.action != _NOTHING and not self.is_blocked

    @property
    def may_reboot(self) -> bool:
        """Whether the guests have to leave the node."""
        return self.is_pending and self.kind not in (_NOTHING, "small")

    @property
    def notices(self) -> str:
        """The remarks after the state, such as held packages or a missing repository."""
        return self.text.partition("; ")[2]


def split_marker(line: str) -> tuple[str, str]:
    """Return the name of a line's marker, or "" if it has none, and the rest of the line."""
    match = _MARKER.match(line)
    return (match["kind"], line[match.end() :]) if match else ("", line)


def separate_end_marker(line: str) -> list[str]:
    """Return the line, or two lines if the end marker follows a command's output that lacks its line break."""
    output = line.removesuffix(_COMMAND_END)
    return [line] if output in ("", line) else [output, _COMMAND_END]


def parse_node_state(line: str) -> NodeState | None:
    """Return the row of the survey that a marker line has, if any."""
    marker, text = split_marker(line)
    fields = text.split(" ", 3)
    return NodeState(*fields) if marker == "node" and len(fields) == len(NodeState._fields) else None


def parse_next_step(output: str) -> Step | None:
    """Return the action that the script's output names last, or None if it names none."""
    steps, states = _NEXT.findall(output), _STATE.findall(output)
    if not steps:
        return None
    node, action = steps[-1]
    return Step(node, action, reason=dict(states).get(node, ""))


def is_question(line: str) -> bool:
    """Return whether the script waits for a confirmation after this line, which may lack its line break."""
    return line == _QUESTION


def get_visible_text(line: str) -> str | None:
    """Return the part of a line that the user sees, or None if there is none. pvegen asks a question itself."""
    marker, text = split_marker(line)
    if marker:
        return text if marker in _LABELS else None
    return line
