"""What scripts share: the runtime, one text for every node whose network one manager has, and chapters.

A chapter is a fixed text, too, which only those scripts carry whose own part comes to it. Each of these texts,
and the part of the runtime that can change a node, has a line with the SHA-256 of what is below that.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from pvegen import __version__
from pvegen.cache import Cache
from pvegen.shell.awk import list_awk_files
from pvegen.shell.call_comments import parse_function_comment
from pvegen.shell.call_graph import build_call_graph, find_reachable_functions, split_functions
from pvegen.shell.snippets import Messages, list_folder, make_cache_key, read_normalized_bytes

# What makes the text, beside the snippets and the messages.
_MAKERS = (
    "quote.py", "call_graph.py", "render.py", "runtime.py", "snippets.py", "steps.py",
    "awk.py", "call_comments.py", "../describe/model/description.py",
)  # fmt: skip
# The runtime's folders, in script order: first the state-changing functions, then the read-only ones.
CHANGE_FOLDER, INSPECT_FOLDER = "runtime/change", "runtime/inspect"
# Takes the place of the network manager in scripts that manage no interface. Their runtime has no network code.
NO_NETWORK = "none"
CHAPTERS = "chapters"
# Stands in a text for the SHA-256 of all lines below this one, while that is not known.
NO_DIGEST = "0" * 64
# The last line of every script, which the runtime's digest covers, too.
END = 'main "$@"\n'


def is_shared_snippet(snippet: str) -> bool:
    """Whether a snippet is of what scripts share."""
    return snippet.startswith(("runtime/", f"{CHAPTERS}/"))


class Piece(NamedTuple):
    """What a file of the runtime has given to it; lines: how many it is."""

    name: str
    text: str
    lines: int


class Chapter(NamedTuple):
    """A text that not every script has, and the files that it is made of."""

    name: str
    text: str
    pieces: list[Piece]


class Runtime(NamedTuple):
    """The text and the digest that is told of it.

    pieces: what it is made of, in order; chapters: all there are; inside: the functions of chapters, and of which;
    calls: of each function, of chapters too, those that it may call; between: the same of functions of chapters alone;
    uses: of each function how it is called, and for what.
    """

    text: str
    digest: str
    pieces: list[Piece]
    chapters: list[Chapter]
    inside: dict[str, str]
    calls: dict[str, frozenset[str]]
    between: dict[str, frozenset[str]]
    uses: dict[str, str]

    def select_chapters(self, own: str) -> list[Chapter]:
        """The chapters that a script needs; own: its own part, or all names in it that matter."""
        found = {self.inside[name] for name in find_reachable_functions(own, self.between)}
        # A chapter comes with all that its functions call, whichever of them the script comes to.
        beside = " ".join(name for name, chapter in self.inside.items() if chapter in found)
        found |= {self.inside[name] for name in find_reachable_functions(beside, self.between)}
        return [chapter for chapter in self.chapters if chapter.name in found]


class RuntimeBuilder:
    """The runtime for each manager of networks, from our snippets."""

    def __init__(self, folders: list[str], messages: Messages, render: Callable[..., str]) -> None:
        """folders: ours is the last; render: a file's text, by its name and the manager."""
        self._folders, self._messages, self._render = folders, messages, render
        self._made: dict[str, Runtime] = {}

    def get_runtime(self, manager: str) -> Runtime:
        """The runtime of a manager."""
        if manager not in self._made:
            source = b"\0".join([__version__.encode(), self._messages.source, *self._read_cache_inputs(manager)])
            kept = Cache().get_or_compute(
                make_cache_key(*self._folders, manager), source, lambda: self._build_runtime(manager)
            )
            pieces = [Piece(*one) for one in kept["pieces"]]
            chapters = [Chapter(name, text, [Piece(*one) for one in made]) for name, text, made in kept["chapters"]]
            text, inside, calls = "".join(piece.text for piece in pieces), kept["inside"], kept["calls"]
            between = {name: calls[name] & inside.keys() for name in inside}
            made = Runtime(text, kept["digest"], pieces, chapters, inside, calls, between, kept["uses"])
            self._made[manager] = made
        return self._made[manager]

    def _list_runtime_files(self, manager: str) -> Iterator[str]:
        """The files of the runtime, in its order."""
        variants = [manager] if manager == NO_NETWORK else ["network", manager]
        places = ["runtime"]
        for folder in (CHANGE_FOLDER, INSPECT_FOLDER):
            places += [folder, *(f"{folder}/{variant}" for variant in variants)]
        for place in places:
            names = sorted(list_folder(os.path.join(self._folders[-1], place)))
            yield from (f"{place}/{name}" for name in names if name.endswith(".sh"))

    def _list_chapter_files(self) -> Iterator[str]:
        """The files of all chapters."""
        for name in sorted(list_folder(os.path.join(self._folders[-1], CHAPTERS))):
            place = f"{CHAPTERS}/{name}"
            yield from (f"{place}/{file}" for file in sorted(list_folder(os.path.join(self._folders[-1], place))))

    def _read_cache_inputs(self, manager: str) -> Iterator[bytes]:
        package = os.path.dirname(os.path.abspath(__file__))
        yield from (read_normalized_bytes(os.path.join(package, name)) for name in _MAKERS)
        included = (f"shared/{name}" for name in sorted(list_folder(os.path.join(self._folders[-1], "shared"))))
        for name in (*self._list_runtime_files(manager), *self._list_chapter_files(), *included, *list_awk_files()):
            yield name.encode() + b"\0" + read_normalized_bytes(os.path.join(self._folders[-1], name))

    def _build_runtime(self, manager: str) -> dict[str, Any]:
        """Its pieces, the chapters and what is known of their functions, as plain data."""
        pieces = [_make_piece(name, self._render(name, manager)) for name in self._list_runtime_files(manager)]
        hands = [piece for piece in pieces if piece.name.startswith(CHANGE_FOLDER)]
        pieces[1 : 1 + len(hands)] = _insert_checksum(hands)[0]
        pieces, digest = _insert_checksum(pieces, END)
        chapters = [*self._build_chapters(manager)]
        whole = "".join(piece.text for piece in pieces) + "".join(chapter.text for chapter in chapters)
        texts = {name: text for name, text in split_functions(whole) if name}
        return {
            "digest": digest,
            "pieces": [tuple(piece) for piece in pieces],
            "chapters": [(name, text, [tuple(piece) for piece in made]) for name, text, made in chapters],
            "inside": {name: chapter.name for chapter in chapters for name, _ in split_functions(chapter.text) if name},
            "calls": build_call_graph(texts),
            "uses": {
                name: ": ".join(told) for name, text in texts.items() if all(told := parse_function_comment(name, text))
            },
        }

    def _build_chapters(self, manager: str) -> Iterator[Chapter]:
        """All chapters, in the order of their names."""
        made: dict[str, list[Piece]] = {}
        for name in self._list_chapter_files():
            made.setdefault(name.split("/")[1], []).append(_make_piece(name, self._render(name, manager)))
        for name, pieces in made.items():
            pieces, _ = _insert_checksum(pieces)
            yield Chapter(name, "".join(piece.text for piece in pieces), pieces)


def _insert_checksum(pieces: list[Piece], end: str = "") -> tuple[list[Piece], str]:
    """Pieces whose first one has a line for the SHA-256 of all that is below it, with that; and the SHA-256."""
    first, *others = pieces
    below = "".join([first.text.partition(f" {NO_DIGEST}\n")[2], *(piece.text for piece in others), end])
    digest = hashlib.sha256(below.encode()).hexdigest()
    return [first._replace(text=first.text.replace(NO_DIGEST, digest)), *others], digest


def _make_piece(name: str, text: str) -> Piece:
    """A file's text with one empty line behind it."""
    text = text.strip("\n") + "\n\n"
    return Piece(name, text, text.count("\n"))
