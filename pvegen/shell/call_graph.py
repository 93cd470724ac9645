"""The functions of the runtime, and which of them a script can come to by the names that its own part calls."""

from __future__ import annotations

import re

_FUNCTION = re.compile(r"^([a-z_][a-z0-9_]*)\(\) \{$")
_NAME = re.compile(r"[a-z_][a-z0-9_]*")
# What names no function: comments, the patterns of "case", and variables with what stands in for them.
_NO_NAME = re.compile(r"^\s*(?:#.*|[\w |*-]+\))|\$\{[^{}]*\}", re.MULTILINE)
# The same within a function, where quotes are in pairs: texts, too, but those of "trap", and what variables are called,
# set to or compared with.
_NO_CALL = re.compile(
    r"^\s*#.*|(?<=\s)#\s.*|(?P<kept>trap '[^']*')|'[^']*'|"
    r"^\s*[\w |*-]+\)|\$\{[^{}]*\}|\$\w+|\b\w+=(?!\$\()|= [\w-]+ \]|^\w+\(\)",
    re.MULTILINE,
)


def build_call_graph(texts: dict[str, str]) -> dict[str, frozenset[str]]:
    """Which others each function may call; texts: by their names."""
    return {
        name: frozenset((_find_identifiers(text, _NO_CALL) & texts.keys()) - {name}) for name, text in texts.items()
    }


def find_reachable_functions(own: str, calls: dict[str, frozenset[str]]) -> set[str]:
    """The functions that a script can come to; own: its own part, or some of it."""
    waiting, found = _find_identifiers(own) & calls.keys(), set[str]()
    while waiting:
        name = waiting.pop()
        found.add(name)
        waiting |= calls[name] - found
    return found


def _find_identifiers(text: str, but: re.Pattern[str] = _NO_NAME) -> set[str]:
    """All words of a text that could be names of functions."""
    return set(_NAME.findall(but.sub(lambda found: found.groupdict().get("kept") or "", text)))


def split_functions(text: str) -> list[tuple[str, str]]:
    """A file of ours as (function name, text) pairs; text that is in no function has
    the name "". A comment right above a function belongs to it, and a program in quotes is one piece."""
    parts: list[tuple[str, str]] = []
    lines: list[str] = []
    name, is_quoted = "", False
    for line in text.splitlines(keepends=True):
        started = _FUNCTION.match(line.rstrip("\n"))
        if started and not name:
            name = started.group(1)
        lines.append(line)
        is_quoted = not name and (line.endswith("='\n") or (is_quoted and line != "'\n"))
        if (name and line.startswith("}")) or (not name and not is_quoted and line == "\n"):
            parts.append((name, "".join(lines)))
            lines, name = [], ""
    parts.append((name, "".join(lines)))
    return [(name, text) for name, text in parts if text.strip()]
