"""The index of a script's shared parts, which follows the node's own part.

It depends only on the set of chapters, so it has no line numbers, checksums or versions.
"""

import textwrap
from collections.abc import Sequence
from functools import cache

from pvegen.shell.chapters import Chapter

_HEADING = f"""\
# {"-" * 75}
# The shared parts, in order. Each has a marker line with its name; that of a chapter begins with the word CHAPTER.
# "changes" marks the parts with state-changing functions, which pvegen runtime --state-changing prints. The others
# only read, but they choose the commands that those functions run.
# INDEX
"""
_READERS = ("shared-*", False, "One helper each, such as the reader of a file")
_RUNTIME_SECTIONS = (
    ("HANDS", True, "The runtime, first section: writing files, running commands, and reverting changes"),
    ("INSPECT", False, "The runtime, second section: options, requirements, comparisons, plans and output"),
)
_WIDTH = 120


def format_index(chapters: Sequence[Chapter]) -> str:
    """Returns the comment that lists these chapters and the sections of the runtime."""
    rows = [(one.name, bool(one.state_changing_pieces), one.purpose) for one in chapters if not one.is_reader]
    if any(chapter.is_reader for chapter in chapters):
        rows.append(_READERS)
    return _HEADING + "".join(_format_row(*row) for row in [*rows, *_RUNTIME_SECTIONS]) + "\n"


@cache
def _format_row(name: str, changes_state: bool, purpose: str) -> str:
    start = f"#   {name:<20} {'changes' if changes_state else '':<8} "
    return textwrap.fill(purpose, _WIDTH, initial_indent=start, subsequent_indent="#".ljust(len(start))) + "\n"
