"""What came of a node, and what its script said."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from .compare import Violation
from .words import Words


@dataclass
class Told:
    """What came of a node: how it ended ("refused: ...", "went through"), what does not hold, and what was said."""

    words: Words
    end: str = ""
    violations: list[Violation] = field(default_factory=list)
    log: list[str] = field(default_factory=list)

    def add(self, rule: str, found: str) -> None:
        self.violations.append(Violation(rule, found))


def said(text: str) -> str:
    """What a script says of what is in the way, or of what it would change: titles, and lines of differences or help."""
    found = []
    for title, more in re.findall(r"(?m)^ +not ok \d+ - (.*)\n((?: +---\n(?:.*\n)*?) +[.]{3}\n)?", text):
        lines = [
            line.strip()
            for line in more.splitlines()
            if re.match(r" +([-+](?!--)|in |/|.*: )", line) and not line.endswith("|2")
        ]
        found.append(" | ".join([title.partition(" # TODO")[0], *(" ".join(line.split())[:200] for line in lines[:4])]))
    return "; ".join(found or [" ".join(line.split()) for line in text.splitlines()][-3:])
