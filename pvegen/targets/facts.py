"""A target's file as facts: what each says, how sure it is, and where it is from.

Every fact's line ends with a comment that has its source in brackets, such as
`corosync = 3   # knet, unicast [read: ALT specs]`. What a fact is worth is the worst of
its marks: one that rests on a guess is a guess.
"""

from __future__ import annotations

import json
import os
import re
from typing import Any, NamedTuple

# How sure a fact is, from the worst to the best: not seen anywhere, stated by a document,
# read in the program's own source, tried on a real system.
CONFIDENCES = ("inferred", "doc", "read", "tried")

# How the name of a target's file ends.
FILE = ".toml"

# The facts that a site's file may lack, since older versions did not ask for them, and what holds without them.
LATER: dict[tuple[str, str], Any] = {
    ("pve", "newest"): "", ("network", "any_nic"): True,
    ("release", "answers_from"): "", ("release", "answer_keys"): "-", ("release", "pins_nics_from"): "",
    ("packages", "form"): "", ("packages", "suite"): "", ("packages", "security"): "", ("packages", "components"): "",
    ("packages", "key"): "", ("packages", "ceph"): [], ("packages", "ceph_by_key"): False,
}  # fmt: skip

_MARK = re.compile(rf"\[((?:{'|'.join(CONFIDENCES)})\b[^\]]*)\]")
_PART = re.compile(rf";\s*(?=(?:{'|'.join(CONFIDENCES)})\b)")


def list_target_files(folder: str) -> list[str]:
    """The names of all files of targets in a folder; what else is kept there is its owner's affair."""
    return sorted(name for name in os.listdir(folder) if name.endswith(FILE) and not name.startswith("."))


class Citation(NamedTuple):
    """One source of a fact: how sure it makes it, and which it is ("" where none is named)."""

    confidence: str
    source: str

    def __str__(self) -> str:
        return f"{self.confidence}: {self.source}" if self.source else self.confidence


class Fact(NamedTuple):
    """One fact.

    line: where the file has it, 0 where that was not found; remark: what the comment says
    beside the marks.
    """

    section: str
    key: str
    value: Any
    line: int
    marks: tuple[Citation, ...]
    remark: str

    @property
    def name(self) -> str:
        """Section and key, as people write them."""
        return f"{self.section}.{self.key}"

    @property
    def confidence(self) -> str:
        """The worst of the marks; "" where there is none."""
        return min((mark.confidence for mark in self.marks), key=CONFIDENCES.index, default="")

    @property
    def source(self) -> str:
        """All marks as one text."""
        return "; ".join(map(str, self.marks))


def parse_facts(text: str, data: dict[str, Any]) -> list[Fact]:
    """The facts of a target's file, in its order; text: the file's, data: what TOML makes of it."""
    from pvegen.describe.document import positions

    places, comments = positions.index_positions(text), positions.collect_comments(text)
    found = []
    for section, table in data.items():
        for key, value in table.items() if isinstance(table, dict) else ():
            (first, *_), (_, _, last, _) = places.get((section, key), ((-1, 0, 0, 0), (0, 0, -1, 0)))
            # A value may go over several lines.
            comment = " ".join(comments.get(row, "").lstrip("# ") for row in range(first, last + 1))
            found.append(_parse_fact(section, key, value, first + 1, comment))
    return found


def _parse_fact(section: str, key: str, value: Any, line: int, comment: str) -> Fact:
    parts = [part.partition(":") for inner in _MARK.findall(comment) for part in _PART.split(inner)]
    marks = tuple(Citation(confidence.strip(), source.strip()) for confidence, _, source in parts)
    remark = " ".join(_MARK.sub("", comment).split()).strip(" ;,").replace(" ;", ";")
    return Fact(section, key, value, line, marks, remark)


def format_fact_value(value: Any) -> str:
    """A value in one line, as TOML writes it."""
    if isinstance(value, list):
        return f"[{', '.join(map(format_fact_value, value))}]"
    if isinstance(value, dict):
        items = ", ".join(f"{key} = {format_fact_value(item)}" for key, item in value.items())
        return f"{{ {items} }}" if items else "{}"
    return json.dumps(value, ensure_ascii=False) if isinstance(value, str | int | float) else str(value)
