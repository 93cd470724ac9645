"""Finds the shell functions of the shared code, and which of them a script can reach."""

from __future__ import annotations

import re

_FUNCTION = re.compile(r"^([a-z_][a-z0-9_]*)\(\) \{$")
_NAME = re.compile(r"[a-z_][a-z0-9_]*")
# Text that cannot name a function: comments, "case" patterns and parameter expansions.
_NO_NAME = re.compile(r"^\s*(?:#.*|[\w |*-]+\))|\$\{[^{}]*\}", re.MULTILINE)
# The same within a function body, where quotes are balanced. It also matches quoted strings (except "trap" commands),
# variable names, and values that are assigned or compared.
_NO_CALL = re.compile(
    r"^\s*#.*|(?<=\s)#\s.*|(?P<kept>trap '[^']*')|'[^']*'|"
    r"^\s*[\w |*-]+\)|\$\{[^{}]*\}|\$\w+|\b\w+=(?!\$\()|= [\w-]+ \]|^\w+\(\)",
    re.MULTILINE,
)


def build_call_graph(texts: dict[str, str]) -> dict[str, frozenset[str]]:
    """Maps each shell function's name to the functions that it may call. `texts` maps the names to their code."""
    return {
        name: frozenset((_find_identifiers(text, _NO_CALL) & texts.keys()) - {name}) for name, text in texts.items()
    }


def find_reachable_functions(own: str, calls: dict[str, frozenset[str]]) -> set[str]:
    """Returns the shell functions that a piece of shell code may call, directly or indirectly."""
    waiting, found = _find_identifiers(own) & calls.keys(), set[str]()
    while waiting:
        name = waiting.pop()
        found.add(name)
        waiting |= calls[name] - found
    return found


def find_mentioned_names(text: str) -> set[str]:
    """Returns all words of shell code outside comment lines. It misses no call, however that is quoted."""
    return _find_names(" ".join(line for line in text.split("\n") if not line.lstrip().startswith("#")))


def _find_identifiers(text: str, ignored: re.Pattern[str] = _NO_NAME) -> set[str]:
    """Returns the words in shell code that could be function names, ignoring the matches of a pattern."""
    return _find_names(ignored.sub(r"\g<kept>" if ignored.groupindex else "", text))


def _find_names(code: str) -> set[str]:
    # Most words repeat, and splitting is much faster than the search.
    return set(_NAME.findall(" ".join(set(code.split()))))


def split_functions(text: str) -> list[tuple[str, str]]:
    """Splits a shell file into (function name, text) pairs. Text outside functions has the name "".

    A comment directly above a function belongs to it. A quoted multi-line program is kept in one piece.
    """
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
