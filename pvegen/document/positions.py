"""Finds the position of each key and value in a TOML text. tomllib returns values without positions."""

import tomllib
from collections.abc import Iterator

import tree_sitter_toml
from tree_sitter import Language, Node, Parser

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
    return _PositionIndexer().build_index(text)


def find_repeated_key(text: str) -> tuple[Path, Span, Span] | None:
    """Find the first key or table that a TOML text defines twice.

    Return (its key path, the position of the repetition, the position of the original).
    """
    indexer = _PositionIndexer()
    index = indexer.build_index(text)
    if not indexer.repeats:
        return None
    path, repetition = indexer.repeats[0]
    original, _ = index[path]
    return path, repetition, original


def collect_comments(text: str) -> dict[int, str]:
    """Return the comments of a TOML text, indexed by row."""
    comments, todo = {}, [parse_syntax_tree(text)]
    while todo:
        node = todo.pop()
        if node.type == "comment":
            comments[node.start_point[0]] = (node.text or b"").decode()
        todo += node.children
    return comments


def parse_syntax_tree(text: str) -> Node:
    """Return the root of the syntax tree of a TOML text."""
    return Parser(Language(tree_sitter_toml.language())).parse(text.encode()).root_node


class _PositionIndexer:
    """Walks the syntax tree once, collecting positions in `index` and duplicate keys in `repeats`."""

    def __init__(self) -> None:
        self.index: Index = {}
        self.repeats: list[tuple[Path, Span]] = []
        self._array_lengths: dict[Path, int] = {}
        self._headers: set[Path] = set()
        self._values: set[Path] = set()

    def build_index(self, text: str) -> Index:
        for child in parse_syntax_tree(text).children:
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
        header = (*table.start_point, *(closing or key).end_point)

        parts = list(split_dotted_key(key))
        path: Path = ()
        for position, (name, node) in enumerate(parts):
            path = (*path, name)
            is_last = position == len(parts) - 1
            self.index.setdefault(path, (_get_span(node), header))
            if is_last and path in self._values:
                self.repeats.append((path, header))
            if is_last and table.type == "table_array_element":
                number = self._array_lengths.get(path, 0)
                self._array_lengths[path] = number + 1
                path = (*path, number)
                self.index[path] = (_get_span(node), header)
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
                self.index.setdefault(path, (_get_span(node), _get_span(node)))
            name, node = names[-1]
            path = (*path, name)
            if path in self.index:
                self.repeats.append((path, _get_span(node)))
            self.index.setdefault(path, (_get_span(node), _get_span(value)))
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
                    self.index[(*path, number)] = (_get_span(item), _get_span(item))
                    todo.append(((*path, number), item))
        return pairs


def _get_span(node: Node) -> Span:
    return (*node.start_point, *node.end_point)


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
