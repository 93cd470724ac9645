"""The result of a node's trial, and a summary of its script's output."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from .compare import Violation
from .words import NodeSpec


@dataclass
class TrialResult:
    """The result of a trial: its outcome ("refused: ...", "went through"), its violations and its log."""

    words: NodeSpec
    end: str = ""
    violations: list[Violation] = field(default_factory=list)
    log: list[str] = field(default_factory=list)

    def add(self, rule: str, found: str) -> None:
        self.violations.append(Violation(rule, found))


def summarize_output(text: str) -> str:
    """Returns the problems or pending changes that a script reports: their titles, and lines of diffs or help."""
    found = []
    for title, more in re.findall(r"(?m)^ +not ok \d+ - (.*)\n((?: +---\n(?:.*\n)*?) +[.]{3}\n)?", text):
        lines = [
            line.strip()
            for line in more.splitlines()
            if re.match(r" +([-+](?!--)|in |/|.*: )", line) and not line.endswith("|2")
        ]
        found.append(" | ".join([title.partition(" # TODO")[0], *(" ".join(line.split())[:200] for line in lines[:4])]))
    return "; ".join(found or [" ".join(line.split()) for line in text.splitlines()][-3:])
