"""Maps the lines of a rendered script back to the template lines that produced them.

A Jinja extension tags each line of a template with its file name and line number. These tags, called source marks, are
removed after rendering.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from jinja2.ext import Extension
from jinja2.lexer import Token, TokenStream

# Private-use characters delimit a mark, as in `quote`.
_MARK = re.compile("\ue003(.*?):([0-9]+)\ue004")


class SourceLine(NamedTuple):
    """A rendered line, with the name and the line number (from 1) of the snippet that produced it."""

    text: str
    snippet: str
    number: int


class SourceMarks(Extension):
    """A Jinja extension that tags each output line with the template file and line number that produced it."""

    def filter_stream(self, stream: TokenStream) -> Iterator[Token]:
        """Appends a tag with the file name and line number to each line of literal text in a Jinja template."""
        for token in stream:
            if token.type == "data":
                *whole, rest = token.value.split("\n")
                marked = [
                    f"{text}{_format_source_mark(stream.name, token.lineno + i)}\n" for i, text in enumerate(whole)
                ]
                marked.append(
                    rest + _format_source_mark(stream.name, token.lineno + len(whole)) if rest.strip() else rest
                )
                yield Token(token.lineno, "data", "".join(marked))
            else:
                yield token


def _format_source_mark(snippet: str | None, number: int) -> str:
    return f"\ue003{snippet}:{number}\ue004"


def parse_lines_with_source_positions(marked: str) -> list[SourceLine]:
    """Splits rendered text into lines, and returns each with the template position that it is tagged with.

    A line without a tag is part of a multi-line value, and is attributed to the template line that inserted the value.
    """
    found: list[SourceLine] = []
    waiting: list[str] = []
    for line in marked.split("\n"):
        first = _MARK.search(line)
        waiting.append(_MARK.sub("", line))
        if first:
            found += [SourceLine(text, first[1], int(first[2])) for text in waiting]
            waiting = []
    return found


def match_lines_to_template_positions(texts: Iterable[str], printed: list[SourceLine]) -> list[SourceLine]:
    """Finds the template position of each line in `texts`, by matching it in order against the lines in `printed`.

    Stops at the first line that has no match.
    """
    found: list[SourceLine] = []
    rest = iter(printed)
    for text in texts:
        line = next((line for line in rest if line.text == text), None)
        if line is None:
            break
        found.append(line)
    return found
