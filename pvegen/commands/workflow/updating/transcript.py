"""Reads the output of the rolling update script update.sh while it arrives, and selects the lines to show.

The script classifies a line with a marker: "pvegen-progress TEXT" has the marker "progress". The markers "begin" and
"end" enclose the output of a command such as apt-get. Only that command's warnings are shown, and after the marker
"failed" also its last lines.
"""

import re
from collections import deque
from collections.abc import Iterable
from typing import NamedTuple

from pvegen.commands.workflow.updating import update_message
from pvegen.remote.update_protocol import split_marker

# The warnings and errors of APT, dpkg, package scripts and Proxmox VE's tasks, such as "W: ..." or "ERROR: ...".
_WARNING = re.compile(r"^[WE]: |\b(?:warn|warning|error)[:!]|\bfail(?:ed|ure)\b|!$", re.IGNORECASE)
# A line after a warning that belongs to it: a detail or an instruction.
_CONTINUATION = re.compile(r"\s|(?:Check|Install|Please|Run|See|Then|Try|Use|You)\b")
# An upgrade prints this for dozens of directories that contain files of other programs.
_HARMLESS_WARNING = "dpkg: warning: unable to delete old directory"
_FAILURE_LINES = 10


class Guest(NamedTuple):
    """A guest with a `name` such as "VM 100".

    `state` is its state on the node, such as "running". In a preview, it says how the guest would leave the node: by
    "live" or "restart" migration, or by "shutdown".
    """

    state: str
    node: str
    name: str


def format_guests(guests: Iterable[Guest]) -> str:
    """Return the guests in one line, grouped by state and node."""
    groups: dict[tuple[str, str], list[str]] = {}
    for guest in guests:
        groups.setdefault((guest.state, guest.node), []).append(guest.name)
    return "; ".join(
        update_message(f"guests_{state}", node=node, guests=", ".join(names)) for (state, node), names in groups.items()
    )


class UpdateTranscript:
    """The results of one call so far. A line is shown unless the script has marked it, so no warning can get lost.

    - `activity`: the latest wait, or the latest line of a running command.
    - `refusal`: why the script has refused. It matters only if the update stops there.
    - `advice`: how to go on after a failure, with the command for the node's console.
    - `has_options`: whether the script has named other ways too.
    """

    def __init__(self, lines: Iterable[str] = ()) -> None:
        self.activity = self.advice = self._last_warning = ""
        self.has_options = False
        self.refusal: list[str] = []
        self.guests: list[Guest] = []
        self.packages: list[str] = []
        self._is_in_command = False
        self._hidden_output: deque[str] = deque(maxlen=_FAILURE_LINES)
        self._warnings: set[str] = set()
        for line in lines:
            self.read_line(line)

    def read_line(self, line: str) -> list[str]:
        """Take one line, and return the lines to show now."""
        marker, text = split_marker(line)
        match marker:
            case "" if text.strip():
                return self._read_command_output(text.rstrip()) if self._is_in_command else [text]
            case "begin":
                self._is_in_command, self._last_warning = True, ""
                self._hidden_output.clear()
            case "end":
                self._is_in_command, self.activity = False, ""
            case "failed":
                return [f"  {hidden}" for hidden in self._hidden_output]
            case "progress":
                self.activity = text
            case "advice":
                self.advice = text
            case "option":
                self.has_options = True
            case "refusal":
                # The first line starts with "Nothing was changed:", which is true only of this call.
                self.refusal.append(text if self.refusal else text.partition(": ")[2])
            case "guest":
                self.guests.append(Guest(*text.split(" ", 2)))
            case "package":
                self.packages.append(text)
        return []

    def _read_command_output(self, text: str) -> list[str]:
        self.activity = text
        continues = self._last_warning and (self._last_warning.endswith(":") or _CONTINUATION.match(text))
        is_warning = continues or (_WARNING.search(text) and not text.startswith(_HARMLESS_WARNING))
        self._last_warning = text if is_warning else ""
        if is_warning and text not in self._warnings:
            self._warnings.add(text)
            return [text]
        self._hidden_output.append(text)
        return []
