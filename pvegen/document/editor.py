"""Edits a TOML text at the positions of its syntax tree, so that all other bytes stay as they are."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from tree_sitter import Node

from pvegen.document.positions import parse_syntax_tree, split_dotted_key
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value

_ALIGNED_COMMENT = re.compile(rb"  +(?=#)")


class TomlEditor:
    """A valid TOML text with Unix line endings. In a path, `-` and `_` are the same. New keys must be bare keys.

    A comment is deleted only with the line or the table that contains it.
    """

    def __init__(self, text: str) -> None:
        self._lacks_last_newline = not text.endswith("\n")
        self._data = text.encode() + b"\n" * self._lacks_last_newline
        self._index()

    @property
    def text(self) -> str:
        """The text with all edits so far."""
        text = self._data.decode()
        return text.removesuffix("\n") if self._lacks_last_newline else text

    def has_value(self, path: Path) -> bool:
        """Return whether a key is written in the text."""
        return _normalize(path) in self._values

    def set_value(self, path: Path, value: Any) -> None:
        """Replace a value, or add its key and any missing table."""
        path = _normalize(path)
        if node := self._values.get(path):
            self._replace_value(node, _format_value(value, like=node))
            return
        owner = self._find_written_table(path)
        pairs = [one for one, pair in self._pairs.items() if pair.parent == self._get_table(owner)]
        is_dotted = any(one[: len(path) - 1] == path[:-1] for one in pairs)
        line = _format_pair(path[len(owner) :], value)
        if owner in self._values:
            self._insert_element(self._values[owner], len(pairs), line)
        elif owner == path[:-1] or is_dotted:
            siblings = [self._pairs[one] for one in pairs if one[: len(path) - 1] == path[:-1]]
            last = siblings[-1] if siblings else self._get_table(owner).children[0]
            self._insert(self._find_line_end(last.end_byte), f"{self._get_indent(last)}{line}\n")
        else:
            header = f"[{_format_key(path[:-1])}]"
            self._insert(self._find_end_of_sections(path[:-1]), f"\n{header}\n{_format_pair(path[-1:], value)}\n")

    def rename_key(self, path: Path, name: str) -> None:
        """Replace the last part of a key."""
        *_, (_, node) = split_dotted_key(self._pairs[_normalize(path)].children[0])
        self._replace(node.start_byte, node.end_byte, _format_key((name,)).encode())

    def insert_item(self, path: Path, value: Any) -> None:
        """Insert a value or a table into an array. The path ends with its index. A missing array is created."""
        array, index = _normalize(path[:-1]), int(path[-1])
        if node := self._values.get(array):
            self._insert_element(node, index, _format_value(value, like=self._values.get((*array, 0))))
        elif not isinstance(value, Mapping) or self._find_written_table(array) in self._values:
            self.set_value(array, [value])
        else:
            self._insert_section(array, index, value)

    def delete(self, path: Path) -> None:
        """Delete a key, an item of an array, or a table of an array with its nested tables."""
        path = _normalize(path)
        node = self._pairs.get(path) or self._values.get(path)
        if node is None:
            for inner in reversed([one for one in self._sections if one[: len(path)] == path]):
                self._delete_section(self._sections[inner])
        elif node.parent and node.parent.type in ("array", "inline_table"):
            self._delete_element(node.parent, node)
        else:
            self._replace(self._find_line_start(node.start_byte), self._find_line_end(node.end_byte), b"")

    def swap_items(self, first: Path, second: Path) -> None:
        """Exchange two tables of an array, with their comments. They must have no nested tables."""
        spans = [self._list_movable_spans(_normalize(path)) for path in (first, second)]
        moves = [(a, self._data[slice(*b)]) for pair in zip(*spans, strict=False) for a, b in (pair, pair[::-1])]
        for (start, end), data in sorted(moves, reverse=True):
            self._data = self._data[:start] + data + self._data[end:]
        self._index()

    # --- The index

    def _index(self) -> None:
        self._root = parse_syntax_tree(self._data.decode())
        self._sections: dict[Path, Node] = {}
        self._pairs: dict[Path, Node] = {}
        self._values: dict[Path, Node] = {}
        self._index_contents((), self._root)
        last_index: dict[Path, int] = {}
        for section in (one for one in self._root.children if one.type in ("table", "table_array_element")):
            path: Path = ()
            for name in _read_key(section.children[1]):
                path = (*path, last_index[path], name) if path in last_index else (*path, name)
            if section.type == "table_array_element":
                last_index[path] = last_index.get(path, -1) + 1
                path = (*path, last_index[path])
            self._sections[path] = section
            self._index_contents(path, section)

    def _index_contents(self, path: Path, node: Node) -> None:
        for number, element in enumerate(_list_elements(node)):
            here, value = (*path, number), element
            if element.type == "pair":
                here, value = (*path, *_read_key(element.children[0])), element.children[2]
                self._pairs[here] = element
            self._values[here] = value
            self._index_contents(here, value)

    def _find_written_table(self, path: Path) -> Path:
        """Return the nearest table above a path that has a header or braces, or else the root."""
        above = (path[:length] for length in range(len(path) - 1, 0, -1))
        return next((one for one in above if one in self._sections or one in self._values), ())

    def _get_table(self, path: Path) -> Node:
        return self._sections.get(path) or self._values.get(path) or self._root

    # --- Tables with headers

    def _insert_section(self, array: Path, index: int, values: Mapping[str, Any]) -> None:
        neighbour = self._sections.get((*array, max(index - 1, 0)))
        indents = [self._get_indent(one) for one in (neighbour, *_list_elements(neighbour))] if neighbour else [""]
        text = f"{indents[0]}[[{_format_key(array)}]]\n"
        text += "".join(f"{indents[-1]}{_format_pair((key,), value)}\n" for key, value in values.items())
        if neighbour and not index:
            self._insert(self._find_comments_above(neighbour), f"{text}\n")
        else:
            self._insert(self._find_end_of_sections((*array, index - 1) if index else array[:-1]), f"\n{text}")

    def _delete_section(self, section: Node) -> None:
        start, end = self._find_line_start(section.start_byte), self._find_section_end(section)
        if self._data.endswith(b"\n\n", 0, start) and self._data[end : end + 1] in (b"\n", b""):
            start -= 1
        self._replace(start, end, b"")

    def _find_section_end(self, section: Node) -> int:
        """Return the end of a table's last key. Its syntax node also has the comments above the next table."""
        return self._find_line_end([section.children[0], *_list_elements(section)][-1].end_byte)

    def _find_end_of_sections(self, path: Path) -> int:
        """Return the position after a table and its nested tables, or else after the table above it."""
        inner = [section for one, section in self._sections.items() if path and one[: len(path)] == path]
        if not inner:
            return self._find_end_of_sections(path[:-1]) if path else len(self._data)
        end = self._find_section_end(inner[-1])
        own_comments = re.match(rb"([ \t]*#.*\n)+(?=\n|\Z)", self._data[end:])
        return end + (own_comments.end() if own_comments else 0)

    def _find_comments_above(self, node: Node) -> int:
        """Return the start of the comment lines directly above a node, or else of its own line."""
        start = self._find_line_start(node.start_byte)
        while start and self._is_comment_line(above := self._find_line_start(start - 1)):
            start = above
        return start

    def _is_comment_line(self, start: int) -> bool:
        """Return whether a line has only a comment. A line of a multi-line string can start with `#` too."""
        end = self._find_line_end(start)
        first = end - len(self._data[start:end].lstrip(b" \t"))
        node = self._root.descendant_for_byte_range(first, first + 1)
        return node is not None and node.type == "comment"

    def _list_movable_spans(self, path: Path) -> list[tuple[int, int]]:
        """Return the span of a table. An inline table on its own lines also has the comments above and after it."""
        if section := self._sections.get(path):
            return [(self._find_comments_above(section), self._find_section_end(section))]
        node = self._values[path]
        if not self._has_own_lines(node):
            return [node.byte_range]
        end = (_find_comma(node) or node).end_byte
        above = self._find_comments_above(node), self._find_line_start(node.start_byte)
        return [node.byte_range, above, (end, self._find_line_end(end))]

    # --- Arrays and inline tables

    def _insert_element(self, parent: Node, index: int, text: str) -> None:
        elements = _list_elements(parent)
        if not elements:
            self._insert(parent.start_byte + 1, text)
            return
        neighbour = elements[min(index, len(elements) - 1)]
        line = self._get_indent(neighbour) + text
        if index < len(elements) and self._has_own_lines(neighbour):
            self._insert(self._find_comments_above(neighbour), f"{line},\n")
        elif index < len(elements):
            self._insert(neighbour.start_byte, f"{text}, ")
        elif not self._has_own_lines(neighbour):
            self._insert(neighbour.end_byte, f", {text}")
        elif _find_comma(neighbour):
            self._insert(self._find_line_end(neighbour.end_byte), f"{line},\n")
        else:
            start, end = neighbour.end_byte, self._find_line_end(neighbour.end_byte)
            self._replace(start, end, b"," + self._data[start:end] + f"{line}\n".encode())

    def _delete_element(self, parent: Node, node: Node) -> None:
        start, end = node.byte_range
        earlier = [one for one in parent.children if one.type == "," and one.start_byte < start]
        if self._has_own_lines(node):
            self._replace(self._find_line_start(start), self._find_line_end(end), b"")
        elif comma := _find_comma(node):
            rest = self._data[comma.end_byte :].lstrip(b" \t")
            if rest.startswith(b"\n"):
                start = len(self._data[:start].rstrip(b" \t"))
            self._replace(start, len(self._data) - len(rest), self._data[end : comma.start_byte].lstrip(b" \t"))
        elif earlier:
            self._replace(earlier[-1].start_byte, end, self._data[earlier[-1].end_byte : start].rstrip(b" \t"))
        else:
            self._replace(start, end, b"")

    def _has_own_lines(self, node: Node) -> bool:
        """Return whether an element shares its lines only with its comma and a comment."""
        before = self._data[self._find_line_start(node.start_byte) : node.start_byte]
        after = self._data[node.end_byte : self._find_line_end(node.end_byte)].partition(b"#")[0]
        return not before.strip() and after.strip() == (b"," if _find_comma(node) else b"")

    # --- Bytes

    def _replace_value(self, node: Node, text: str) -> None:
        """Replace a value. An aligned comment after it stays in its column."""
        start, end = node.byte_range
        if gap := _ALIGNED_COMMENT.match(self._data, end):
            end = gap.end()
            text = f"{text}  ".ljust(len(self._data[start:end].decode()) if len(gap[0]) > 2 else 0)
        self._replace(start, end, text.encode())

    def _find_line_start(self, position: int) -> int:
        return self._data.rfind(b"\n", 0, position) + 1

    def _find_line_end(self, position: int) -> int:
        return self._data.index(b"\n", position) + 1

    def _get_indent(self, node: Node) -> str:
        return self._data[self._find_line_start(node.start_byte) : node.start_byte].decode()

    def _insert(self, position: int, text: str) -> None:
        self._replace(position, position, text.encode())

    def _replace(self, start: int, end: int, data: bytes) -> None:
        self._data = self._data[:start] + data + self._data[end:]
        self._index()


def _list_elements(node: Node) -> list[Node]:
    """Return the items of an array, or the pairs of a table."""
    if node.type == "array":
        return [child for child in node.named_children if child.type != "comment"]
    return [child for child in node.children if child.type == "pair"]


def _find_comma(element: Node) -> Node | None:
    """Return the comma that follows an element."""
    following = element.next_sibling
    while following and following.type == "comment":
        following = following.next_sibling
    return following if following and following.type == "," else None


def _normalize(path: Path) -> Path:
    return tuple(part.replace("-", "_") if isinstance(part, str) else part for part in path)


def _read_key(key: Node) -> Path:
    return _normalize(tuple(name for name, _ in split_dotted_key(key)))


def _format_key(path: Path) -> str:
    return ".".join(part for part in _normalize(path) if isinstance(part, str))


def _format_pair(key: Path, value: Any) -> str:
    return f"{_format_key(key)} = {_format_value(value)}"


def _format_value(value: Any, like: Node | None = None) -> str:
    """Format a value on one line. If possible, a string is spelled as `like` is: in single quotes, or as a number."""
    if isinstance(value, Mapping):
        return "{ " + ", ".join(_format_pair((key,), item) for key, item in value.items()) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_format_value, value)) + "]"
    if like is not None and like.type == "integer" and re.fullmatch("[1-9][0-9]*", str(value)):
        return str(value)
    is_literal = like is not None and (like.text or b"").startswith(b"'")
    if is_literal and isinstance(value, str) and value.isprintable() and "'" not in value:
        return f"'{value}'"
    return format_toml_value(value).replace("\x7f", "\\u007f")
