"""Links the functions of snippets/shared into the scripts that call them. snippets/shared/README.md describes them.

The files are plain shell code, not templates, so that scripts which are not rendered by Jinja can link them too.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

from pvegen.shell import layout
from pvegen.shell.call_graph import find_mentioned_names, find_reachable_functions, split_functions
from pvegen.shell.snippets import make_cache_key, read_builtin_file
from pvegen.support.cache import Cache

# A search for a line break is several times faster than one for "^".
_DEFINED_NAME = re.compile(r"\n(\w+(?= ?\(\))|awk_\w+(?=='$))", re.MULTILINE)
_AWK_FRAGMENT = re.compile(r"^(awk_\w+)='$", re.MULTILINE)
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
    sources = {file: read_builtin_file(file) for file in layout.list_shell_files("library")}
    found = dict(one for file, source in sources.items() for one in _split_definitions(file, source.decode()))
    return {
        name: ((one.file, one.line, one.text), frozenset(find_mentioned_names(one.text) & found.keys()) - {name})
        for name, one in found.items()
    }


def _split_definitions(file: str, source: str) -> Iterator[tuple[str, Definition]]:
    for function, text in split_functions(source):
        fragment = _AWK_FRAGMENT.search(text)
        if name := function or (fragment[1] if fragment else ""):
            line = source.count("\n", 0, source.index(text)) + 1
            yield name, Definition(file, line, text.rstrip("\n") + "\n")


def find_library_names(code: str) -> frozenset[str]:
    """Returns the shared functions and awk fragments that shell code names itself."""
    return frozenset(find_mentioned_names(code) & load_definitions().keys())


def select_definitions(code: str) -> dict[str, Definition]:
    """Returns the shared definitions that shell code needs, directly or indirectly, and does not contain."""
    own = set(_DEFINED_NAME.findall(f"\n{code}"))
    graph = {name: used - own for name, used in build_library_graph().items() if name not in own}
    needed = find_reachable_functions(" ".join(find_library_names(code)), graph)
    return {name: one for name, one in load_definitions().items() if name in needed}


def link_library(code: str) -> str:
    """Returns the text of the shared definitions that shell code needs, each followed by an empty line."""
    return "".join(f"{one.text}\n" for one in select_definitions(code).values())


def insert_library(script: str, before: str) -> str:
    """Returns a script with the shared definitions that it needs, above the last line that starts with `before`.

    If there is no such line, as in a custom snippet, they follow the comments at the top.
    """
    if not (linked := link_library(script)):
        return script
    position = script.rfind(f"\n{before}") + 1 or len(re.split(r"(?m)^(?!#)", script, maxsplit=1)[0])
    return f"{script[:position]}# --- Readers that all scripts of pvegen share\n\n{linked}{script[position:]}"


def find_source_line(file: str, lines: Sequence[str], index: int) -> int:
    """Returns the line number in a library file of `lines[index]`, a line of a script, or 0 if it is not from there."""
    for one in load_definitions().values():
        own = one.text.splitlines() if one.file == file else []
        for offset, text in enumerate(own):
            if text == lines[index] and list(lines[index - offset : index - offset + len(own)]) == own:
                return one.line + offset
    return 0
