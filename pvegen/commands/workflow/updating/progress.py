"""Follows a rolling update, and prints its overview, its stages, and every question and warning.

A survey is the report of update.sh on all nodes. A node's turn consists of actions, of which "guests" moves its guests
away. Notices are the remarks after a node's state, such as held packages.

remote/update.py calls `add_survey` first. For each action, it then calls `begin_action`, and `add_line` for each line
of output. It calls a `report_` method if the update ends early. A transcript selects the lines that the user must see.
"""

import sys
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TextIO

from pvegen.commands.workflow.status_line import StatusLine
from pvegen.commands.workflow.updating import update_message
from pvegen.commands.workflow.updating.overview import format_states
from pvegen.commands.workflow.updating.transcript import UpdateTranscript, format_guests
from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote.update_printer import UpdatePrinter
from pvegen.remote.update_protocol import NodeState, Step, parse_next_step, parse_node_state, split_marker

_LOG_INTERVAL = 300.0
"""Seconds of silence after which a pipe gets the status. Migrations and reboots normally take minutes."""


class UpdateProgress(UpdatePrinter):
    """Prints the short output. With `verbose`, the script's own output takes the place of the selected lines.

    `describe_update` returns the overview for the first survey. These attributes describe the run so far:

    - `states`: the latest state of each node.
    - `node`: the node whose turn it is, or "".
    - `rebooted`: the nodes that have rebooted.
    - `is_upgrade`: whether a node has needed the next release.
    - `advice`: how to go on, if the cause of a stop calls for more than the general advice.
    """

    def __init__(
        self,
        describe_update: Callable[[Mapping[str, NodeState]], Iterable[str]],
        convert_advice: Callable[[str], str],
        *,
        verbose: bool,
    ) -> None:
        self.states: dict[str, NodeState] = {}
        self.node = self.advice = ""
        self.rebooted: list[str] = []
        self._has_started = self.is_upgrade = False
        self.status_line = StatusLine(self._format_status, is_logged=True, log_interval=_LOG_INTERVAL)

        self._describe_update, self._convert_advice, self._verbose = describe_update, convert_advice, verbose
        self._transcript = UpdateTranscript()
        self._shown_states: dict[str, NodeState] = {}
        self._shown_blocks: set[tuple[str, ...]] = set()
        self._stage = "survey"
        self._is_asking = self._is_declined = False
        self._start = time.monotonic()

    def add_survey(self, lines: Sequence[str]) -> None:
        """Print the overview at the start, and later only new notices and the faults that end the update."""
        if self._verbose:
            super().add_survey(lines)
        transcript = UpdateTranscript()
        for line in lines:
            self._record_state(line)
            self._print_script_lines(transcript.read_line(line))
        self._print_script_lines(transcript.refusal)

        self.node, self._stage = "", "survey"
        if not self._has_started:
            self._print_states(self.states)
            self.print_lines(self._describe_update(self.states))
        elif not parse_next_step("\n".join(lines)):
            self._print_states(node for node, state in self.states.items() if state.is_blocked or self._has_news(node))

    def begin_action(self, step: Step) -> None:
        """Print the node's state if the overview has not foreseen it."""
        self.node, self._stage, self._has_started = step.node, step.action, True
        self._transcript = UpdateTranscript()
        if step.action == "guests":
            self._shown_blocks.clear()  # its question needs the complete plan
        if self._has_news(step.node):
            self._print_states([step.node])

    def add_line(self, node: str, line: str) -> None:
        """Print a line that needs attention, or the result of a stage."""
        if self._verbose:
            super().add_line(node, line)
        self._record_state(line)

        # The script asks Proxmox VE many times in a node's turn, and may get the same warning each time.
        block = tuple(f"{node}: {text}" for text in self._transcript.read_line(line))
        if block not in self._shown_blocks:
            self._shown_blocks.add(block)
            self._print_script_lines(block)

        marker, stage = split_marker(line)
        if marker == "done":
            self._finish_stage(node, stage)

    def confirm(self, node: str) -> bool:
        """Ask without the status line."""
        self._is_asking = True
        self.status_line.refresh()
        self._is_declined = not (sys.stdin.isatty() and super().confirm(node))
        self._is_asking = False
        return not self._is_declined

    def begin_reboot(self, node: str) -> None:
        """Show the wait in the status line."""
        self._transcript.activity = ""
        if self._verbose:
            super().begin_reboot(node)

    def finish_reboot(self, node: str) -> None:
        """Print the result of the stage."""
        self.rebooted.append(node)
        self._finish_stage(node, "reboot")

    def report_failure(self, step: Step) -> None:
        """Print the reason for a refusal. The script has already printed that of a failure."""
        if self._is_declined:
            self.advice = update_message("next_confirm" if sys.stdin.isatty() else "next_terminal")
        else:
            self.advice = self._transcript.advice
            self._print_script_lines(f"{step.node}: {text}" for text in self._transcript.refusal)
            if self._transcript.has_options:
                self._print_script_lines([update_message("other_ways")])

    def report_loop(self, step: Step) -> None:
        """Print the state that the actions have not changed."""
        self.node = step.node
        self.report_failure(step)
        self.print_lines([update_message("loop", node=step.node, state=step.reason)])

    def report_missing_medium(self, node: str) -> None:
        """Advise mounting the medium."""
        self.node, self.advice = node, update_message("next_medium", node=node)

    def report_undescribed_node(self, node: str) -> None:
        """Advise describing the node."""
        self.node, self.advice = node, update_message("next_undescribed", node=node)

    def print_message(self, text: str, stream: TextIO | None = None) -> None:
        """Print a message of pvegen itself."""
        self.status_line.print(text, stream)

    def print_lines(self, lines: Iterable[str]) -> None:
        """Print text that may come from a node, with the commands for the workstation."""
        for line in lines:
            self.status_line.print(escape_unprintable(self._convert_advice(line).expandtabs()))

    def _print_script_lines(self, lines: Iterable[str]) -> None:
        if not self._verbose:
            self.print_lines(lines)

    def _record_state(self, line: str) -> None:
        if state := parse_node_state(line):
            self.states[state.node] = state
            self.is_upgrade |= state.kind == "upgrade"

    def _has_news(self, node: str) -> bool:
        """Return whether the node has notices, or a reason for a reboot, that the user has not seen."""
        state, shown = self.states.get(node), self._shown_states.get(node)
        if not state or not shown:
            return bool(state)
        return state.notices not in shown.notices or (state.may_reboot and not shown.may_reboot)

    def _print_states(self, nodes: Iterable[str]) -> None:
        states = {node: self.states[node] for node in nodes}
        self._shown_states |= states
        self._print_script_lines(format_states(states))

    def _finish_stage(self, node: str, stage: str) -> None:
        text = "; ".join(filter(None, [update_message(f"done_{stage}"), format_guests(self._transcript.guests)]))
        self.print_lines([f"{node}: {text}"])

    def _format_status(self) -> str:
        if self._verbose or self._is_asking:
            return ""
        parts = (self.node, update_message(f"stage_{self._stage}"), self._transcript.activity)
        seconds = round(time.monotonic() - self._start)
        return update_message("status", seconds=seconds, activity=": ".join(filter(None, parts)))
