"""Prints the output of node scripts after the node's name, and shows a finding that several nodes share only once.

A row is one result of a script: "  STATE   STEP  TEXT", where STATE is a word such as CHANGE or FAILED.
Its details follow in lines with a deeper indent. For example:

    pvegen-row services
      FAILED  services      cron is not running
"""

import re
from collections.abc import Iterable
from typing import TextIO

from pvegen.remote import run_message
from pvegen.support.wrapping import get_terminal_width, wrap_line

# A script prints this marker and the step before each row of its text output. In TAP, the rows are comments.
_ROW_MARKER = "pvegen-row "
_DETAIL = re.compile(r"(?:# )?    ")

_STATE_COLUMN = r"  \S.{6} "
_BEFORE_STEP_LIST = rf"{_STATE_COLUMN}(?=\S+(?:,|$))"  # as in "  ok      names, services"
_STATE_AND_STEP = rf"{_STATE_COLUMN}\S+ +"
_FIRST_WORD_OF_DETAIL = r"    \S+ +"
# The start of a line, by whose width its wrapped text is indented.
_MARGIN = re.compile(f"{_BEFORE_STEP_LIST}|{_STATE_AND_STEP}|{_FIRST_WORD_OF_DETAIL}| *")

Finding = tuple[str, ...]
"""The lines of one row with its details."""


def print_node_line(node: str, line: str, stream: TextIO | None = None) -> None:
    """Print a line after the node's name, wrapped if the stream (standard output) is a terminal."""
    if line.startswith(_ROW_MARKER):
        return
    match = _MARGIN.match(line)
    margin = match[0] if match else ""
    first_indent = f"{node}  {margin}"
    wrapped = wrap_line(
        line.removeprefix(margin), get_terminal_width(stream), first_indent, node.ljust(len(first_indent))
    )
    print(*wrapped, sep="\n", file=stream, flush=True)


class NodePrinter:
    """Prints the lines of one node after another.

    With `merges`, the findings of an earlier node in one step are not repeated if a later node has all of them too.
    One line then names those steps.
    """

    def __init__(self, nodes: Iterable[str], *, merges: bool) -> None:
        self._name_width = max(map(len, nodes))
        self._merges = merges
        self._node = self._step = ""
        self._next_step = ""  # from the marker before a row
        self._comment = ""  # "# " if the rows are TAP comments
        self._findings: list[Finding] = []  # of the present node and step, not yet printed
        self._printed: dict[str, dict[str, list[Finding]]] = {}  # by step, then by node
        self._repeated_steps: dict[str, list[str]] = {}  # by the earlier node that has the same findings

    def print_line(self, node: str, line: str) -> None:
        """Print a line, or keep it until the findings of its step are complete."""
        if node != self._node:
            self.flush()
            self._node = node
        if line.startswith(_ROW_MARKER):
            self._next_step = line.removeprefix(_ROW_MARKER)
            return

        step = self._next_step
        self._next_step = ""
        if self._merges and step:
            if step != self._step:
                self._end_step()
            self._step = step
            self._comment = "# " if line.startswith("# ") else ""
            self._findings.append((line,))
        elif self._findings and _DETAIL.match(line):
            self._findings[-1] += (line,)
        else:
            self._end_step()
            if not line.startswith(("ok ", "not ok ")):
                self._print_repeated_steps()
            self._print(line)

    def flush(self) -> None:
        """Print everything that is kept."""
        self._end_step()
        self._print_repeated_steps()

    def _end_step(self) -> None:
        """Print the kept findings, without those of the earlier node that covers most of them."""
        findings, self._findings = self._findings, []
        if not findings:
            return

        printed = self._printed.setdefault(self._step, {})
        candidates = [node for node in printed if node != self._node and set(printed[node]) <= set(findings)]
        repeated = []
        if candidates:
            earlier_node = max(candidates, key=lambda node: len(printed[node]))
            repeated = printed[earlier_node]
            self._repeated_steps.setdefault(earlier_node, []).append(self._step)

        for finding in findings:
            if finding not in repeated:
                for line in finding:
                    self._print(line)
        printed.setdefault(self._node, []).extend(findings)

    def _print_repeated_steps(self) -> None:
        repeated, self._repeated_steps = self._repeated_steps, {}
        for node, steps in repeated.items():
            text = run_message("same_findings", node=node, steps=", ".join(dict.fromkeys(steps)))
            self._print(f"{self._comment}  {text}")

    def _print(self, line: str) -> None:
        print_node_line(self._node.ljust(self._name_width), line)
