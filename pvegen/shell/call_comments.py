"""Annotates generated scripts: the first call of each shell library function gets a comment that explains it.

The comment is the first sentence of the comment above the function's definition.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from pvegen.shell import quote

_WIDTH = 116
# The typical width of a call's arguments.
_ARGUMENTS = 32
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


def add_comments_to_first_function_calls(step: str, uses: Mapping[str, str], known: set[str]) -> str:
    """Adds an explanatory comment to the first call of each library function in a step's shell code.

    - `uses`: maps each function name to its comment.
    - `known`: the functions that already have a comment. This set is updated.
    """
    lines: list[str] = []
    heredoc_end, is_continuation, open_quote = "", False, ""
    for line in step.split("\n"):
        bare = _MARK.sub("", line)
        is_continuation = bool(heredoc_end or open_quote) or is_continuation
        open_quote = "" if heredoc_end else _find_unclosed_quote(open_quote + bare)
        found = _CALL.match(line)
        if found and not is_continuation and found[2] in uses and found[2] not in known:
            known.add(found[2])
            if not open_quote and (
                trailing := _format_trailing_comment(
                    found[0], quote.remove_internal_markers(bare), uses[found[2]].partition(": ")[2]
                )
            ):
                line += trailing
            else:
                lines.append(f"{found[1]}# {_truncate_at_clause(uses[found[2]], _WIDTH - len(found[1]))}")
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


def _format_trailing_comment(word: str, line: str, summary: str) -> str:
    """Formats a comment to append to a line of shell code. Returns "" if it must go above the line instead.

    The choice assumes typical arguments, so that nodes with longer names or addresses get the same layout.
    """
    has_room = line == word or len(word + summary) < _WIDTH - _ARGUMENTS
    fits = len(line + summary) + 3 <= _WIDTH and not re.search(r"#|\\$", line)
    return f" # {summary}" if has_room and fits else ""


def _truncate_at_clause(text: str, width: int) -> str:
    """Shortens text to `width` characters, at the end of a clause if possible."""
    if len(text) <= width:
        return text
    ends = [at for at in (text.rfind(mark, 0, width) for mark in (": ", "; ", ", ")) if at > 0]
    return text[: max(ends, default=width)]
