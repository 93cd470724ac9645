"""A planted bug: one replaced piece of a source file."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple


class Edit(NamedTuple):
    """Replaces the characters from `start` to `end` by `text`."""

    start: int
    end: int
    text: str

    def apply(self, source: str) -> str:
        return source[: self.start] + self.text + source[self.end :]


@dataclass(frozen=True)
class Mutant:
    """An edit of the file `file`, whose original text is `source`."""

    file: str
    source: str
    edit: Edit

    @property
    def lines(self) -> range:
        """The numbers of the lines that the edit touches."""
        first = self.source.count("\n", 0, self.edit.start) + 1
        return range(first, first + self.source.count("\n", self.edit.start, self.edit.end) + 1)

    @property
    def place(self) -> str:
        return f"{self.file}:{self.lines[0]}"

    def format_diff(self) -> str:
        """Returns the touched lines before and after the edit."""
        start = self.source.rfind("\n", 0, self.edit.start) + 1
        end = self.source.index("\n", self.edit.end)
        before = self.source[start:end]
        after = self.source[start : self.edit.start] + self.edit.text + self.source[self.edit.end : end]
        return f"  - {' '.join(before.split())}\n  + {' '.join(after.split())}"
