"""Chapters: the optional shell modules, which a script includes only if it calls one of their functions.

Compiling templates is most of a first build, so a chapter is rendered only when it is needed. The names of its
functions are read from the template's source. A chapter must therefore define the same functions in every script.

The runtime is the code that every script has. A chapter has one of two sources:

- Template files with the same name before the first dot, such as NAME.sh and NAME.change.sh.
- One function or awk fragment of the library in snippets/shared, which the code calls a reader. The chapter of the
  reader NAME is called "shared-NAME".

A piece is one rendered file. A chapter's first piece has the line "# CHAPTER NAME CHECKSUM".
"""

import re
from collections.abc import Callable, Iterable
from functools import cache
from typing import Any, NamedTuple

from pvegen.shell import layout, library
from pvegen.shell.call_comments import summarize_functions
from pvegen.shell.call_graph import find_called_names, list_function_names, map_functions
from pvegen.shell.pieces import NO_DIGEST, Piece, insert_checksum, join_pieces, make_piece
from pvegen.shell.snippets import make_cache_key, read_builtin_file
from pvegen.support.cache import Cache

_LIBRARY_PREFIX = f"{layout.LIBRARY_FOLDER}-"
# The first sentence of a header, without its explanation or source.
_PURPOSE = re.compile(r".*?(?=\.(?: |$)|: | \([a-z_]+ in |$)")

# Takes the name of a cache entry, and the function that computes its value.
GetOrCompute = Callable[[str, Callable[[], Any]], Any]


class Chapter(NamedTuple):
    """A rendered chapter.

    - `called`: the words in its functions that may name another function.
    - `summaries`: maps each of its functions to its one-line documentation.
    """

    name: str
    text: str
    pieces: list[Piece]
    called: frozenset[str]
    summaries: dict[str, str]

    @property
    def is_reader(self) -> bool:
        """Whether the chapter is one definition of snippets/shared."""
        return self.name.startswith(_LIBRARY_PREFIX)

    @property
    def purpose(self) -> str:
        """The start of the comment between the chapter's line of dashes and its marker."""
        header_lines = self.text.partition("\n# CHAPTER ")[0].split("\n")[1:]
        purpose = _PURPOSE.match(" ".join(line.removeprefix("# ") for line in header_lines))
        return purpose[0] if purpose else ""

    @property
    def state_changing_pieces(self) -> list[Piece]:
        """Its files with state-changing functions."""
        return [piece for piece in self.pieces if layout.is_changing(piece.name)]


class ChapterLoader:
    """Provides the chapters of one runtime. `owners` maps each of their functions to the name of its chapter."""

    def __init__(self, readers: Iterable[str], render: Callable[[str], str], get_or_compute: GetOrCompute) -> None:
        """Stores the inputs for rendering chapters.

        - `readers`: the definitions of snippets/shared that the runtime lacks. Each is a chapter of its own.
        - `render`: a function that renders one template file.
        """
        self._render = render
        self._get_or_compute = get_or_compute
        self._loaded: dict[str, Chapter] = {}
        reader_chapters = {name: _LIBRARY_PREFIX + name for name in readers}
        self._names = [*_map_chapter_files(), *reader_chapters.values()]
        self.owners = _load_function_owners() | reader_chapters

    def load(self, name: str) -> Chapter:
        """Returns one chapter, from the user's cache if possible."""
        if name not in self._loaded:
            if name in _map_chapter_files():
                self._loaded[name] = self._load_template_chapter(name)
            else:
                self._loaded[name] = _make_library_chapter(name)
        return self._loaded[name]

    def load_all(self) -> list[Chapter]:
        """Returns all chapters, in the order that they have in scripts."""
        return [self.load(name) for name in self._names]

    def load_required(self, called: set[str]) -> list[Chapter]:
        """Returns the chapters that define the called functions, and those that these chapters need.

        A chapter needs the callees of all its functions, including those that a script never calls.
        """
        required = set[str]()
        waiting = self._find_owners(called)
        while waiting:
            chapter = self.load(waiting.pop())
            required.add(chapter.name)
            waiting |= self._find_owners(chapter.called) - required
        return [self.load(name) for name in self._names if name in required]

    def _find_owners(self, called: Iterable[str]) -> set[str]:
        return {self.owners[name] for name in self.owners.keys() & called}

    def _load_template_chapter(self, name: str) -> Chapter:
        cached = self._get_or_compute(f"chapter {name}", lambda: self._render_chapter(name))
        pieces = [Piece(*fields) for fields in cached["pieces"]]
        return Chapter(name, join_pieces(pieces), pieces, cached["called"], cached["summaries"])

    def _render_chapter(self, name: str) -> dict[str, Any]:
        """Renders a chapter. The result consists of plain data types, so that it can be cached."""
        pieces = [make_piece(path, self._render(path)) for path in _map_chapter_files()[name]]
        pieces, _ = insert_checksum(pieces)
        functions = map_functions(join_pieces(pieces))
        called = set(library.find_library_names("".join(functions.values())))
        for code in functions.values():
            called |= find_called_names(code)
        return {
            "pieces": [tuple(piece) for piece in pieces],
            "called": frozenset(called),
            "summaries": summarize_functions(functions),
        }


def _make_library_chapter(name: str) -> Chapter:
    """Returns the chapter that holds one function or awk fragment of snippets/shared."""
    reader = name.removeprefix(_LIBRARY_PREFIX)
    definition = library.load_definitions()[reader]
    text = f"# {'-' * 75}\n# CHAPTER {name} {NO_DIGEST}\n\n{definition.text}"
    pieces, _ = insert_checksum([make_piece(definition.file, text)])
    summaries = summarize_functions(map_functions(definition.text))
    return Chapter(name, join_pieces(pieces), pieces, library.build_library_graph()[reader], summaries)


@cache
def _map_chapter_files() -> dict[str, list[str]]:
    """Returns the template files of each chapter, sorted by its name."""
    files: dict[str, list[str]] = {}
    for path in sorted(layout.list_shell_files("chapter"), key=_rank_chapter_file):
        files.setdefault(layout.get_stem(path), []).append(path)
    return files


def _rank_chapter_file(path: str) -> tuple[str, bool, int]:
    """Returns the sort key of a chapter's file: NAME.sh is the first, and the state-changing files are the last."""
    return layout.get_stem(path), layout.is_changing(path), path.count(".")


@cache
def _load_function_owners() -> dict[str, str]:
    key = make_cache_key(layout.find_snippets_folder(), "chapter functions")
    owners: dict[str, str] = Cache().get_or_compute(key, layout.compute_fingerprint(), _scan_function_owners)
    return owners


def _scan_function_owners() -> dict[str, str]:
    owners = {}
    for path in layout.list_shell_files("chapter"):
        for function in list_function_names(read_builtin_file(path).decode()):
            owners[function] = layout.get_stem(path)
    return owners
