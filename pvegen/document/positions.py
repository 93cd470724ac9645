"""Finds the position of each key and value in a TOML text. tomllib returns values without positions."""

import re
import tomllib
from bisect import bisect_right
from collections.abc import Iterator

import tree_sitter_toml
from tree_sitter import Language, Node, Parser

from pvegen.document.toml import ESCAPE, scan_tokens

Path = tuple[str | int, ...]
"""The keys and array indexes that lead to a value, such as ("node", 0, "name")."""
Span = tuple[int, int, int, int]
"""The row and column of a start, and those of the end."""
Index = dict[Path, tuple[Span, Span]]

_KEYS = frozenset({"bare_key", "quoted_key", "dotted_key"})
_HEADERS = frozenset({"table", "table_array_element"})


def index_key_positions(text: str) -> Index:
    """Map each key path in a TOML text to the positions of the key and of its value.

    Rows count from 0, and columns are in bytes. A table's value position is its header. For a repeated key, the first
    occurrence is used.
    """
    return _PositionIndexer(text).build_index()


def find_repeated_key(text: str) -> tuple[Path, Span, Span] | None:
    """Find the first key or table that a TOML text defines twice.

    Return (its key path, the position of the repetition, the position of the original).
    """
    indexer = _PositionIndexer(text)
    index = indexer.build_index()
    if not indexer.repeats:
        return None
    path, repetition = indexer.repeats[0]
    original, _ = index[path]
    return path, repetition, original


def collect_comments(text: str) -> dict[int, str]:
    """Return the comments of a TOML text, indexed by row."""
    comments, row = {}, 0
    for token, _ in scan_tokens(text):
        if token[0].startswith("#"):
            comments[row] = token[0]
        row += token[0].count("\n")
    return comments


def parse_syntax_tree(text: str) -> Node:
    """Return the root of the syntax tree of a TOML text. Its byte offsets are those of the text, but its rows are not.

    The tree lacks the comments and the trailing commas of inline tables.
    """
    return Parser(Language(tree_sitter_toml.language())).parse(_mask_toml_1_1(text).encode()).root_node


def _mask_toml_1_1(text: str) -> str:
    """Replace the syntax that TOML 1.1 has added, and that the grammar lacks, by TOML 1.0 with as many bytes."""
    characters = list(text)
    comma = None  # the last comma, while only comments and blanks follow it
    position = 0
    for token, brace in scan_tokens(text):
        start, end = token.span()
        if comma is not None and text[position:start].strip():
            comma = None
        position = end

        if token[0][0] in "#\n":
            if brace is not None:
                characters[start:end] = (" " * len(character.encode()) for character in token[0])
            continue
        if token[0] == "}" and comma is not None:
            characters[comma] = " "
        elif token[0][0].isdigit():
            characters[start:end] = "1" * (end - start)
        elif token[0].startswith('"'):
            for escape in ESCAPE.finditer(text, start, end):
                if escape[0].startswith((r"\e", r"\x")):
                    characters[escape.start() + 1] = "t"
        comma = start if token[0] == "," else None
    return "".join(characters)


class _PositionIndexer:
    """Walks the syntax tree once, collecting positions in `index` and duplicate keys in `repeats`."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._line_starts = [0, *(newline.end() for newline in re.finditer(b"\n", text.encode()))]
        self.index: Index = {}
        self.repeats: list[tuple[Path, Span]] = []
        self._array_lengths: dict[Path, int] = {}
        self._headers: set[Path] = set()
        self._values: set[Path] = set()

    def build_index(self) -> Index:
        for child in parse_syntax_tree(self._text).children:
            if child.type == "pair":
                self._record_key_value_positions([((), child)])
            elif child.type in _HEADERS:
                path = self._record_header_position(child)
                self._record_key_value_positions([(path, pair) for pair in child.children if pair.type == "pair"])
        return self.index

    def _record_header_position(self, table: Node) -> Path:
        """Record the position of a [table] or [[table]] header, and return the table's path."""
        key = next((child for child in table.children if child.type in _KEYS), None)
        closing = next((child for child in table.children if child.type in ("]", "]]")), None)
        if key is None:
            return ("",)
        header = (*self._locate_byte(table.start_byte), *self._locate_byte((closing or key).end_byte))

        parts = list(split_dotted_key(key))
        path: Path = ()
        for position, (name, node) in enumerate(parts):
            path = (*path, name)
            is_last = position == len(parts) - 1
            self.index.setdefault(path, (self._get_span(node), header))
            if is_last and path in self._values:
                self.repeats.append((path, header))
            if is_last and table.type == "table_array_element":
                number = self._array_lengths.get(path, 0)
                self._array_lengths[path] = number + 1
                path = (*path, number)
                self.index[path] = (self._get_span(node), header)
            elif path in self._array_lengths and not is_last:
                path = (*path, self._array_lengths[path] - 1)

        if table.type == "table":
            if path in self._headers:
                self.repeats.append((path, header))
            self._headers.add(path)
        return path

    def _record_key_value_positions(self, pairs: list[tuple[Path, Node]]) -> None:
        """Record the positions of TOML key/value pairs and their nested values.

        This does not use recursion, because deep nesting could exhaust the stack.
        """
        todo = list(reversed(pairs))
        while todo:
            path, pair = todo.pop()
            children = [child for child in pair.children if child.is_named and child.type != "comment"]
            if len(children) < 2 or children[0].type not in _KEYS:
                continue
            key, value = children[:2]
            names = list(split_dotted_key(key))
            for name, node in names[:-1]:
                path = (*path, name)
                self.index.setdefault(path, (self._get_span(node), self._get_span(node)))
            name, node = names[-1]
            path = (*path, name)
            if path in self.index:
                self.repeats.append((path, self._get_span(node)))
            self.index.setdefault(path, (self._get_span(node), self._get_span(value)))
            self._values.add(path)
            todo.extend(reversed(self._record_value_positions(path, value)))

    def _record_value_positions(self, path: Path, value: Node) -> list[tuple[Path, Node]]:
        """Record the positions of a TOML array's items.

        Return the key/value pairs of inline tables, which the caller must record.
        """
        pairs: list[tuple[Path, Node]] = []
        todo = [(path, value)]
        while todo:
            path, value = todo.pop()
            if value.type == "inline_table":
                pairs += [(path, child) for child in value.children if child.type == "pair"]
            elif value.type == "array":
                items = [child for child in value.children if child.is_named and child.type != "comment"]
                for number, item in enumerate(items):
                    self.index[(*path, number)] = (self._get_span(item), self._get_span(item))
                    todo.append(((*path, number), item))
        return pairs

    def _get_span(self, node: Node) -> Span:
        return (*self._locate_byte(node.start_byte), *self._locate_byte(node.end_byte))

    def _locate_byte(self, offset: int) -> tuple[int, int]:
        row = bisect_right(self._line_starts, offset) - 1
        return row, offset - self._line_starts[row]


def split_dotted_key(key: Node) -> Iterator[tuple[str, Node]]:
    """Yield the name and the syntax node of each part of a dotted key."""
    stack = [key]
    while stack:
        node = stack.pop()
        if node.type == "dotted_key":
            stack.extend(reversed([child for child in node.children if child.type in _KEYS]))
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
