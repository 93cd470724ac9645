"""Parses a target file into facts, each with its value, its sources and a confidence level.

A target file, such as pve-9.toml, defines a supported OS. A fact, or property, is one of its keys. The comment after
each key cites its sources in brackets:

    corosync = 3   # knet, unicast [read: ALT specs; tried]

This fact has the remark "knet, unicast" and two citations, which its field `marks` holds. A fact has the lowest
confidence of its citations, here "read".
"""

import json
import os
import re
from typing import Any, NamedTuple

lazy from pvegen.document import positions

# The confidence levels, from lowest to highest: inferred, stated in a document, read in the program's source, tested on
# a real system.
CONFIDENCES = ("inferred", "doc", "read", "tried")

# The extension of target files.
FILE = ".toml"
# The form of a target's name, which is the name of its file.
NAME_PATTERN, MAX_NAME_LENGTH = "[a-z0-9][a-z0-9-]*", 40

_BRACKETED_CITATIONS = re.compile(rf"\[((?:{'|'.join(CONFIDENCES)})\b[^\]]*)\]")
_CITATION_SEPARATOR = re.compile(rf";\s*(?=(?:{'|'.join(CONFIDENCES)})\b)")


def list_os_definition_files(folder: str) -> list[str]:
    """Return the names of the files in a folder that each define a supported OS. Other files are ignored."""
    return sorted(name for name in os.listdir(folder) if name.endswith(FILE) and not name.startswith("."))


class Citation(NamedTuple):
    """The evidence for one property of a supported OS, with a confidence level. `source` is "" if none is named."""

    confidence: str
    source: str

    def __str__(self) -> str:
        return f"{self.confidence}: {self.source}" if self.source else self.confidence


class Fact(NamedTuple):
    """One property of a supported OS, such as a file path, as read from the OS's definition file.

    `line` is its line number (0 if unknown). `remark` is its comment without the citations.
    """

    section: str
    key: str
    value: Any
    line: int
    marks: tuple[Citation, ...]
    remark: str

    @property
    def name(self) -> str:
        """The property's name in the form section.key."""
        return f"{self.section}.{self.key}"

    @property
    def confidence(self) -> str:
        """The lowest confidence level among the citations, or "" if there are none."""
        return min((mark.confidence for mark in self.marks), key=CONFIDENCES.index, default="")

    @property
    def source(self) -> str:
        """All citations, joined with semicolons."""
        return "; ".join(map(str, self.marks))


def parse_facts(text: str, data: dict[str, Any]) -> list[Fact]:
    """Return the properties in the definition file of a supported OS, given the file's text and its parsed TOML."""
    spans, comments = positions.index_key_positions(text), positions.collect_comments(text)
    facts = []
    for section, table in data.items():
        if not isinstance(table, dict):
            continue
        for key, value in table.items():
            line, comment = 0, ""
            if (section, key) in spans:
                # A value can span several lines.
                (first_row, _, _, _), (_, _, last_row, _) = spans[section, key]
                line = first_row + 1
                comment = " ".join(comments.get(row, "").lstrip("# ") for row in range(first_row, last_row + 1))
            facts.append(_parse_os_property(section, key, value, line, comment))
    return facts


def _parse_os_property(section: str, key: str, value: Any, line: int, comment: str) -> Fact:
    parts = [
        part.partition(":")
        for inner in _BRACKETED_CITATIONS.findall(comment)
        for part in _CITATION_SEPARATOR.split(inner)
    ]
    marks = tuple(Citation(confidence.strip(), source.strip()) for confidence, _, source in parts)
    remark = " ".join(_BRACKETED_CITATIONS.sub("", comment).split()).strip(" ;,").replace(" ;", ";")
    return Fact(section, key, value, line, marks, remark)


def format_os_property_value(value: Any) -> str:
    """Format a value as one line of TOML."""
    if isinstance(value, list):
        return f"[{', '.join(map(format_os_property_value, value))}]"
    if isinstance(value, dict):
        keys = {key: key if re.fullmatch(r"[\w./-]+", key) else format_os_property_value(key) for key in value}
        items = ", ".join(f"{keys[key]} = {format_os_property_value(item)}" for key, item in value.items())
        return f"{{ {items} }}" if items else "{}"
    return json.dumps(value, ensure_ascii=False) if isinstance(value, str | int | float) else str(value)
