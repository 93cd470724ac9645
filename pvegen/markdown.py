"""Data in Markdown: whatever somebody wrote is shown as that text, by GitHub's renderer, too."""

from __future__ import annotations

import re

from pvegen.catalogue import escape_unprintable

# What Markdown, or the HTML that may stand in it, could take for its own.
_SPECIAL = re.compile(r"[\\`*_\[\]<>#|~]|&(?=[#\w])|^[-+=]")
# What would begin a numbered list.
_NUMBER = re.compile(r"^(\d+)([.)])(?=\s|$)")
# GitHub makes an address into a link before it takes escapes off, and would show them.
_ADDRESS = re.compile(r":(?=//)|(?<=www)\.", re.IGNORECASE)


def escape_markdown(value: object) -> str:
    """Data as it may stand in a line, wherever in it."""
    text = _SPECIAL.sub(lambda found: "\\" + found[0], escape_unprintable(str(value)))
    return _ADDRESS.sub(lambda found: "\\" + found[0], _NUMBER.sub(r"\1\\\2", text))


def escape_outside_code(message: str) -> str:
    """A message of ours, in which commands stand between backquotes."""
    return "`".join(part if number % 2 else escape_markdown(part) for number, part in enumerate(message.split("`")))


def format_code_span(value: object) -> str:
    """Data as code in a line; what cannot be that in every place, as text."""
    text = escape_unprintable(str(value))
    return escape_markdown(text) if re.search(r"[`|]|^\s|\s$|^$", text) else f"`{text}`"


def format_code_block(lines: list[str], kind: str) -> str:
    """Lines as a block of code; the fence is longer than any in them."""
    shown = [escape_unprintable(str(line)) for line in lines]
    longest = max((len(found) for line in shown for found in re.findall("`+", line)), default=0)
    fence = "`" * max(3, longest + 1)
    return "\n".join([fence + kind, *shown, fence])
