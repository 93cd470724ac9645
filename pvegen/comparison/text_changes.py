"""Shows how a description changes the texts that it brings to the nodes: source files and file contents.

A source file is a file beside the description, such as the one that `source` in [[file]] names. A `KeyChange` has
either the old and the new value of a key (`was`, `now`), or an added `table`.
"""

import difflib
import hashlib
from typing import Any

from pvegen.comparison.key_changes import KeyChange
from pvegen.comparison.table_rules import find_diff_rules
from pvegen.comparison.variants import list_leaf_keys
from pvegen.describe.model.source_file import SourceFile


def list_changed_lines(change: KeyChange) -> list[str]:
    """Returns the hunks of a unified diff of the key's text, or of the texts in an added table."""
    lines = []
    if change.table is not None:
        for leaf in list_leaf_keys(change.table):
            if is_text(leaf.value, leaf.path[-1]):
                lines += _diff_lines(old=[], new=_split_lines(leaf.value))
    elif is_summarized(change.was) or is_summarized(change.now):
        lines += _diff_lines(_split_lines(change.was), _split_lines(change.now))

    # A table can declare a function that turns its values into further lines for this diff.
    if format_lines := find_diff_rules(change.path).format_lines:
        old_lines = format_lines(change.path, change.was)
        new_lines = format_lines(change.path, change.table or change.now)
        lines += _diff_lines(old_lines, new_lines)
    return lines


def is_summarized(value: Any) -> bool:
    """Returns whether a value is too long for one line of a report: a source file, or a text of several lines."""
    return isinstance(value, SourceFile) or (isinstance(value, str) and "\n" in value.rstrip("\n"))


def summarize_value(value: Any) -> Any:
    """Returns a value for one line of a report, in which a checksum stands for a long text."""
    if not is_summarized(value):
        return value
    if isinstance(value, str):
        value = SourceFile(f"{len(value.splitlines())} lines", value.encode())
    return value.label


def is_text(value: Any, key: str | int) -> bool:
    """Returns whether the value of an added key is shown as a diff."""
    return is_summarized(value) or (key == "content" and isinstance(value, str))


def _split_lines(value: SourceFile | str | None) -> list[str]:
    """Returns the lines of a text. A binary file has one line, with its checksum."""
    data = value.data if isinstance(value, SourceFile) else (value or "").encode()
    if not data:
        return []
    if b"\0" in data:
        return [f"(binary, sha256 {hashlib.sha256(data).hexdigest()})"]
    return data.decode("utf-8", "backslashreplace").removesuffix("\n").split("\n")


def _diff_lines(old: list[str], new: list[str]) -> list[str]:
    return list(difflib.unified_diff(old, new, lineterm=""))[2:]  # without the two file names
