"""Keeps the output of nodes that run in parallel together, and in the order of the nodes."""

import threading
from collections.abc import Iterable

from pvegen.remote.node_printer import NodePrinter


class OrderedOutput:
    """Prints the lines of the first unfinished node as they arrive, and buffers those of the nodes after it.

    Lines of other nodes, and of nodes that have finished, are printed at once. Any thread may call its methods.
    """

    def __init__(self, printer: NodePrinter, nodes: Iterable[str] = ()) -> None:
        self._printer = printer
        self._buffers: dict[str, list[str]] = {node: [] for node in nodes}
        self._finished: set[str] = set()
        self._lock = threading.Lock()

    def print_lines(self, node: str, lines: Iterable[str]) -> None:
        """Print a node's lines, or buffer them until the nodes before it have finished."""
        with self._lock:
            if node in self._buffers:
                self._buffers[node].extend(lines)
                self._print_due_lines()
            else:
                self._print(node, lines)

    def finish(self, *nodes: str) -> None:
        """Record that these nodes have finished, and print the lines that have waited for them."""
        with self._lock:
            self._finished.update(nodes)
            self._print_due_lines()

    def _print_due_lines(self) -> None:
        for node, lines in list(self._buffers.items()):
            self._buffers[node] = []
            self._print(node, lines)
            if node not in self._finished:
                return
            self._printer.flush()
            del self._buffers[node]

    def _print(self, node: str, lines: Iterable[str]) -> None:
        for line in lines:
            self._printer.print_line(node, line)
