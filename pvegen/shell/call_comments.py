"""Annotates generated scripts: the first call of each shell library function gets a comment that explains it.

The comment is the first sentence of the comment above the function's definition. A call that the step itself
comments on gets none: steps name the paths and commands that a function's arguments do not show.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Callable, Mapping

from pvegen.shell import quote

_WIDTH = 120
# The typical width of a call's arguments.
_ARGUMENTS = 28
# A parameter in a synopsis.
_PARAMETER = re.compile(r"\b[A-Z][A-Z-]+\b")
# A function call at the start of a line in a step.
_CALL = re.compile(r"( {4,})([a-z_][a-z0-9_]*)(?= |$|\ue003)")
# A source mark (see `source_marks`).
_MARK = re.compile("\ue003.*?\ue004")
_HEREDOC = re.compile(r"<<'?(\w+)'?")
# Balanced quotes, escapes and comments. A quote that remains after removing them starts a multi-line string.
_PAIRED = re.compile(r"""\\.|'[^']*'|"(?:[^"\\]|\\.)*"|(?<!\S)#.*""")


def parse_function_comment(name: str, function: str) -> tuple[str, str]:
    """Returns the synopsis and the first sentence from the comment "NAME ARGUMENTS: text" above a shell function."""
    above = f"\n{function}".partition(f"\n{name}() {{")[0].split("\n")
    comment = " ".join(line.lstrip("# ") for line in above).strip()
    call, _, summary = comment.partition(": ") if comment.startswith(name) else (name, "", comment)
    return call, summary.partition(". ")[0].rstrip(".")


def summarize_functions(functions: Mapping[str, str]) -> dict[str, str]:
    """Maps each function's name to "SYNOPSIS: first sentence", or to "" if it has no comment."""
    summaries = {}
    for name, code in functions.items():
        synopsis, sentence = parse_function_comment(name, code)
        summaries[name] = f"{synopsis}: {sentence}" if sentence else ""
    return summaries


def add_comments_to_first_function_calls(step: str, find_summary: Callable[[str], str], known: set[str]) -> str:
    """Adds an explanatory comment to the first call of each library function in a step's shell code.

    - `find_summary`: returns the comment for a function name, or "".
    - `known`: the functions that already have a comment. This set is updated.
    """
    lines: list[str] = []
    heredoc_end, is_continuation, open_quote = "", False, ""
    for line in step.split("\n"):
        bare = _MARK.sub("", line)
        is_continuation = bool(heredoc_end or open_quote) or is_continuation
        open_quote = "" if heredoc_end else _find_unclosed_quote(open_quote + bare)
        found = _CALL.match(line)
        if found and not is_continuation and found[2] not in known and find_summary(found[2]):
            known.add(found[2])
            if not _has_own_comment(bare, lines[-1] if lines else ""):
                call, _, summary = find_summary(found[2]).partition(": ")
                if not open_quote and _can_be_appended(found[0], quote.remove_internal_markers(bare), call, summary):
                    line += f" # {summary}"
                else:
                    lines += _wrap_comment(find_summary(found[2]), found[1])
        lines.append(line)
        is_continuation = bare.endswith("\\")
        if heredoc_end:
            heredoc_end = "" if quote.remove_internal_markers(bare) == heredoc_end else heredoc_end
        elif begun := _HEREDOC.search(bare):
            heredoc_end = begun[1]
    return "\n".join(lines)


def _find_unclosed_quote(line: str) -> str:
    """Returns the quote character that a line opens without closing it, or ""."""
    left = re.search("[\"']", _PAIRED.sub("", line))
    return left[0] if left else ""


def _has_own_comment(line: str, previous_line: str) -> bool:
    """Returns whether a line of a step ends in a comment, or follows one."""
    is_below_comment = quote.remove_internal_markers(previous_line).lstrip().startswith("#")
    return is_below_comment or any(token.startswith("#") for token in _PAIRED.findall(line))


def _can_be_appended(word: str, line: str, call: str, summary: str) -> bool:
    """Returns whether a summary fits at the end of a line, and is clear without the synopsis `call`.

    The choice assumes typical arguments, so that nodes with longer names or addresses get the same layout.
    """
    has_room = line == word or len(word + summary) < _WIDTH - _ARGUMENTS
    fits = len(line + summary) + 3 <= _WIDTH and not re.search(r"#|\\$", line)
    return has_room and fits and set(_PARAMETER.findall(call)).isdisjoint(_PARAMETER.findall(summary))


def _wrap_comment(text: str, indent: str) -> list[str]:
    """Returns the text as indented comment lines."""
    start = f"{indent}# "
    return textwrap.wrap(text, _WIDTH, initial_indent=start, subsequent_indent=start, break_on_hyphens=False)
