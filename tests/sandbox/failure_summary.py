"""Why a test with nodes failed, in a few lines at the very end of a run: expected and found, the step, the nodes' logs."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

LINES = 10
"""How many lines of the nodes' logs there are in all: with what pytest says after them it is twenty."""
_MESSAGE, _WIDTH = 4, 200
_RUN = re.compile(r"^# \d{4}-\d\d-\d\dT\S+ \S+ \w+.*$", re.MULTILINE)
_DULL = re.compile(r"\s*(ok \d|# Receipt|---$|\.\.\.$|\d+\.\.\d+|TAP version|$)")

_here: dict[Path, str] = {}
_ended: list[tuple[str, list[str]]] = []


def begins(name: str, disk: Path) -> None:
    """A node is there; DISK: the folder of all that it has written."""
    _here[disk] = name


def ends(disk: Path, *, failed: bool) -> None:
    """A node goes away, and its disk with it; failed: because of what is the test's failure."""
    name = _here.pop(disk, None)
    if name and failed:
        _ended.append((name, _last_run(disk)))


def forget() -> None:
    """Another test begins."""
    _ended.clear()


def told(report: pytest.TestReport) -> str:
    """What there is to say of a test that failed; empty where it had no node."""
    logs = [*_ended, *((name, _last_run(disk)) for disk, name in _here.items())]
    if not logs:
        return ""
    crash = getattr(report.longrepr, "reprcrash", None)
    said = str(crash.message if crash else report.longrepr).partition("\n--- stdout\n")[0]
    message = said.strip().splitlines()
    # What was compared stands behind whatever the test had to say.
    compared = next((at for at, line in enumerate(message) if line.startswith("assert ")), 1)
    message = [*message[:1], *message[compared:][: _MESSAGE - 1]]
    each = max(2, LINES // len(logs) - 1)
    lines = [report.nodeid, *message]
    for name, log in logs[:LINES]:
        lines += [f"{name}: {log[0]}", *log[1:][-each:]] if log else [f"{name}: no script has a log there"]
    return "\n".join(line[:_WIDTH] for line in lines)


def _last_run(disk: Path) -> list[str]:
    """Of the last run that a script of pvegen's logged on a node: which it was, and what did not go as planned."""
    logs = [path for path in (disk / "var/log/pvegen").glob("*.log") if path.is_file()]
    logs.sort(key=lambda path: path.stat().st_mtime)
    if not logs:
        return []
    text = logs[-1].read_text("utf-8", "backslashreplace")
    begins = [found.start() for found in _RUN.finditer(text)] or [0]
    first, *rest = text[begins[-1] :].splitlines() or [""]
    return [first, *(line for line in rest if not _DULL.match(line))]


class Collector:
    """Tells it at the end, where nothing comes after it but pytest's own summary."""

    @pytest.hookimpl(trylast=True)
    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        failed = [report for kind in ("failed", "error") for report in terminalreporter.stats.get(kind, [])]
        found = [text for report in failed for name, text in getattr(report, "user_properties", []) if name == "why"]
        if found:
            terminalreporter.section("why")
            for text in found:
                terminalreporter.line(text)
