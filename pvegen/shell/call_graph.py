"""Finds the shell functions of the shared code, and which of them a script can reach.

The shared code is the shell library in every node script. The search is textual: it removes the text that cannot be a
call, and then counts each remaining word that is a function's name. So `retry ping_node` counts as a call of both.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

# Only a script's last line calls it. In a function, this word is data, such as the name of a routing table.
_ENTRY_POINT = "main"
_FUNCTION = re.compile(r"^([a-z_][a-z0-9_]*)\(\) \{$", re.MULTILINE)
_NAME = re.compile(r"[a-z_][a-z0-9_]*")
# A pattern of a "case" statement, such as `start | stop)`. Two words without "|" between them are no pattern, but the
# last line of a command substitution.
_CASE_PATTERN = r"[\w*-]+(?: *\| *[\w*-]+)* *\)"
# Text that cannot name a function: comments, "case" patterns, and parameter expansions without a command.
_NO_NAME = re.compile(rf"^\s*(?:#.*|{_CASE_PATTERN})|\$\{{[^{{}}(]*\}}", re.MULTILINE)
# Words in a function that are no calls: its name, "case" patterns, variable names, and values that are compared.
# In this order, the alternatives match `name()`, `start)`, `$name`, `name=`, and the end of `[ "$1" = name ]`.
_NO_CALL = re.compile(rf"^\w+\(\)|^\s*{_CASE_PATTERN}|\$\w+|\b\w+=|= [\w-]+ \]", re.MULTILINE)

# The next token that matters in code, in double quotes and in a parameter expansion. Apostrophes and "#" are special
# only in some of them. A "trap" command is quoted, but is code.
_OPENINGS = r'\\.|\$\(|\$\{|"'
# Besides the openings: a parenthesis, `trap '...'`, a single-quoted text, a comment, or a whole here-document.
_IN_CODE = re.compile(
    rf"{_OPENINGS}|[()]|(?P<trap>trap '[^']*')|'[^']*'|(?<!\S)#[^\n]*|"
    r"(?P<document><<-?'?(?P<end>[A-Z]+).*?\n(?P=end)\n)",
    re.DOTALL,
)
_TOKENS = {
    "(": _IN_CODE,
    "$(": _IN_CODE,
    '"': re.compile(_OPENINGS, re.DOTALL),
    "${": re.compile(rf"{_OPENINGS}|\}}", re.DOTALL),
}
_CLOSINGS = {"(": ")", "$(": ")", '"': '"', "${": "}"}


def build_call_graph(texts: dict[str, str]) -> dict[str, frozenset[str]]:
    """Maps each shell function's name to the functions that it may call. `texts` maps the names to their code."""
    graph = {}
    for name, text in texts.items():
        graph[name] = frozenset((texts.keys() & find_called_names(text)) - {name})
    return graph


def find_called_names(function: str) -> set[str]:
    """Returns the words in the code of a shell function that may be calls."""
    code = _NO_CALL.sub(" ", "".join(_strip_literals(function)))
    return _find_names(code) - {_ENTRY_POINT}


def _strip_literals(code: str) -> Iterator[str]:
    """Yields the parts of shell code that are outside comments, single quotes and parameter expansions.

    A command substitution within an expansion is yielded too, and so is a here-document.
    """
    # The stack of unclosed brackets and quotes. Top-level code is scanned like that of a subshell.
    openings = ["("]
    position = 0
    while token := _TOKENS[openings[-1]].search(code, position):
        innermost, text = openings[-1], token[0]
        if innermost != "${":
            yield code[position : token.start()]

        if text == _CLOSINGS[innermost]:
            # The parenthesis of a "case" pattern closes nothing.
            if len(openings) > 1:
                openings.pop()
        elif text in _CLOSINGS:
            openings.append(text)

        # An apostrophe replaces a skipped token, so that the words around it stay apart.
        is_kept = token.lastgroup in ("trap", "document") or text in ("(", ")")
        yield text if is_kept else "'"
        position = token.end()
    yield code[position:]


def find_reachable_functions(code: str, calls: dict[str, frozenset[str]]) -> set[str]:
    """Returns the shell functions that a piece of shell code may call, directly or indirectly."""
    reachable: set[str] = set()
    waiting = find_possible_calls(code) & calls.keys()
    while waiting:
        name = waiting.pop()
        reachable.add(name)
        waiting |= calls[name] - reachable
    return reachable


def find_possible_calls(node_code: str) -> set[str]:
    """Returns the words in a node's own part that may name a function."""
    return _find_names(_NO_NAME.sub("", node_code))


def find_mentioned_names(text: str) -> set[str]:
    """Returns all words of shell code outside comment lines. It misses no call, however that is quoted."""
    return _find_names(" ".join(line for line in text.split("\n") if not line.lstrip().startswith("#")))


def _find_names(code: str) -> set[str]:
    # Most words repeat, and splitting is much faster than the search.
    return set(_NAME.findall(" ".join(set(code.split()))))


def list_function_names(text: str) -> list[str]:
    """Returns the names of the functions that a shell file or its template defines."""
    return _FUNCTION.findall(text)


def map_functions(text: str) -> dict[str, str]:
    """Maps the name of each function in a shell file to its comment and code."""
    return {name: code for name, code in split_functions(text) if name}


def split_functions(text: str) -> list[tuple[str, str]]:
    """Splits a shell file into (function name, text) pairs. Text outside functions has the name "".

    A comment directly above a function belongs to it. A quoted multi-line program is kept in one piece.
    """
    parts: list[tuple[str, str]] = []
    lines: list[str] = []
    name, is_quoted = "", False
    for line in text.splitlines(keepends=True):
        lines.append(line)
        if name:
            ends_part = line.startswith("}")
        elif definition := _FUNCTION.match(line):
            name = definition[1]
            is_quoted = ends_part = False
        else:
            if line.endswith("='\n"):
                is_quoted = True
            elif line == "'\n":
                is_quoted = False
            ends_part = line == "\n" and not is_quoted

        if ends_part:
            parts.append((name, "".join(lines)))
            lines, name = [], ""
    parts.append((name, "".join(lines)))
    return [(name, text) for name, text in parts if text.strip()]
