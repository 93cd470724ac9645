"""Presents a rolling update with the complete output of update.sh, as `pvegen run update` does.

The short output of `pvegen update` is a subclass. The methods without a body are events that only it presents.

A survey is the script's report on all nodes. After it, remote/update.py calls `begin_action` for each action on a node,
and `add_line` for each line of its output. A marker is a prefix such as "pvegen-progress" that classifies a line.
"""

import sys
from collections.abc import Sequence
from typing import TextIO

from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote import run_message
from pvegen.remote.node_printer import print_node_line
from pvegen.remote.questions import ask_yes
from pvegen.remote.update_protocol import Step, get_visible_text
from pvegen.support.wrapping import print_wrapped


class UpdatePrinter:
    """Receives the events of a rolling update. The script's lines still have their markers, and are not escaped."""

    def add_survey(self, lines: Sequence[str]) -> None:
        """Take the state of all nodes, or the reason why the script cannot report it."""
        text = "\n".join(text for text in map(get_visible_text, lines) if text is not None)
        print_wrapped(*map(escape_unprintable, text.rstrip().splitlines()))

    def begin_action(self, step: Step) -> None:
        """Record that an action starts, or starts again after a lost connection."""

    def add_line(self, node: str, line: str) -> None:
        """Take a line of the running action."""
        if (text := get_visible_text(line)) is not None:
            print_node_line(node, escape_unprintable(text))

    def confirm(self, node: str) -> bool:
        """Ask the script's question, and return whether the user has typed yes on a terminal."""
        if not sys.stdin.isatty():
            print_node_line(node, run_message("update_no_terminal"))
            return False
        return ask_yes(run_message("update_yes", node=node))

    def begin_reboot(self, node: str) -> None:
        """Report that pvegen waits for the node to reboot."""
        print_wrapped(run_message("update_boots", node=node))

    def finish_reboot(self, node: str) -> None:
        """Record that the node has booted again."""

    def report_failure(self, step: Step) -> None:
        """Report that the update ends, because an action has failed or was refused."""
        print_wrapped(run_message("update_stops", node=step.node, call=step.action))

    def report_interruption(self, node: str) -> None:
        """Report that pvegen ends the script after Ctrl+C."""
        self.print_message(run_message("update_interrupted", node=node), sys.stderr)

    def report_loop(self, step: Step) -> None:
        """Report that the update ends, because the next action has already been tried without effect."""
        print_wrapped(run_message("update_loops", node=step.node, call=step.action))

    def report_missing_medium(self, node: str) -> None:
        """Record that the next node needs the medium. The script's own output has said so."""

    def report_undescribed_node(self, node: str) -> None:
        """Record that the update ends, because the next node is not described. The script has printed its command."""

    def print_message(self, text: str, stream: TextIO | None = None) -> None:
        """Print a message of pvegen itself."""
        print_wrapped(text, stream=stream)
