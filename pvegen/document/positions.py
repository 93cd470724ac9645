"""Finds the position of each key and value in a TOML text. tomllib returns values without positions."""

from __future__ import annotations

import tomllib
from collections.abc import Iterator

import tree_sitter_toml
from tree_sitter import Language, Node, Parser

Path = tuple[str | int, ...]
Span = tuple[int, int, int, int]
Index = dict[Path, tuple[Span, Span]]

_KEYS = frozenset({"bare_key", "quoted_key", "dotted_key"})
_HEADERS = frozenset({"table", "table_array_element"})


def index_key_positions(text: str) -> Index:
    """Map each key path in a TOML text to the positions of the key and of its value.

    Rows count from 0, and columns are in bytes. A table's value position is its header. For a repeated key, the first
    occurrence is used.
    """
    return _PositionIndexer().build_index(text)


def find_repeated_key(text: str) -> tuple[Path, Span, Span] | None:
    """Find the first key or table that a TOML text defines twice.

    Return (its key path, the position of the repetition, the position of the original).
    """
    indexer = _PositionIndexer()
    found = indexer.build_index(text)
    return next(((path, again, found[path][0]) for path, again in indexer.repeats), None)


def collect_comments(text: str) -> dict[int, str]:
    """Return the comments of a TOML text, indexed by row."""
    found, todo = {}, [parse_syntax_tree(text)]
    while todo:
        node = todo.pop()
        if node.type == "comment":
            found[node.start_point[0]] = (node.text or b"").decode()
        todo += node.children
    return found


def parse_syntax_tree(text: str) -> Node:
    """Return the root of the syntax tree of a TOML text."""
    return Parser(Language(tree_sitter_toml.language())).parse(text.encode()).root_node


class _PositionIndexer:
    """Walks the syntax tree once, collecting positions in `found` and duplicate keys in `repeats`."""

    def __init__(self) -> None:
        self.found: Index = {}
        self.repeats: list[tuple[Path, Span]] = []
        self._lengths: dict[Path, int] = {}
        self._headers: set[Path] = set()
        self._values: set[Path] = set()

    def build_index(self, text: str) -> Index:
        for child in parse_syntax_tree(text).children:
            if child.type == "pair":
                self._record_key_value_positions([((), child)])
            elif child.type in _HEADERS:
                here = self._record_header_position(child)
                self._record_key_value_positions([(here, pair) for pair in child.children if pair.type == "pair"])
        return self.found

    def _record_header_position(self, table: Node) -> Path:
        """Record the position of a [table] or [[table]] header, and return the table's path."""
        key = next((c for c in table.children if c.type in _KEYS), None)
        closing = next((c for c in table.children if c.type in ("]", "]]")), None)
        if key is None:
            return ("",)
        header = (*table.start_point, *(closing or key).end_point)
        parts = list(split_dotted_key(key))
        here: Path = ()
        for position, (name, node) in enumerate(parts):
            here = (*here, name)
            last = position == len(parts) - 1
            self.found.setdefault(here, (_get_span(node), header))
            if last and here in self._values:
                self.repeats.append((here, header))
            if last and table.type == "table_array_element":
                number = self._lengths.get(here, 0)
                self._lengths[here] = number + 1
                here = (*here, number)
                self.found[here] = (_get_span(node), header)
            elif here in self._lengths and not last:
                here = (*here, self._lengths[here] - 1)
        if table.type == "table":
            if here in self._headers:
                self.repeats.append((here, header))
            self._headers.add(here)
        return here

    def _record_key_value_positions(self, pairs: list[tuple[Path, Node]]) -> None:
        """Record the positions of TOML key/value pairs and their nested values.

        This does not use recursion, because deep nesting could exhaust the stack.
        """
        todo = list(reversed(pairs))
        while todo:
            here, pair = todo.pop()
            children = [c for c in pair.children if c.is_named and c.type != "comment"]
            if len(children) < 2 or children[0].type not in _KEYS:
                continue
            key, value = children[:2]
            names = list(split_dotted_key(key))
            for name, node in names[:-1]:
                here = (*here, name)
                self.found.setdefault(here, (_get_span(node), _get_span(node)))
            name, node = names[-1]
            here = (*here, name)
            if here in self.found:
                self.repeats.append((here, _get_span(node)))
            self.found.setdefault(here, (_get_span(node), _get_span(value)))
            self._values.add(here)
            todo.extend(reversed(self._record_value_positions(here, value)))

    def _record_value_positions(self, here: Path, value: Node) -> list[tuple[Path, Node]]:
        """Record the positions of a TOML array's items.

        Return the key/value pairs of inline tables, which the caller must record.
        """
        pairs: list[tuple[Path, Node]] = []
        todo = [(here, value)]
        while todo:
            here, value = todo.pop()
            if value.type == "inline_table":
                pairs += [(here, child) for child in value.children if child.type == "pair"]
            elif value.type == "array":
                items = [c for c in value.children if c.is_named and c.type != "comment"]
                for number, item in enumerate(items):
                    self.found[(*here, number)] = (_get_span(item), _get_span(item))
                    todo.append(((*here, number), item))
        return pairs


def _get_span(node: Node) -> Span:
    return (*node.start_point, *node.end_point)


def split_dotted_key(key: Node) -> Iterator[tuple[str, Node]]:
    """Yield the name and the syntax node of each part of a dotted key."""
    stack = [key]
    while stack:
        node = stack.pop()
        if node.type == "dotted_key":
            stack.extend(reversed([c for c in node.children if c.type in _KEYS]))
        else:
            yield _unquote_key(node), node


def _unquote_key(key: Node) -> str:
    text = (key.text or b"").decode(errors="replace")
    if key.type != "quoted_key":
        return text
    try:
        return next(iter(tomllib.loads(text + " = 0")))
    except tomllib.TOMLDecodeError:
        return text
