"""Summarizes failed tests with nodes at the end of a run: the expected and actual values, the step, and the node
logs.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

LINES = 10
"""The total number of log lines to show. Together with pytest's own summary, that makes twenty lines."""
_MESSAGE, _WIDTH = 4, 200
_RUN = re.compile(r"^# \d{4}-\d\d-\d\dT\S+ \S+ \w+.*$", re.MULTILINE)
_UNINTERESTING = re.compile(r"\s*(ok \d|# Receipt|---$|\.\.\.$|\d+\.\.\d+|TAP version|$)")

_running: dict[Path, str] = {}
_ended: list[tuple[str, list[str]]] = []


def register_node(name: str, disk: Path) -> None:
    """Records that a node has started. DISK is the folder with everything that it writes."""
    _running[disk] = name


def unregister_node(disk: Path, *, failed: bool) -> None:
    """Records that a node and its disk are being removed. failed is true if the test's failure is the cause."""
    name = _running.pop(disk, None)
    if name and failed:
        _ended.append((name, _read_last_run(disk)))


def forget() -> None:
    """Discards the logs of the previous test."""
    _ended.clear()


def format_failure(report: pytest.TestReport) -> str:
    """Returns the summary of a failed test, or an empty string if it had no node."""
    logs = [*_ended, *((name, _read_last_run(disk)) for disk, name in _running.items())]
    if not logs:
        return ""
    crash = getattr(report.longrepr, "reprcrash", None)
    error = str(crash.message if crash else report.longrepr).partition("\n--- stdout\n")[0]
    message = error.strip().splitlines()
    # The compared values follow the test's own message.
    compared = next((at for at, line in enumerate(message) if line.startswith("assert ")), 1)
    message = [*message[:1], *message[compared:][: _MESSAGE - 1]]
    each = max(2, LINES // len(logs) - 1)
    lines = [report.nodeid, *message]
    for name, log in logs[:LINES]:
        lines += [f"{name}: {log[0]}", *log[1:][-each:]] if log else [f"{name}: no script has a log there"]
    return "\n".join(line[:_WIDTH] for line in lines)


def _read_last_run(disk: Path) -> list[str]:
    """Returns the heading of the last run in a node's pvegen log, and the lines that show problems."""
    logs = [path for path in (disk / "var/log/pvegen").glob("*.log") if path.is_file()]
    logs.sort(key=lambda path: path.stat().st_mtime)
    if not logs:
        return []
    text = logs[-1].read_text("utf-8", "backslashreplace")
    begins = [found.start() for found in _RUN.finditer(text)] or [0]
    first, *rest = text[begins[-1] :].splitlines() or [""]
    return [first, *(line for line in rest if not _UNINTERESTING.match(line))]


class Collector:
    """Prints the summaries at the end, directly before pytest's own summary."""

    @pytest.hookimpl(trylast=True)
    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        failed = [report for kind in ("failed", "error") for report in terminalreporter.stats.get(kind, [])]
        found = [text for report in failed for name, text in getattr(report, "user_properties", []) if name == "why"]
        if found:
            terminalreporter.section("why")
            for text in found:
                terminalreporter.line(text)
