"""Finds the shell functions of the shared code, and which of them a script can reach.

The shared code is the shell library in every node script. The search is textual: it removes the text that cannot be a
call, and then counts each remaining word that is a function's name. So `retry ping_node` counts as a call of both.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

# Only a script's last line calls it. In a function, this word is data, such as the name of a routing table.
_ENTRY_POINT = "main"
_FUNCTION = re.compile(r"^(?P<name>[a-z_][a-z0-9_]*)\(\) \{$", re.MULTILINE)
_NAME = re.compile(r"[a-z_][a-z0-9_]*")
_COMMENT_LINE = re.compile(r"\n[ \t]*#.*")
# A pattern of a "case" statement, such as `start | stop)`. Two words without "|" between them are no pattern, but the
# last line of a command substitution.
_CASE_WORD = r"[\w*-]+"
_CASE_PATTERN = rf"{_CASE_WORD}(?: *\| *{_CASE_WORD})* *\)"
_EXPANSION_WITHOUT_COMMAND = r"\$\{[^{}(]*\}"
_IGNORED_IN_NODE_CODE = re.compile(rf"^\s*(?:#.*|{_CASE_PATTERN})|{_EXPANSION_WITHOUT_COMMAND}", re.MULTILINE)

_OWN_NAME = r"^\w+\(\)"
_VARIABLE = r"\$\w+"
_ASSIGNMENT = r"\b\w+="
_COMPARED_VALUE = r"= [\w-]+ \]"  # the end of [ "$1" = value ]
_IGNORED_IN_FUNCTION = re.compile(
    rf"{_OWN_NAME}|^\s*{_CASE_PATTERN}|{_VARIABLE}|{_ASSIGNMENT}|{_COMPARED_VALUE}", re.MULTILINE
)

_ESCAPE = r"\\."
_OPENING = "|".join(map(re.escape, ["$(", "${", '"']))
_SINGLE_QUOTED = "'[^']*'"
_TRAP = f"(?P<trap>trap {_SINGLE_QUOTED})"  # quoted, but code
_COMMENT = r"(?<!\S)#[^\n]*"
_HEREDOC = r"(?P<heredoc><<-?'?(?P<delimiter>[A-Z]+).*?\n(?P=delimiter)\n)"
_CODE_TOKEN = re.compile(f"{_ESCAPE}|{_OPENING}|[()]|{_TRAP}|{_SINGLE_QUOTED}|{_COMMENT}|{_HEREDOC}", re.DOTALL)


class _Context(NamedTuple):
    """The inside of a pair of brackets or quotes, with the tokens that are special there."""

    tokens: re.Pattern[str]
    closing: str


_CODE = _Context(_CODE_TOKEN, closing=")")
_DOUBLE_QUOTES = _Context(re.compile(f"{_ESCAPE}|{_OPENING}", re.DOTALL), closing='"')
_EXPANSION = _Context(re.compile(rf"{_ESCAPE}|{_OPENING}|\}}", re.DOTALL), closing="}")
_CONTEXT_BY_OPENING = {"(": _CODE, "$(": _CODE, '"': _DOUBLE_QUOTES, "${": _EXPANSION}


def build_call_graph(texts: dict[str, str]) -> dict[str, frozenset[str]]:
    """Maps each shell function's name to the functions that it may call. `texts` maps the names to their code."""
    graph = {}
    for name, text in texts.items():
        graph[name] = frozenset((texts.keys() & find_called_names(text)) - {name})
    return graph


def find_called_names(function: str) -> set[str]:
    """Returns the words in the code of a shell function that may be calls."""
    code = _IGNORED_IN_FUNCTION.sub(" ", "".join(_strip_literals(function)))
    return _find_names(code) - {_ENTRY_POINT}


def _strip_literals(code: str) -> Iterator[str]:
    """Yields the parts of shell code that are outside comments, single quotes and parameter expansions.

    A command substitution within an expansion is yielded too, and so is a here-document.
    """
    open_contexts = [_CODE]
    position = 0
    while token := open_contexts[-1].tokens.search(code, position):
        innermost, text = open_contexts[-1], token.group()
        if innermost is not _EXPANSION:
            yield code[position : token.start()]

        if text == innermost.closing:
            # The parenthesis of a "case" pattern closes nothing.
            if len(open_contexts) > 1:
                open_contexts.pop()
        elif text in _CONTEXT_BY_OPENING:
            open_contexts.append(_CONTEXT_BY_OPENING[text])

        # An apostrophe replaces a skipped token, so that the words around it stay apart.
        is_kept = token.lastgroup in ("trap", "heredoc") or text in ("(", ")")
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
    return _find_names(_IGNORED_IN_NODE_CODE.sub("", node_code))


def find_mentioned_names(text: str) -> set[str]:
    """Returns all words of shell code outside comment lines. It misses no call, however that is quoted."""
    return _find_names(_COMMENT_LINE.sub("", f"\n{text}"))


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
    name, is_in_quoted_program = "", False
    for line in text.splitlines(keepends=True):
        lines.append(line)
        if name:
            ends_part = line.startswith("}")
        elif definition := _FUNCTION.match(line):
            name = definition["name"]
            is_in_quoted_program = ends_part = False
        else:
            if line.endswith("='\n"):
                is_in_quoted_program = True
            elif line == "'\n":
                is_in_quoted_program = False
            ends_part = line == "\n" and not is_in_quoted_program

        if ends_part:
            parts.append((name, "".join(lines)))
            lines, name = [], ""
    parts.append((name, "".join(lines)))
    return [(name, text) for name, text in parts if text.strip()]
