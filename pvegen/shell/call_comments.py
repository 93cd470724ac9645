"""What the words of steps are for: the comment above each function says it, and scripts do where they first use one."""

from __future__ import annotations

import re
from collections.abc import Mapping

from pvegen.shell import quote

_WIDTH = 116
# What arguments usually take of that.
_ARGUMENTS = 32
# A call that begins a line of a step.
_CALL = re.compile(r"( {4,})([a-z_][a-z0-9_]*)(?= |$|\ue003)")
# Of `marks`: where a piece of text is from.
_MARK = re.compile("\ue003.*?\ue004")
_HEREDOC = re.compile(r"<<'?(\w+)'?")
# What has quotes in pairs, or in which they mean nothing; one that is left opens a text of several lines.
_PAIRED = re.compile(r"""\\.|'[^']*'|"(?:[^"\\]|\\.)*"|(?<!\S)#.*""")


def parse_function_comment(name: str, function: str) -> tuple[str, str]:
    """A function's call with its arguments, and what that is for; function: its text, with the comment above it."""
    above = f"\n{function}".partition(f"\n{name}() {{")[0].split("\n")
    comment = " ".join(line.lstrip("# ") for line in above).strip()
    call, _, told = comment.partition(": ") if comment.startswith(name) else (name, "", comment)
    return call, told.partition(". ")[0].rstrip(".")


def annotate_first_calls(step: str, uses: Mapping[str, str], known: set[str]) -> str:
    """A step with a comment at the first use of each word that is not known yet; uses: what to say of each."""
    lines: list[str] = []
    end, goes_on, opened = "", False, ""
    for line in step.split("\n"):
        bare = _MARK.sub("", line)
        goes_on = bool(end or opened) or goes_on
        opened = "" if end else _find_unclosed_quote(opened + bare)
        found = _CALL.match(line)
        if found and not goes_on and found[2] in uses and found[2] not in known:
            known.add(found[2])
            if not opened and (
                beside := _format_trailing_comment(
                    found[0], quote.strip_data_marks(bare), uses[found[2]].partition(": ")[2]
                )
            ):
                line += beside
            else:
                lines.append(f"{found[1]}# {_truncate_at_clause(uses[found[2]], _WIDTH - len(found[1]))}")
        lines.append(line)
        goes_on = bare.endswith("\\")
        if end:
            end = "" if quote.strip_data_marks(bare) == end else end
        elif begun := _HEREDOC.search(bare):
            end = begun[1]
    return "\n".join(lines)


def _find_unclosed_quote(line: str) -> str:
    """The quote that a line opens and does not close; "" for none."""
    left = re.search("[\"']", _PAIRED.sub("", line))
    return left[0] if left else ""


def _format_trailing_comment(word: str, line: str, told: str) -> str:
    """What is said behind a line that begins with the word; "" where it stands above. Nodes with longer names or
    addresses have it in the same place."""
    has_room = line == word or len(word + told) < _WIDTH - _ARGUMENTS
    fits = len(line + told) + 3 <= _WIDTH and not re.search(r"#|\\$", line)
    return f" # {told}" if has_room and fits else ""


def _truncate_at_clause(text: str, width: int) -> str:
    """As much of what is said as fits into a line, to the end of a thought."""
    if len(text) <= width:
        return text
    ends = [at for at in (text.rfind(mark, 0, width) for mark in (": ", "; ", ", ")) if at > 0]
    return text[: max(ends, default=width)]
