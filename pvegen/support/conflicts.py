"""Reads a text in which git has marked merge conflicts."""

import re

# The section after "|||||||" is the common ancestor, which git adds with merge.conflictStyle = diff3 or zdiff3.
_MARKER = re.compile(r"(<{7,}|\|{7,}|={7,}|>{7,})(?:\s|$)")


def list_conflict_sides(text: str) -> list[str]:
    """Returns the text with our side of each conflict, and with their side. The list is empty without a conflict."""
    ours, theirs = [], []
    last_marker, has_conflict = ">", False
    for line in text.splitlines(keepends=True):
        if _MARKER.match(line):
            has_conflict |= (last_marker, line[0]) == ("=", ">")
            last_marker = line[0]
            continue
        if last_marker in "<>":
            ours.append(line)
        if last_marker in "=>":
            theirs.append(line)
    return ["".join(ours), "".join(theirs)] if has_conflict else []
