"""Escapes text for Markdown, so that user input is displayed literally, also on GitHub."""

import re

from pvegen.messages.catalogue import escape_unprintable

# Characters with a special meaning in Markdown or inline HTML.
_SPECIAL = re.compile(r"[\\`*_\[\]<>#|~]|&(?=[#\w])|^[-+=]")
# The start of a numbered list.
_NUMBER = re.compile(r"^(\d+)([.)])(?=\s|$)")
# GitHub turns URLs into links before it processes escapes, and would then show the backslashes.
_ADDRESS = re.compile(r":(?=//)|(?<=www)\.", re.IGNORECASE)


def escape_markdown(value: object) -> str:
    """Escapes a value so that it is displayed literally at any position in a Markdown line."""
    text = _SPECIAL.sub(lambda found: "\\" + found[0], escape_unprintable(str(value)))
    return _ADDRESS.sub(lambda found: "\\" + found[0], _NUMBER.sub(r"\1\\\2", text))


def escape_outside_code(message: str) -> str:
    """Escapes one of pvegen's messages for Markdown, except for the commands between backticks."""
    return "`".join(part if number % 2 else escape_markdown(part) for number, part in enumerate(message.split("`")))


def format_code_span(value: object) -> str:
    """Formats a value as inline code, or as escaped text if inline code would break, for example in a table."""
    text = escape_unprintable(str(value))
    return escape_markdown(text) if re.search(r"[`|]|^\s|\s$|^$", text) else f"`{text}`"


def format_literal(value: object) -> str:
    """Formats any value as inline code, outside a table.

    In a comment, escaping is not enough: forges turn "@all" into a mention, "#1" into a link and "$x$" into a formula.
    """
    text = escape_unprintable(str(value))
    fence = "`" * (_count_consecutive_backticks([text]) + 1)
    padding = " " if re.search(r"^[` ]|[` ]$|^$", text) else ""
    return f"{fence}{padding}{text}{padding}{fence}"


def _count_consecutive_backticks(lines: list[str]) -> int:
    return max((len(found) for line in lines for found in re.findall("`+", line)), default=0)


def format_code_block(lines: list[str], kind: str) -> str:
    """Formats lines as a fenced code block. The fence is longer than any run of backticks in them."""
    shown = [escape_unprintable(str(line)) for line in lines]
    fence = "`" * max(3, _count_consecutive_backticks(shown) + 1)
    return "\n".join([fence + kind, *shown, fence])
