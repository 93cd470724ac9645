"""Parses a plan file. docs/plans.md describes the format, and `print_plan` in the node script writes it."""

from __future__ import annotations

import codecs
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen import textfile
from pvegen.receipts.digest import compute_short_digest
from pvegen.saved_plans import plan_error

SUFFIX = ".plan"
MAX_SIZE = 8 << 20
"""In bytes. A plan of a new node has about 5,000."""
_FORMAT_NAME, _FORMAT_VERSION = b"pvegen-plan", b"1"
_HEADER_FIELDS = {
    "cluster": re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}"),
    "node": re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}"),
    "script": re.compile(r"[0-9a-f]{64}"),
}


class Change(NamedTuple):
    """One planned change.

    checksums holds the "before" and "after" lines of a file. details holds all other lines, such as commands and the
    diff, exactly as the plan has them.
    """

    step: str
    kind: str
    object: str
    title: str
    marks: tuple[str, ...]
    checksums: tuple[str, ...]
    details: tuple[str, ...]


class SavedPlan(NamedTuple):
    """The plan of one node.

    source names the file. content is its text without a byte order mark, carriage returns and trailing spaces.
    script is the digest of the script that made it, and options are that script's options. notes are warnings, and
    manual_actions are tasks for the administrator.
    """

    source: str
    content: bytes
    code: str
    cluster: str
    node: str
    script: str
    pvegen: str
    options: str
    notes: tuple[str, ...]
    manual_actions: tuple[str, ...]
    changes: tuple[Change, ...]


def load_plan(path: Path) -> SavedPlan:
    """Read and parse a plan file. Raises UserError if it is unreadable or invalid."""
    try:
        with path.open("rb") as stream:
            data = stream.read(MAX_SIZE + 1)
    except OSError as error:
        raise plan_error("unreadable", path=path, why=error) from error
    return parse_plan(str(path), data)


def parse_plan(source: str, data: bytes) -> SavedPlan:
    """Parse the bytes of a plan, and check them against its code. For any invalid input, it raises only UserError."""
    if len(data) > MAX_SIZE:
        raise plan_error("too_large", path=source)
    lines = _split_normalized_lines(data)
    name, _, version = lines[0].partition(b" ")
    if name != _FORMAT_NAME or not version.isdigit():
        raise plan_error("not_a_plan", path=source)
    if version != _FORMAT_VERSION:
        raise plan_error("newer_format", path=source)
    if not lines[-1].startswith(b"code "):
        raise plan_error("truncated", path=source)
    code = compute_short_digest(b"".join(line + b"\n" for line in lines[:-1]))
    if lines[-1] != f"code {code}".encode():
        raise plan_error("modified", path=source)
    header, *blocks = _split_blocks([line.decode("utf-8", "backslashreplace") for line in lines[1:-1]])

    def get_field(key: str) -> str:
        return next(iter(_list_values(header, key)), "")

    for key, pattern in _HEADER_FIELDS.items():
        if not pattern.fullmatch(get_field(key)):
            raise plan_error("invalid_header", path=source, field=key)
    return SavedPlan(
        source=source,
        content=b"".join(line + b"\n" for line in lines),
        code=code,
        cluster=get_field("cluster"),
        node=get_field("node"),
        script=get_field("script"),
        pvegen=get_field("pvegen"),
        options=get_field("options"),
        notes=_list_values(header, "note"),
        manual_actions=_list_values(header, "manual"),
        changes=tuple(map(_parse_change, blocks)),
    )


def _split_normalized_lines(data: bytes) -> list[bytes]:
    """Split the file into lines, without what editors and transfers add. `normalize_plan` does the same on the node."""
    # normalize_text_bytes leaves invalid UTF-8 unchanged, which a diff of a Latin-1 file contains.
    data = textfile.normalize_text_bytes(data).removeprefix(codecs.BOM_UTF8)
    return [line.rstrip() for line in data.strip().split(b"\n")]


def _split_blocks(lines: Sequence[str]) -> list[list[str]]:
    """Split the lines into the header and one block for each change, without the blank line that ends a block."""
    blocks: list[list[str]] = [[]]
    for line in lines:
        if line.startswith("change "):
            blocks.append([])
        blocks[-1].append(line)
    return [block[:-1] if block[-1:] == [""] else block for block in blocks]


def _list_values(lines: Sequence[str], key: str) -> tuple[str, ...]:
    """Return the values of all lines of the form "KEY VALUE"."""
    return tuple(line.removeprefix(f"{key} ") for line in lines if line.startswith(f"{key} "))


def _parse_change(block: Sequence[str]) -> Change:
    """Parse one change. Unknown lines become details, so that a reviewer sees everything that the plan permits."""
    _, step, kind, name = [*block[0].split(" ", 3), "", ""][:4]
    lines = list(block[1:])
    title = lines.pop(0).removeprefix("title ") if lines and lines[0].startswith("title ") else ""
    checksums = tuple(line for line in lines if line.startswith(("before ", "after ")))
    details = tuple(line for line in lines if not line.startswith(("before ", "after ", "mark ")))
    return Change(step, kind, name, title, tuple(dict.fromkeys(_list_values(lines, "mark"))), checksums, details)
