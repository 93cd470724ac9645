"""Reads the diff of a planned change, and gives each line its number in the file.

`change.details` has the lines of a unified diff, mixed with other lines such as "run COMMAND". For a file,
`change.object` is its path.
"""

import re
from typing import NamedTuple

from pvegen.node_output.plans.parser import Change

HIDDEN = "(hidden)"
"""The text with which a node's filter replaces what may be a secret."""
HUNK = "@"
# "@@ -3,2 +3,4 @@": the first line and the number of lines, in the old and the new file. A count of 1 may be omitted.
_START_AND_COUNT = r"(\d{1,9})(?:,(\d{1,9}))?"
_HUNK_HEADER = re.compile(rf"@@ -{_START_AND_COUNT} \+{_START_AND_COUNT} @@")


class DiffLine(NamedTuple):
    """One line of a diff.

    - `position`: its index in the details of the change.
    - `sign`: "-", "+", " " for context, or HUNK for the start of a hunk.
    - `number`: its line number, for "+" in the new file and otherwise in the present one; 0 if the plan has none.
    """

    position: int
    sign: str
    text: str
    number: int = 0


def parse_diff(change: Change) -> tuple[list[DiffLine], list[str]]:
    """Return the lines of the change's diff, and its other details. An object's old and new values are a diff too."""
    header = _find_header(change)
    diff, others = [], []
    # The line numbers that are left in the present hunk. There are none without a hunk header.
    old_numbers = new_numbers = iter(range(0))
    for position, line in enumerate(change.details):
        # A plan has no trailing spaces, so an empty context line has lost its sign.
        sign, text = line[:1] or " ", line[1:]
        if position in header:
            continue
        if hunk := _HUNK_HEADER.fullmatch(line):
            old_start, old_count, new_start, new_count = map(int, hunk.groups(default="1"))
            old_numbers = iter(range(old_start, old_start + old_count))
            new_numbers = iter(range(new_start, new_start + new_count))
            diff.append(DiffLine(position, HUNK, text=""))
        elif sign == "+":
            diff.append(DiffLine(position, sign, text, next(new_numbers, 0)))
        elif sign == "-":
            diff.append(DiffLine(position, sign, text, next(old_numbers, 0)))
        elif sign == " ":
            diff.append(DiffLine(position, sign, text, next(old_numbers, 0)))
            next(new_numbers, 0)  # a context line is in both files
        else:
            others.append(line)
    return diff, others


def _find_header(change: Change) -> tuple[int, ...]:
    """Return the positions of the two lines that repeat the file's name before its diff."""
    start = next((index for index, line in enumerate(change.details) if line.startswith(("-", "+", "@"))), 0)
    is_header = change.details[start : start + 2] == (f"--- {change.object}", f"+++ {change.object}")
    return (start, start + 1) if is_header else ()
