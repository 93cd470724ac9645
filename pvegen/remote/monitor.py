"""The interface through which a command presents a run itself, instead of printing the output of the scripts."""

from typing import Protocol


class RoutineMessage(str):
    """A message that only confirms normal progress. A monitor may omit it."""

    __slots__ = ()


class ProgressMessage(str):
    """A message that says what pvegen is waiting for. A monitor may show it only while the wait lasts."""

    __slots__ = ()


class Monitor(Protocol):
    """Receives everything that a session would print. Any thread may call its methods."""

    def add_output(self, node: str, text: str) -> None:
        """Take lines of a node's script, or a message of pvegen about that node. The text is not escaped."""

    def finish_logins(self) -> None:
        """Record that the test of the logins has ended."""

    def finish_node(self, node: str, status: int) -> None:
        """Record that the action has ended on a node, with this exit status."""

    def print_message(self, text: str) -> None:
        """Print a message about the whole run."""
