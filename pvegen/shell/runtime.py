"""Builds the shell code that node scripts share: a common library (the runtime) and optional modules (chapters).

There is a runtime for each network manager, with and without the host code. That code undoes and guards operating
system settings such as [[file]] and [kernel]. A script includes a chapter only if it calls one of its functions.

A runtime is a series of rendered files, called pieces: the header, the files that modify a node, and the read-only
files. The runtime, its state-changing part and each chapter have a marker line with the SHA-256 of the text below it,
such as "# RUNTIME 0.13.0 etcnet CHECKSUM".

The functions of snippets/shared, called readers, are linked (copied into the script) one by one. Those that the runtime
calls are part of it, and each of the others is a chapter of its own.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, partial
from itertools import groupby
from typing import Any, NamedTuple

from pvegen.script import NO_NETWORK
from pvegen.shell import layout, library
from pvegen.shell.call_comments import summarize_functions
from pvegen.shell.call_graph import build_call_graph, find_possible_calls, map_functions
from pvegen.shell.chapters import Chapter, ChapterLoader
from pvegen.shell.pieces import Piece, insert_checksum, join_pieces, make_piece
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
# The last line of every script. The runtime's checksum includes it.
END = 'main "$@"\n'


class Variant(NamedTuple):
    """What distinguishes the runtimes of one pvegen version. The fields are template values of the shared code."""

    manager: str
    has_host_code: bool = True


class Runtime:
    """The shell library that all node scripts share, with its optional modules.

    - `text`, `digest`: the rendered library and its checksum.
    - `pieces`: its files, in order.
    - `functions`: the names of its functions, and of those of all chapters.
    - `host_functions`: the functions of the host code.
    """

    def __init__(self, built: dict[str, Any], loader: ChapterLoader) -> None:
        """`built` is the result of `RuntimeBuilder._build_shell_library`."""
        self.pieces = [Piece(*fields) for fields in built["pieces"]]
        self.text = join_pieces(self.pieces)
        self.digest: str = built["digest"]
        self.functions = frozenset[str]([*built["summaries"], *loader.owners])
        self.host_functions: frozenset[str] = built["host_functions"]
        self._summaries: dict[str, str] = built["summaries"]
        self._loader = loader

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Runtime) and self.text == other.text

    @property
    def chapters(self) -> list[Chapter]:
        """All optional modules. Rendering them is slow, and a build needs only some."""
        return self._loader.load_all()

    @cached_property
    def calls(self) -> dict[str, frozenset[str]]:
        """The call graph of all functions, including those of all chapters."""
        functions = map_functions(self.text + "".join(chapter.text for chapter in self.chapters))
        graph = build_call_graph(functions)
        for name, code in functions.items():
            graph[name] |= library.find_library_names(code) - {name}
        return graph | library.build_library_graph()

    def find_summary(self, function: str) -> str:
        """Returns the one-line documentation of a function, or "" if there is none."""
        if function in self._loader.owners:
            chapter = self._loader.load(self._loader.owners[function])
            return chapter.summaries.get(function, "")
        return self._summaries.get(function, "")

    def select_required_shell_modules(self, code: str) -> list[Chapter]:
        """Returns the optional shell modules (chapters) that the given code uses, directly or indirectly."""
        return self._loader.load_required(find_possible_calls(code))

    def calls_host_code(self, code: str) -> bool:
        """Returns whether the given code, or a chapter that it needs, calls a function of the host code."""
        called = find_possible_calls(code)
        for chapter in self._loader.load_required(called):
            called |= chapter.called
        return not self.host_functions.isdisjoint(called)


class RuntimeBuilder:
    """Builds and caches the shared shell library (runtime) of node scripts, once for each variant."""

    def __init__(self, messages: Messages, render: Callable[..., str]) -> None:
        """Stores the inputs for building the shared shell library.

        - `messages`: the only part of a custom snippets folder that affects the shared code.
        - `render`: a function that renders one template file for a variant.
        """
        self._folders = [*filter(None, [messages.custom_folder]), layout.find_snippets_folder()]
        self._messages, self._render = messages, render
        self._runtimes: dict[Variant, Runtime] = {}

    def get_runtime(self, variant: Variant) -> Runtime:
        """Returns a variant of the shared shell library (runtime), from the cache if possible."""
        if variant not in self._runtimes:
            built = self._get_or_compute(variant, "runtime", lambda: self._build_shell_library(variant))
            render = partial(self._render, variant=variant)
            loader = ChapterLoader(built["unlinked_readers"], render, partial(self._get_or_compute, variant))
            self._runtimes[variant] = Runtime(built, loader)
        return self._runtimes[variant]

    def _get_or_compute(self, variant: Variant, name: str, compute: Callable[[], Any]) -> Any:
        key = make_cache_key(*self._folders, *map(str, variant), name)
        return Cache().get_or_compute(key, layout.compute_fingerprint() + self._messages.source, compute)

    def _build_shell_library(self, variant: Variant) -> dict[str, Any]:
        """Renders the shared shell library, and indexes its functions.

        The result consists of plain data types, so that it can be cached.
        """
        header, *body = [make_piece(name, self._render(name, variant)) for name in _list_runtime_files(variant)]
        changing, _ = insert_checksum([piece for piece in body if layout.is_changing(piece.name)])
        read_only = [piece for piece in body if not layout.is_changing(piece.name)]
        pieces = [header, *changing, *read_only]

        linked = library.select_definitions(join_pieces(pieces))
        pieces, digest = insert_checksum([*pieces, *_group_by_file(linked.values())], END)
        host_code = [piece for piece in pieces if layout.get_kind(piece.name) == "host"]
        return {
            "digest": digest,
            "pieces": [tuple(piece) for piece in pieces],
            "host_functions": frozenset(map_functions(join_pieces(host_code))),
            "summaries": summarize_functions(map_functions(join_pieces(pieces))),
            "unlinked_readers": [name for name in library.load_definitions() if name not in linked],
        }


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
    if subject != _NETWORK_FOLDER:
        return True
    if subfolder in MANAGERS:
        return subfolder == variant.manager
    return variant.manager != NO_NETWORK


def _rank_runtime_file(path: str) -> tuple[bool, ...]:
    """Returns the sort key of a runtime file. Each section has its heading first, and then the engine."""
    return path != _HEADER, not layout.is_changing(path), path not in _SECTION_HEADINGS, not path.startswith("engine/")


def _group_by_file(definitions: Iterable[library.Definition]) -> Iterator[Piece]:
    """Yields one piece for each file of snippets/shared, with the given definitions of that file."""
    for file, group in groupby(definitions, key=lambda definition: definition.file):
        yield make_piece(file, "\n".join(definition.text for definition in group))
