"""Prints the output of a session, or passes it to a monitor."""

from collections.abc import Callable, Sequence
from functools import partial

from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote.advice import Advice
from pvegen.remote.monitor import Monitor
from pvegen.remote.node_printer import NodePrinter
from pvegen.remote.nodes import Node
from pvegen.remote.ordered_output import OrderedOutput
from pvegen.support.wrapping import print_wrapped


class SessionOutput:
    """The output of the nodes. `advice` converts the commands that the scripts suggest."""

    def __init__(self, nodes_by_name: dict[str, Node], advice: Advice, monitor: Monitor | None) -> None:
        self._nodes_by_name, self._advice, self._monitor = nodes_by_name, advice, monitor
        self._output = OrderedOutput(NodePrinter(nodes_by_name, merges=False))

    def print_in_order(self, names: list[str], *, merges: bool) -> None:
        """From now on, hold back a node's output until the nodes before it have finished."""
        self._output = OrderedOutput(NodePrinter(self._nodes_by_name, merges=merges), names)

    def finish_logins(self) -> None:
        """Report that all logins have been tested."""
        if self._monitor:
            self._monitor.finish_logins()

    def finish_node(self, name: str, status: int | None) -> None:
        """End the output of a node. `status` is None if its script has not run."""
        self._output.finish(name)
        if self._monitor and status is not None:
            self._monitor.finish_node(name, status)

    def flush(self, names: Sequence[str]) -> None:
        """Print the output of these nodes that is still held back."""
        self._output.finish(*names)

    def print_message(self, text: str) -> None:
        """Print a message that belongs to no node."""
        print_text = self._monitor.print_message if self._monitor else print_wrapped
        print_text(text)

    def make_node_printer(self, node: Node) -> Callable[[str], None]:
        """Return a function that prints text with the node's name in front of each line."""
        if self._monitor:
            return partial(self._monitor.add_output, node.name)

        def print_lines(text: str) -> None:
            lines = self._advice.convert(text).removeprefix(f"{node.name}: ").split("\n")
            self._output.print_lines(node.name, [escape_unprintable(line) for line in lines])

        return print_lines
