"""Parses a plan file (docs/reference/formats.md), which `print_plan` in the node script writes.

pvegen-plan 1
KEY VALUE                    the header; some keys are repeated
change STEP KIND OBJECT      starts the block of each change
code CHECKSUM                of all earlier lines

A plan lists the changes that a node script would make, such as "change names file /etc/hosts". A change can have marks:
labels that warn of an effect, such as "irreversible" or "removes /etc/motd".
"""

import codecs
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.node_output.digest import compute_short_digest
from pvegen.node_output.plans import plan_error
from pvegen.support import textfile

SUFFIX = ".plan"
MAX_SIZE = 32 << 20
"""In bytes. A plan of a new node has about 5,000, but a plan also shows the old and new lines of all source files."""
_FORMAT_NAME, _FORMAT_VERSION = b"pvegen-plan", b"1"
# If a change gains or loses one of these marks, it must be approved again.
_BINDING_MARKS = ("irreversible", "grants-access", "stops-guest")
_HEADER_FIELDS = {
    "cluster": re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}"),
    "node": re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}"),
    "script": re.compile(r"[0-9a-f]{64}"),
}


class Change(NamedTuple):
    """One change that a node script plans to make.

    - `marks`: "NAME" or "NAME SUBJECT" for each line "mark".
    - `checksums`: for a file change, the plan's "before" and "after" lines.
    - `details`: all other lines, such as commands and the diff, exactly as they appear in the plan.
    """

    step: str
    kind: str
    object: str
    title: str
    marks: tuple[str, ...]
    checksums: tuple[str, ...]
    details: tuple[str, ...]

    @property
    def mark_names(self) -> list[str]:
        """The names of the marks, each once."""
        return list(dict.fromkeys(mark.partition(" ")[0] for mark in self.marks))

    def list_mark_subjects(self, name: str) -> list[str]:
        """Return the subject of each mark with this name, or "" for one that has none."""
        return [mark.partition(" ")[2] for mark in self.marks if mark.partition(" ")[0] == name]


class SavedPlan(NamedTuple):
    """The changes that one node's script plans to make, as read from a plan file.

    - `source`: the file name.
    - `content`: the file's text, without a byte order mark, carriage returns and trailing spaces.
    - `script`, `options`: the checksum and the options of the script that made the plan.
    - `step_titles`: the title of each step, in the order of the steps. It is empty before version 0.7.0.
    - `notes`, `warnings`: remarks of the steps, as "STEP: TEXT". Warnings are always shown.
    - `manual_actions`: tasks for the administrator.
    - `removal_effects`: "NAME: EFFECT" or "NAME" for each removal, the most harmful first. Since version 0.10.0.
    - `keep_advice`: if undescribed objects are removed, a sentence and the line for [exclusive] that would keep them.
    """

    source: str
    content: bytes
    code: str
    cluster: str
    node: str
    script: str
    pvegen: str
    options: str
    step_titles: dict[str, str]
    notes: tuple[str, ...]
    warnings: tuple[str, ...]
    manual_actions: tuple[str, ...]
    changes: tuple[Change, ...]
    removal_effects: tuple[str, ...] = ()
    keep_advice: tuple[str, ...] = ()

    @property
    def removals(self) -> list[Change]:
        """The changes that delete an object which the description lacks. A script makes them only with a plan."""
        return [change for change in self.changes if change.kind == "removal"]

    def has_mark(self, name: str) -> bool:
        """Return whether one of the changes has the mark."""
        return any(name in change.mark_names for change in self.changes)

    def is_covered_by(self, approved: SavedPlan) -> bool:
        """Return whether the approved plan has all changes of this one, like `is_plan_covered` in the node script."""
        unknown = {(one.step, one.kind, one.object) for one in approved.changes if "unknown" in one.marks}

        def keep_binding_lines(change: Change) -> Change:
            was_unknown = (change.step, change.kind, change.object) in unknown
            return change._replace(
                marks=tuple(mark for mark in change.marks if mark in _BINDING_MARKS),
                checksums=tuple(line for line in change.checksums if not (was_unknown and line.startswith("before "))),
            )

        return set(map(keep_binding_lines, self.changes)) <= set(map(keep_binding_lines, approved.changes))


def load_plan(path: Path) -> SavedPlan:
    """Read and parse a plan file. Raises UserError if it is unreadable or invalid."""
    try:
        with path.open("rb") as stream:
            data = stream.read(MAX_SIZE + 1)
    except OSError as error:
        raise plan_error("unreadable", path=path, why=error) from error
    return parse_plan(str(path), data)


def parse_plan(source: str, data: bytes) -> SavedPlan:
    """Parse the bytes of a plan file and verify its checksum. Any invalid input raises UserError."""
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

    header, *blocks = _split_plan_into_blocks([line.decode("utf-8", "backslashreplace") for line in lines[1:-1]])

    def get_field(key: str) -> str:
        return next(iter(_list_values_for_key(header, key)), "")

    for key, pattern in _HEADER_FIELDS.items():
        if not pattern.fullmatch(get_field(key)):
            raise plan_error("invalid_header", path=source, field=key)

    step_titles = {}
    for value in _list_values_for_key(header, "step"):
        step, _, title = value.partition(" ")
        step_titles[step] = title
    except_lines = [line for line in header if line.startswith("except ")]
    return SavedPlan(
        source=source,
        content=b"".join(line + b"\n" for line in lines),
        code=code,
        cluster=get_field("cluster"),
        node=get_field("node"),
        script=get_field("script"),
        pvegen=get_field("pvegen"),
        options=get_field("options"),
        step_titles=step_titles,
        notes=_list_values_for_key(header, "note"),
        warnings=_list_values_for_key(header, "warning"),
        manual_actions=_list_values_for_key(header, "manual"),
        changes=tuple(map(_parse_change, blocks)),
        removal_effects=_list_values_for_key(header, "removal"),
        keep_advice=(*_list_values_for_key(header, "keep"), *except_lines),
    )


def _split_normalized_lines(data: bytes) -> list[bytes]:
    """Split a plan file into lines, and drop any byte order mark, carriage returns and trailing spaces.

    The shell function `normalize_plan` does the same on the node.
    """
    # normalize_text_bytes leaves invalid UTF-8 unchanged, which a diff of a Latin-1 file contains.
    data = textfile.normalize_text_bytes(data).removeprefix(codecs.BOM_UTF8)
    return [line.rstrip() for line in data.strip().split(b"\n")]


def _split_plan_into_blocks(lines: Sequence[str]) -> list[list[str]]:
    """Split the lines of a plan file into the header and one block per change, dropping the blank separator lines."""
    blocks: list[list[str]] = [[]]
    for line in lines:
        if line.startswith("change "):
            blocks.append([])
        blocks[-1].append(line)
    return [block[:-1] if block[-1:] == [""] else block for block in blocks]


def _list_values_for_key(lines: Sequence[str], key: str) -> tuple[str, ...]:
    """Return the values of all lines of the form "KEY VALUE"."""
    return tuple(line.removeprefix(f"{key} ") for line in lines if line.startswith(f"{key} "))


def _parse_change(block: Sequence[str]) -> Change:
    """Parse one change from a plan file. Unknown lines are kept as details, so that reviewers see them."""
    _, step, kind, name = [*block[0].split(" ", 3), "", ""][:4]
    lines = list(block[1:])
    title = ""
    if lines and lines[0].startswith("title "):
        title = lines.pop(0).removeprefix("title ")

    marks = tuple(dict.fromkeys(_list_values_for_key(lines, "mark")))
    checksums = tuple(line for line in lines if line.startswith(("before ", "after ")))
    details = tuple(line for line in lines if not line.startswith(("before ", "after ", "mark ")))
    return Change(step, kind, name, title, marks, checksums, details)
