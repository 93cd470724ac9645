"""Builds the shell code that node scripts share: a common library (the runtime) and optional modules (chapters).

There is a runtime for each network manager. A script includes a chapter only if it calls one of its functions.

A runtime is a series of rendered files, called pieces: the header, the files that modify a node, and the read-only
files. The runtime, its state-changing part and each chapter have a marker line with the SHA-256 of the text below it,
such as "# RUNTIME 0.13.0 etcnet CHECKSUM".

The functions of snippets/shared, called readers, are linked (copied into the script) one by one. Those that the runtime
calls are part of it, and each of the others is a chapter of its own.
"""

from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, partial
from itertools import groupby
from typing import Any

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
# The last line of every script. The runtime's checksum includes it.
END = 'main "$@"\n'


class Runtime:
    """The shell library that all node scripts share, with its optional modules.

    - `text`, `digest`: the rendered library and its checksum.
    - `pieces`: its files, in order.
    - `functions`: the names of its functions, and of those of all chapters.
    """

    def __init__(self, built: dict[str, Any], loader: ChapterLoader) -> None:
        """`built` is the result of `RuntimeBuilder._build_shell_library`."""
        self.pieces = [Piece(*fields) for fields in built["pieces"]]
        self.text = join_pieces(self.pieces)
        self.digest: str = built["digest"]
        self.functions = frozenset[str]([*built["summaries"], *loader.owners])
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


class RuntimeBuilder:
    """Builds and caches the shared shell library (runtime) of node scripts, once for each network manager."""

    def __init__(self, messages: Messages, render: Callable[..., str]) -> None:
        """Stores the inputs for building the shared shell library.

        - `messages`: the only part of a custom snippets folder that affects the shared code.
        - `render`: a function that renders one template file for a network manager.
        """
        self._folders = [*filter(None, [messages.custom_folder]), layout.find_snippets_folder()]
        self._messages, self._render = messages, render
        self._runtimes: dict[str, Runtime] = {}

    def get_runtime(self, manager: str) -> Runtime:
        """Returns the shared shell library (runtime) for a network manager, from the cache if possible."""
        if manager not in self._runtimes:
            built = self._get_or_compute(manager, "runtime", lambda: self._build_shell_library(manager))
            render = partial(self._render, manager=manager)
            loader = ChapterLoader(built["unlinked_readers"], render, partial(self._get_or_compute, manager))
            self._runtimes[manager] = Runtime(built, loader)
        return self._runtimes[manager]

    def _get_or_compute(self, manager: str, name: str, compute: Callable[[], Any]) -> Any:
        key = make_cache_key(*self._folders, manager, name)
        return Cache().get_or_compute(key, layout.compute_fingerprint() + self._messages.source, compute)

    def _build_shell_library(self, manager: str) -> dict[str, Any]:
        """Renders the shared shell library, and indexes its functions.

        The result consists of plain data types, so that it can be cached.
        """
        header, *body = [make_piece(name, self._render(name, manager)) for name in _list_runtime_files(manager)]
        changing, _ = insert_checksum([piece for piece in body if layout.is_changing(piece.name)])
        read_only = [piece for piece in body if not layout.is_changing(piece.name)]
        pieces = [header, *changing, *read_only]

        linked = library.select_definitions(join_pieces(pieces))
        pieces, digest = insert_checksum([*pieces, *_group_by_file(linked.values())], END)
        return {
            "digest": digest,
            "pieces": [tuple(piece) for piece in pieces],
            "summaries": summarize_functions(map_functions(join_pieces(pieces))),
            "unlinked_readers": [name for name in library.load_definitions() if name not in linked],
        }


def _list_runtime_files(manager: str) -> list[str]:
    """Returns the files of a runtime: the header, the state-changing ones, the read-only ones."""
    paths = [path for path in layout.list_shell_files("runtime", "host") if _is_linked(path, manager)]
    return sorted(paths, key=_rank_runtime_file)


def _is_linked(path: str, manager: str) -> bool:
    subject, subfolder, *_ = path.split("/")
    if subject != _NETWORK_FOLDER:
        return True
    if subfolder in MANAGERS:
        return subfolder == manager
    return manager != NO_NETWORK


def _rank_runtime_file(path: str) -> tuple[bool, ...]:
    """Returns the sort key of a runtime file. Each section has its heading first, and then the engine."""
    return path != _HEADER, not layout.is_changing(path), path not in _SECTION_HEADINGS, not path.startswith("engine/")


def _group_by_file(definitions: Iterable[library.Definition]) -> Iterator[Piece]:
    """Yields one piece for each file of snippets/shared, with the given definitions of that file."""
    for file, group in groupby(definitions, key=lambda definition: definition.file):
        yield make_piece(file, "\n".join(definition.text for definition in group))
