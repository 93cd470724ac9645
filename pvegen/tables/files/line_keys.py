"""Compares a key of `lines` with its own new line, by the rule that line_matches.awk applies on a node."""

from __future__ import annotations

import re

_COMMENT_SIGN = re.compile(r"[ \t]*(?:(?:[#;]+|//)[ \t]*(?=.))?")
# The first name in a regular expression such as "^#?\s*net\.ipv4\s*=".
_NAME_IN_PATTERN = re.compile(r"(?:\\s|\[\[:\w+:\]\]|[^\w/])*((?:[\w/-]|\\\.|\.(?![*+]))*)")


def matches_key(line: str, key: str) -> bool:
    """Return whether the key would select the line, or the setting that the line comments out."""
    text, start = _uncomment(line), _uncomment(key)
    starts = (start, f"{start}=") if start[-1:] in " \t" else (start,)
    return text.startswith(start) or _squeeze(text).startswith(tuple(map(_squeeze, starts)))


def correct_entry(key: str, line: str) -> tuple[str, str]:
    """Return the key and the line that were probably meant by a line that does not match its key."""
    if key.startswith("^") and (found := _NAME_IN_PATTERN.match(key)) and found[1]:
        key = found[1].replace("\\", "")
        if matches_key(line, key):
            return key, line
    start = _uncomment(key)
    beginnings = [start[: found.end()] for found in re.finditer(r"[ \t=:]", start)]
    if shared := [words for words in beginnings if _uncomment(line).startswith(words)]:  # the key has the old value
        return key.removesuffix(start) + shared[-1].rstrip(), line
    return key, start + _choose_separator(start) + line


def _choose_separator(start: str) -> str:
    """Return the text between a key and a bare value."""
    if start.endswith((" =", ":")):
        return " "
    return "" if start.endswith(("=", " ", "\t")) else " = "


def _uncomment(text: str) -> str:
    return _COMMENT_SIGN.sub("", text, count=1)


def _squeeze(text: str) -> str:
    return re.sub(" ?([=:]) ?", r"\1", re.sub(r"[ \t]+", " ", text))
