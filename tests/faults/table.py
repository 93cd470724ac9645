"""Collects the results of the fault tests, and finally compares them with docs/development/tested.md.

A test reports its result with `report_points`, and pytest passes it from the worker to the controller. The table is
written or compared only if every cell has run completely and passed.
"""

from __future__ import annotations

import json
import os
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from . import sample

PAGE = Path(__file__).resolve().parents[2] / "docs" / "development" / "tested.md"
BEGIN, END = "<!-- faults: begin -->", "<!-- faults: end -->"
COLUMNS = ("local, etcnet", "local, ifupdown2", "first node", "joiner")
LOCAL = COLUMNS[:2]
ETCNET = COLUMNS[:1]
ROWS: dict[str, tuple[str, ...]] = {
    "killed before a command, run again": COLUMNS,
    "power lost before a command, booted, run again": COLUMNS,
    "ENOSPC, EIO, EROFS, EACCES on a call that writes": LOCAL,
    "a full disk": LOCAL,
    "a command fails": COLUMNS,
    "a command prints nonsense": ETCNET,
    "a command hangs": ETCNET,
    "TERM, INT, HUP before a command": LOCAL,
    "the terminal closed": ETCNET,
    "two runs at the same moment": ETCNET,
    "the clock set back": ETCNET,
}
"""{kind of fault: the columns on which it is tried}."""
SECTION = """\
## Faults, injected and survived

Written by the tests themselves (`pytest --renew tests/faults`). Each point is a run of a whole
`apply` on a fresh node with one fault in it. Survived means: it ended in bounded time with exit
status 0, 1 or 78 or by the signal; it said what was wrong; each file was the old one or the new
one; and the next run ended with the very tree of an undisturbed run, the administrator's own
files in it, nothing left over, `verify` content.

"""


@dataclass
class Cell:
    """One table cell: the number of points tried, and the parts that have been reported."""

    tried: int = 0
    seen: set[int] = field(default_factory=set)


def report_points(request: pytest.FixtureRequest, row: str, column: str, tried: int, part: int) -> None:
    """Reports how many points a test has passed in part PART of a cell."""
    assert column in ROWS[row]
    request.node.user_properties.append(("faults", json.dumps([row, column, tried, part])))


class Collector:
    """Collects the reports of the tests. It runs only on the controller."""

    def __init__(self) -> None:
        self.cells: dict[tuple[str, str], Cell] = defaultdict(Cell)
        self.message = ""

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when != "call" or not report.passed:
            return
        for name, value in report.user_properties:
            if name == "faults":
                row, column, tried, part = json.loads(str(value))
                cell = self.cells[row, column]
                cell.tried += tried
                cell.seen.add(part)

    def is_complete(self) -> bool:
        """Returns whether all parts of every cell have run and passed."""
        wanted = {(row, column) for row, columns in ROWS.items() for column in columns}
        return wanted == {name for name, cell in self.cells.items() if len(cell.seen) == sample.PARTS}

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if not self.is_complete():
            return
        old = PAGE.read_text("utf-8") if PAGE.exists() else ""
        if not sample.is_default():
            self.message = format_table(self.cells)
            return
        new = insert_table(old, format_table(self.cells))
        if new == old:
            return
        if session.config.getoption("--renew") and not os.environ.get("CI"):
            PAGE.write_text(new, "utf-8")
            self.message = f"{PAGE.name}: updated"
        else:
            self.message = f"the table in {PAGE.name} is stale; renew it: pytest --renew tests/faults\n{new}"
            session.exitstatus = session.exitstatus or pytest.ExitCode.TESTS_FAILED

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if self.message:
            terminalreporter.section("faults")
            terminalreporter.write_line(self.message)


def format_table(cells: dict[tuple[str, str], Cell]) -> str:
    """Returns the table as Markdown."""
    lines = [f"| Fault (points tried, of seed {sample.SEED}) | {' | '.join(COLUMNS)} |", "|---" * 5 + "|"]
    for row, columns in ROWS.items():
        words = [str(cells[row, column].tried) if column in columns else "" for column in COLUMNS]
        lines.append(f"| {row} | {' | '.join(words)} |")
    tried = sum(cell.tried for cell in cells.values())
    lines += ["", f"In all {tried}, and all of them survived. `make faults` tries every point, which are thousands."]
    return "\n".join(lines) + "\n"


def insert_table(page: str, table: str) -> str:
    """Returns the page with the table between its two markers. Creates the section or the page if it is missing."""
    if BEGIN not in page:
        page = (page.rstrip("\n") + "\n\n" if page else "# Safety\n\n") + f"{SECTION}{BEGIN}\n{END}\n"
    head, _, rest = page.partition(BEGIN)
    return f"{head}{BEGIN}\n{table}{END}{rest.partition(END)[2]}"
