"""Builds the shell code that node scripts share: a common library (the runtime) and optional modules (chapters).

There is a runtime for each network manager, with and without the host code, which undoes and guards host tables. A
chapter is an optional module that a script includes only if it calls one of its functions. The runtime, its
state-changing part and each chapter have a marker line with the SHA-256 of the text below it.

The functions of snippets/shared are linked one by one. Those that the runtime calls are part of it, and each of the
others is a chapter of its own.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator
from itertools import groupby
from typing import Any, NamedTuple

from pvegen.script import NO_NETWORK
from pvegen.shell import layout, library
from pvegen.shell.call_comments import parse_function_comment
from pvegen.shell.call_graph import build_call_graph, find_possible_calls, find_reachable_functions, split_functions
from pvegen.shell.snippets import Messages, make_cache_key
from pvegen.support.cache import Cache

# The order of the runtime's files matters only for these: its first file, and the first one of each section.
_HEADER = "engine/header.runtime.sh"
_SECTION_HEADINGS = ("engine/section.runtime.change.sh", "engine/section.runtime.sh")
# The runtime files in this folder are linked only if a script manages an interface, and those in a subfolder
# that is named after a network manager only for that manager.
_NETWORK_FOLDER = "network"
MANAGERS = ("etcnet", "ifupdown2", NO_NETWORK)
# The runtime files in this folder take the place of the host code.
NO_HOST_CODE_FOLDER = "engine/no-host-code/"
# The placeholder for a checksum that has not been computed yet.
NO_DIGEST = "0" * 64
# The last line of every script. The runtime's checksum includes it.
END = 'main "$@"\n'


class Variant(NamedTuple):
    """What distinguishes the runtimes of one pvegen version. The fields are template values of the shared code."""

    manager: str
    has_host_code: bool = True


class Piece(NamedTuple):
    """One rendered file of the shared shell code, with its name and number of lines."""

    name: str
    text: str
    lines: int


class Chapter(NamedTuple):
    """An optional module of shell functions, which a node script includes only if it calls one of them."""

    name: str
    text: str
    pieces: list[Piece]


class Runtime(NamedTuple):
    """The shell library that all node scripts share, with an index of its functions and optional modules.

    - `text`, `digest`: the rendered library and its checksum.
    - `pieces`: its files, in order.
    - `chapters`: all available optional modules.
    - `inside`: maps each function of an optional module to that module's name.
    - `calls`: the call graph of all functions.
    - `between`: the call graph of only the functions in optional modules.
    - `uses`: maps each function to its one-line documentation.
    - `host_functions`: the functions of the host code.
    """

    text: str
    digest: str
    pieces: list[Piece]
    chapters: list[Chapter]
    inside: dict[str, str]
    calls: dict[str, frozenset[str]]
    between: dict[str, frozenset[str]]
    uses: dict[str, str]
    host_functions: frozenset[str]

    def select_required_shell_modules(self, own: str) -> list[Chapter]:
        """Returns the optional shell modules (chapters) that the given code uses, directly or indirectly."""
        found, callers = set[str](), own
        while added := {self.inside[name] for name in find_reachable_functions(callers, self.between)} - found:
            found |= added
            # An included chapter needs the callees of all its functions, including those that this script never calls.
            callers = " ".join(name for name, chapter in self.inside.items() if chapter in added)
        return [chapter for chapter in self.chapters if chapter.name in found]

    def calls_host_code(self, own: str) -> bool:
        """Returns whether the given code, or a chapter that it needs, calls a function of the host code."""
        chapters = {chapter.name for chapter in self.select_required_shell_modules(own)}
        called = (self.calls[name] for name, chapter in self.inside.items() if chapter in chapters)
        return not self.host_functions.isdisjoint(find_possible_calls(own).union(*called))


class RuntimeBuilder:
    """Builds and caches the shared shell library (runtime) of node scripts, once for each variant."""

    def __init__(self, messages: Messages, render: Callable[..., str]) -> None:
        """Stores the inputs for building the shared shell library.

        - `messages`: the only part of a custom snippets folder that affects the shared code.
        - `render`: a function that renders one template file for a variant.
        """
        self._folders = [*filter(None, [messages.custom_folder]), layout.find_snippets_folder()]
        self._messages, self._render = messages, render
        self._made: dict[Variant, Runtime] = {}

    def get_runtime(self, variant: Variant) -> Runtime:
        """Returns a variant of the shared shell library (runtime), from the cache if possible."""
        if variant not in self._made:
            key = make_cache_key(*self._folders, *map(str, variant))
            source = layout.compute_fingerprint() + self._messages.source
            cached = Cache().get_or_compute(key, source, lambda: self._build_shell_library(variant))
            pieces = [Piece(*one) for one in cached["pieces"]]
            chapters = [Chapter(name, text, [Piece(*one) for one in made]) for name, text, made in cached["chapters"]]
            text, inside, calls = "".join(piece.text for piece in pieces), cached["inside"], cached["calls"]
            between = {name: calls[name] & inside.keys() for name in inside}
            self._made[variant] = Runtime(
                text, cached["digest"], pieces, chapters, inside, calls, between, cached["uses"], cached["host"]
            )
        return self._made[variant]

    def _build_shell_library(self, variant: Variant) -> dict[str, Any]:
        """Renders the shared shell library and its optional modules, and indexes their functions.

        The result consists of plain data types, so that it can be cached.
        """
        pieces = [
            _make_rendered_file_record(name, self._render(name, variant)) for name in _list_runtime_files(variant)
        ]
        changing = [piece for piece in pieces if layout.is_changing(piece.name)]
        pieces[1 : 1 + len(changing)] = _insert_checksum(changing)[0]
        linked = library.select_definitions("".join(piece.text for piece in pieces))
        pieces, digest = _insert_checksum([*pieces, *_group_by_file(linked.values())], END)
        optional = {name: one for name, one in library.load_definitions().items() if name not in linked}
        readers = {name: _make_library_chapter(name, one) for name, one in optional.items()}
        chapters = [*self._render_optional_shell_modules(variant), *readers.values()]
        whole = "".join(piece.text for piece in pieces) + "".join(chapter.text for chapter in chapters)
        texts = {name: text for name, text in split_functions(whole) if name}
        inside = {name: chapter.name for chapter in chapters for name, _ in split_functions(chapter.text) if name}
        calls = {
            name: called | (library.find_library_names(texts[name]) - {name})
            for name, called in build_call_graph(texts).items()
        }
        host_code = "".join(piece.text for piece in pieces if layout.get_kind(piece.name) == "host")
        return {
            "digest": digest,
            "host": frozenset(name for name, _ in split_functions(host_code) if name),
            "pieces": [tuple(piece) for piece in pieces],
            "chapters": [(name, text, [tuple(piece) for piece in made]) for name, text, made in chapters],
            "inside": inside | {name: chapter.name for name, chapter in readers.items()},
            "calls": calls | library.build_library_graph(),
            "uses": {
                name: ": ".join(told) for name, text in texts.items() if all(told := parse_function_comment(name, text))
            },
        }

    def _render_optional_shell_modules(self, variant: Variant) -> Iterator[Chapter]:
        """Renders all optional shell modules (chapters), sorted by name."""
        made: dict[str, list[Piece]] = {}
        for name in sorted(layout.list_shell_files("chapter"), key=_rank_chapter_file):
            made.setdefault(layout.get_stem(name), []).append(
                _make_rendered_file_record(name, self._render(name, variant))
            )
        for name, pieces in made.items():
            pieces, _ = _insert_checksum(pieces)
            yield Chapter(name, "".join(piece.text for piece in pieces), pieces)


def _list_runtime_files(variant: Variant) -> list[str]:
    """Returns the files of a runtime: the header, the state-changing ones, the read-only ones."""
    paths = [path for path in layout.list_shell_files("runtime", "host") if _is_linked(path, variant)]
    return sorted(paths, key=_rank_runtime_file)


def _is_linked(path: str, variant: Variant) -> bool:
    subject, subfolder, *_ = path.split("/")
    if layout.get_kind(path) == "host":
        return variant.has_host_code
    if path.startswith(NO_HOST_CODE_FOLDER):
        return not variant.has_host_code
    if subject == _NETWORK_FOLDER:
        return subfolder == variant.manager if subfolder in MANAGERS else variant.manager != NO_NETWORK
    return True


def _rank_runtime_file(path: str) -> tuple[bool, ...]:
    """Returns the sort key of a runtime file. Each section has its heading first, and then the engine."""
    return path != _HEADER, not layout.is_changing(path), path not in _SECTION_HEADINGS, not path.startswith("engine/")


def _rank_chapter_file(path: str) -> tuple[str, bool, int]:
    """Returns the sort key of a chapter's file: NAME.sh is the first, and the state-changing files are the last."""
    return layout.get_stem(path), layout.is_changing(path), path.count(".")


def _group_by_file(definitions: Iterable[library.Definition]) -> Iterator[Piece]:
    """Yields one piece for each file of snippets/shared, with the given definitions of that file."""
    for file, group in groupby(definitions, key=lambda one: one.file):
        yield _make_rendered_file_record(file, "\n".join(one.text for one in group))


def _make_library_chapter(name: str, definition: library.Definition) -> Chapter:
    """Returns the chapter that holds one function or awk fragment of snippets/shared."""
    chapter = f"{layout.LIBRARY_FOLDER}-{name}"
    text = f"# {'-' * 75}\n# CHAPTER {chapter} {NO_DIGEST}\n\n{definition.text}"
    pieces, _ = _insert_checksum([_make_rendered_file_record(definition.file, text)])
    return Chapter(chapter, pieces[0].text, pieces)


def _insert_checksum(pieces: list[Piece], end: str = "") -> tuple[list[Piece], str]:
    """Computes the SHA-256 of a section of shared shell code, and writes it into the section's marker line.

    The checksum covers all text below that line, followed by `end`. Returns (updated files, checksum).
    """
    first, *others = pieces
    below = "".join([first.text.partition(f" {NO_DIGEST}\n")[2], *(piece.text for piece in others), end])
    digest = hashlib.sha256(below.encode()).hexdigest()
    return [first._replace(text=first.text.replace(NO_DIGEST, digest)), *others], digest


def _make_rendered_file_record(name: str, text: str) -> Piece:
    """Wraps the text of a rendered shell file in a `Piece`, and makes it end with exactly one empty line."""
    text = text.strip("\n") + "\n\n"
    return Piece(name, text, text.count("\n"))
