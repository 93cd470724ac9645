"""Links the functions of snippets/shared into the scripts that call them. snippets/shared/README.md describes them.

The files are plain shell code, not templates, so that scripts which are not rendered by Jinja can link them too.
To link a function is to copy its text into the script.
An awk fragment is a shell variable awk_NAME that holds awk code.
"""

import re
from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

from pvegen.shell import layout
from pvegen.shell.call_graph import find_mentioned_names, find_reachable_functions, split_functions
from pvegen.shell.snippets import make_cache_key, read_builtin_file
from pvegen.support.cache import Cache

_FUNCTION_NAME = r"\w+(?= ?\(\))"  # in name()
_AWK_FRAGMENT_NAME = r"awk_\w+(?=='$)"  # in awk_name='
# A search for a line break is several times faster than one for "^".
_DEFINED_NAME = re.compile(rf"\n({_FUNCTION_NAME}|{_AWK_FRAGMENT_NAME})", re.MULTILINE)
_AWK_FRAGMENT = re.compile(r"^(?P<name>awk_\w+)='$", re.MULTILINE)
# For each name, the fields of its Definition and the names that it uses.
_Index = dict[str, tuple[tuple[str, int, str], frozenset[str]]]


class Definition(NamedTuple):
    """A shared function or awk fragment with its comment. `line` is the number of its first line in `file`."""

    file: str
    line: int
    text: str


@cache
def load_definitions() -> dict[str, Definition]:
    """Returns all shared functions and awk fragments by name, in the order of their files."""
    return {name: Definition(*fields) for name, (fields, _) in _load_index().items()}


@cache
def build_library_graph() -> dict[str, frozenset[str]]:
    """Maps each shared function or awk fragment to those that it uses."""
    return {name: used for name, (_, used) in _load_index().items()}


@cache
def _load_index() -> _Index:
    """Returns the library's index, from the user's cache unless pvegen has changed."""
    key = make_cache_key(layout.find_snippets_folder(), layout.LIBRARY_FOLDER)
    index: _Index = Cache().get_or_compute(key, layout.compute_fingerprint(), _build_index)
    return index


def _build_index() -> _Index:
    definitions: dict[str, Definition] = {}
    for file in layout.list_shell_files("library"):
        definitions.update(_split_definitions(file, read_builtin_file(file).decode()))

    index: _Index = {}
    for name, (file, line, text) in definitions.items():
        used = find_mentioned_names(text) & definitions.keys()
        index[name] = ((file, line, text), frozenset(used - {name}))
    return index


def _split_definitions(file: str, source: str) -> Iterator[tuple[str, Definition]]:
    for name, text in split_functions(source):
        if not name:
            fragment = _AWK_FRAGMENT.search(text)
            if fragment is None:
                continue
            name = fragment["name"]
        line = source.count("\n", 0, source.index(text)) + 1
        yield name, Definition(file, line, text.rstrip("\n") + "\n")


def find_library_names(code: str) -> frozenset[str]:
    """Returns the shared functions and awk fragments that shell code names itself."""
    return frozenset(find_mentioned_names(code) & load_definitions().keys())


def select_definitions(code: str) -> dict[str, Definition]:
    """Returns the shared definitions that shell code needs, directly or indirectly, and does not contain."""
    defined = set(_DEFINED_NAME.findall(f"\n{code}"))
    graph = {name: used - defined for name, used in build_library_graph().items() if name not in defined}
    needed = find_reachable_functions(" ".join(find_library_names(code)), graph)
    return {name: definition for name, definition in load_definitions().items() if name in needed}


def link_library(code: str) -> str:
    """Returns the text of the shared definitions that shell code needs, each followed by an empty line."""
    return "".join(f"{definition.text}\n" for definition in select_definitions(code).values())


def insert_library(script: str, before: str) -> str:
    """Returns a script with the shared definitions that it needs, above the last line that starts with `before`.

    If there is no such line, as in a custom snippet, they follow the comments at the top.
    """
    linked = link_library(script)
    if not linked:
        return script

    line_break = script.rfind(f"\n{before}")
    if line_break >= 0:
        position = line_break + 1
    else:
        top_comments = re.split(r"(?m)^(?!#)", script, maxsplit=1)[0]
        position = len(top_comments)
    return f"{script[:position]}# --- Readers that all scripts of pvegen share\n\n{linked}{script[position:]}"


def find_source_line(file: str, lines: Sequence[str], index: int) -> int:
    """Returns the line number in a library file of `lines[index]`, a line of a script, or 0 if it is not from there."""
    for definition in load_definitions().values():
        if definition.file != file:
            continue
        source_lines = definition.text.splitlines()
        for offset, text in enumerate(source_lines):
            # One line can be in many functions, so the whole definition must match.
            start = index - offset
            if text == lines[index] and list(lines[start : start + len(source_lines)]) == source_lines:
                return definition.line + offset
    return 0
