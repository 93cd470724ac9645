"""Annotates generated scripts: the first call of each shell library function gets a comment that explains it.

The comment is the first sentence of the comment above the function's definition. A call that the step itself
comments on gets none: steps name the paths and commands that a function's arguments do not show.

A definition's comment has the form "want_file PATH: writes the file. More text." The part before the colon is the
synopsis. A call gets "# writes the file" at its end if that fits, and otherwise the synopsis and the sentence above it.
"""

import re
import textwrap
from collections.abc import Callable, Mapping
from functools import cache, lru_cache
from typing import NamedTuple

from pvegen.shell import quote

_WIDTH = 120
# The typical width of a call's arguments.
_ARGUMENTS_WIDTH = 28
# A parameter in a synopsis.
_PARAMETER = re.compile(r"\b[A-Z][A-Z-]+\b")
# A function call at the start of a line in a step.
_CALL = re.compile(r"(?P<indent> {4,})(?P<function>[a-z_][a-z0-9_]*)(?= |$|\ue003)")
# A tag with a template's name and line number, between two private-use characters (see source_marks.py).
_MARK = re.compile("\ue003.*?\ue004")
_HEREDOC = re.compile(r"<<'?(?P<delimiter>\w+)'?")
_ESCAPE = r"\\."
_SINGLE_QUOTED = "'[^']*'"
_DOUBLE_QUOTED = rf'"(?:[^"\\]|{_ESCAPE})*"'
_SHELL_COMMENT = r"(?<!\S)#.*"
# A quote that remains after removing these starts a multi-line string.
_PAIRED = re.compile(f"{_ESCAPE}|{_SINGLE_QUOTED}|{_DOUBLE_QUOTED}|{_SHELL_COMMENT}")


class _Line(NamedTuple):
    """A line of a step. A continuation is inside a here-document or quotes, or follows a backslash."""

    text: str
    without_marks: str
    is_continuation: bool
    ends_in_quotes: bool


def parse_function_comment(name: str, function: str) -> tuple[str, str]:
    """Returns the synopsis and the first sentence from the comment "NAME ARGUMENTS: text" above a shell function."""
    above = f"\n{function}".partition(f"\n{name}() {{")[0].split("\n")
    comment = " ".join(line.lstrip("# ") for line in above).strip()
    synopsis, text = name, comment
    if comment.startswith(name):
        synopsis, _, text = comment.partition(": ")
    return synopsis, text.partition(". ")[0].rstrip(".")


def summarize_functions(functions: Mapping[str, str]) -> dict[str, str]:
    """Maps each function's name to "SYNOPSIS: first sentence", or to "" if it has no comment."""
    summaries = {}
    for name, code in functions.items():
        synopsis, sentence = parse_function_comment(name, code)
        summaries[name] = f"{synopsis}: {sentence}" if sentence else ""
    return summaries


def add_comments_to_first_function_calls(step: str, find_summary: Callable[[str], str], explained: set[str]) -> str:
    """Adds an explanatory comment to the first call of each library function in a step's shell code.

    - `find_summary`: returns the comment for a function name, or "".
    - `explained`: the functions whose first call has been seen. This set is updated.
    """
    output: list[str] = []
    for line in _scan_lines(step):
        call = _CALL.match(line.text)
        if not call or line.is_continuation or call["function"] in explained:
            output.append(line.text)
            continue

        explained.add(call["function"])
        summary = find_summary(call["function"])
        previous_line = output[-1] if output else ""
        if not summary or _has_own_comment(line.without_marks, previous_line):
            output.append(line.text)
            continue

        synopsis, _, sentence = summary.partition(": ")
        if _can_be_appended(call[0], line, synopsis, sentence):
            output.append(f"{line.text} # {sentence}")
        else:
            output += [_wrap_comment(summary, call["indent"]), line.text]
    return "\n".join(output)


# Most steps have the same text on all nodes.
@lru_cache(maxsize=128)
def _scan_lines(step: str) -> tuple[_Line, ...]:
    lines = []
    heredoc_end = open_quote = ""
    is_continuation = False
    for text in step.split("\n"):
        without_marks = _MARK.sub("", text)
        open_quote = "" if heredoc_end else _find_unclosed_quote(open_quote + without_marks)
        lines.append(_Line(text, without_marks, is_continuation, ends_in_quotes=bool(open_quote)))

        if heredoc_end:
            if quote.remove_internal_markers(without_marks) == heredoc_end:
                heredoc_end = ""
        elif heredoc := _HEREDOC.search(without_marks):
            heredoc_end = heredoc["delimiter"]
        is_continuation = bool(heredoc_end or open_quote) or without_marks.endswith("\\")
    return tuple(lines)


def _find_unclosed_quote(line: str) -> str:
    """Returns the quote character that a line opens without closing it, or ""."""
    unpaired = re.search("[\"']", _PAIRED.sub("", line))
    return unpaired[0] if unpaired else ""


def _has_own_comment(line: str, previous_line: str) -> bool:
    """Returns whether a line of a step ends in a comment, or follows one."""
    is_below_comment = quote.remove_internal_markers(previous_line).lstrip().startswith("#")
    return is_below_comment or any(token.startswith("#") for token in _PAIRED.findall(line))


def _can_be_appended(indented_name: str, line: _Line, synopsis: str, sentence: str) -> bool:
    """Returns whether a sentence fits at the end of a call, and is clear without the function's synopsis.

    The choice assumes typical arguments, so that nodes with longer names or addresses get the same layout.
    """
    code = quote.remove_internal_markers(line.without_marks)
    if line.ends_in_quotes or "#" in code or code.endswith("\\"):
        return False
    if len(f"{code} # {sentence}") > _WIDTH:
        return False
    has_arguments = code != indented_name
    if has_arguments and len(indented_name + sentence) + _ARGUMENTS_WIDTH >= _WIDTH:
        return False
    return set(_PARAMETER.findall(synopsis)).isdisjoint(_PARAMETER.findall(sentence))


@cache
def _wrap_comment(text: str, indent: str) -> str:
    """Returns the text as indented comment lines."""
    start = f"{indent}# "
    return textwrap.fill(text, _WIDTH, initial_indent=start, subsequent_indent=start, break_on_hyphens=False)
