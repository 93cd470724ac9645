"""Maps the lines of a rendered script back to the template lines that produced them.

A Jinja extension tags each line of a template with its file name and line number. These tags, called source marks, are
removed after rendering.
"""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from jinja2.ext import Extension
from jinja2.lexer import Token, TokenStream

# Private-use characters delimit a mark, as in `quote`.
_MARK = re.compile("\ue003(?P<file>.*?):(?P<line>[0-9]+)\ue004")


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
                yield Token(token.lineno, "data", _mark_lines(token.value, stream.name, token.lineno))
            else:
                yield token


def _mark_lines(text: str, snippet: str | None, first_number: int) -> str:
    *complete_lines, rest = text.split("\n")
    marked = [line + _format_source_mark(snippet, number) for number, line in enumerate(complete_lines, first_number)]
    # An indentation is marked too, because the rest of that line may consist of values.
    if rest.strip() or (rest and complete_lines):
        rest += _format_source_mark(snippet, first_number + len(complete_lines))
    return "\n".join([*marked, rest])


def _format_source_mark(snippet: str | None, number: int) -> str:
    return f"\ue003{snippet}:{number}\ue004"


def parse_lines_with_source_positions(marked: str) -> list[SourceLine]:
    """Splits rendered text into lines, and returns each with the template position that it is tagged with.

    A line without a tag is part of a multi-line value, and is attributed to the template line that inserted the value.
    """
    source_lines: list[SourceLine] = []
    waiting: list[str] = []
    for line in marked.split("\n"):
        mark = _MARK.search(line)
        waiting.append(_MARK.sub("", line))
        if mark:
            source_lines += [SourceLine(text, mark["file"], int(mark["line"])) for text in waiting]
            waiting = []
    return source_lines


def match_lines_to_template_positions(texts: Iterable[str], printed: list[SourceLine]) -> list[SourceLine]:
    """Finds the template position of each line in `texts`, by matching it in order against the lines in `printed`.

    Stops at the first line that has no match.
    """
    matches: list[SourceLine] = []
    rest = iter(printed)
    for text in texts:
        line = next((line for line in rest if line.text == text), None)
        if line is None:
            break
        matches.append(line)
    return matches
