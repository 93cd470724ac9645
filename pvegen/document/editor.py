"""Edits a TOML text at the positions of its syntax tree, so that all other bytes stay as they are.

A path names a value, as in ("node", 0, "name"). A section is a table with a header; its syntax node has the children
bracket, key, bracket and pairs. A pair has the children key, "=" and value. An element is a pair or an array's item.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from tree_sitter import Node

from pvegen.document.positions import collect_comments, parse_syntax_tree, split_dotted_key
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value

# Two or more spaces before a comment.
_ALIGNED_COMMENT = re.compile(rb"  +(?=#)")
# Comment lines that an empty line or the end of the text follows. They belong to the table above them.
_COMMENTS_BEFORE_GAP = re.compile(rb"([ \t]*#.*\n)+(?=\n|\Z)")
# The text from the end of an element to its comma. The syntax tree lacks the trailing comma of an inline table.
_UP_TO_COMMA = re.compile(rb"(?:\s|#.*)*+(?=,)")


class TomlEditor:
    """A valid TOML text with Unix line endings. In a path, `-` and `_` are the same. New keys must be bare keys.

    A comment is deleted only with the line or the table that contains it. Each method parses the text again, so
    the methods for arrays make many edits at once.
    """

    def __init__(self, text: str) -> None:
        self._lacks_last_newline = not text.endswith("\n")
        self._data = (text.removesuffix("\n") + "\n").encode()
        self._replacements: list[tuple[int, int, bytes]] = []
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
        else:
            self._add_pair(path, value)
        self._commit()

    def rename_key(self, path: Path, name: str) -> None:
        """Replace the last part of a key."""
        *_, (_, node) = split_dotted_key(self._pairs[_normalize(path)].children[0])
        self._replace(node.start_byte, node.end_byte, _format_key((name,)).encode())
        self._commit()

    def edit_tables(self, edits: Mapping[Path, Callable[[TomlEditor, Path], None]]) -> None:
        """Let functions edit the keys of tables in arrays. No table may contain another one.

        Each function gets an editor whose text is only its table, and the path that the table has in this editor.
        """
        for path, edit in edits.items():
            if section := self._sections.get(_normalize(path)):
                start, end = self._find_line_start(section.start_byte), self._find_section_end(section)
                prefix = ""
            else:
                # An inline table needs a key to be a document of its own.
                start, end = self._values[_normalize(path)].byte_range
                prefix = "table = "

            editor = TomlEditor(prefix + self._data[start:end].decode())
            path_in_editor = next(iter(editor._sections), ("table",))
            edit(editor, path_in_editor)
            self._replace(start, end, editor.text.removeprefix(prefix).encode())
        self._commit()

    def insert_items(self, items: Mapping[Path, Sequence[Any]]) -> None:
        """Insert values or tables into arrays. A path ends with an index before any insertion.

        A missing array is created. No array may contain another one.

        For example, {("time", "servers", 0): ["a", "b"]} inserts two servers before the first one.
        """
        new_keys = {}
        for path, values in items.items():
            array, index = _normalize(path[:-1]), int(path[-1])
            if array in self._values:
                self._insert_elements(array, index, values)
            elif not isinstance(values[0], Mapping) or self._find_written_table(array) in self._values:
                new_keys[array] = list(values)
            else:
                self._insert_sections(array, index, values)
        self._commit()
        for array, values in new_keys.items():
            self.set_value(array, values)

    def delete(self, *paths: Path) -> None:
        """Delete keys, items of arrays, and tables of arrays with their nested tables."""
        wanted = set(map(_normalize, paths))
        sections = [path for path in self._sections if not wanted.isdisjoint(_list_prefixes(path))]
        values = [path for path in wanted & self._values.keys() if wanted.isdisjoint(_list_prefixes(path[:-1]))]
        # From last to first, the remaining paths stay valid if the text must be parsed in between.
        for path in sorted([*sections, *values], key=lambda deleted: self._get_table(deleted).start_byte, reverse=True):
            if path in self._sections:
                self._delete_section(self._sections[path])
            else:
                self._delete_value(path)
        self._commit()

    def delete_keeping_comments(self, path: Path) -> None:
        """Delete a key. Its comments take its place, or move above the outermost key that contains it."""
        keys = (self._pairs[prefix] for prefix in _list_prefixes(_normalize(path)) if prefix in self._pairs)
        outermost = next(keys)
        position, indent = self._find_line_start(outermost.start_byte), self._get_indent(outermost)
        comments = collect_comments(self.text).values()
        self.delete(path)
        remaining = Counter(collect_comments(self.text).values())
        deleted = (Counter(comments) - remaining).elements()
        self._insert(position, "".join(f"{indent}{comment}\n" for comment in deleted))
        self._commit()

    def move_items(self, sources: Mapping[Path, Path]) -> None:
        """Reorder the tables of an array, with their comments. The tables must have no nested tables.

        `sources` maps each new position to the present one: {("a", 0): ("a", 1), ("a", 1): ("a", 0)} swaps two tables.
        """
        spans = {path: self._list_movable_spans(_normalize(path)) for path in sources}
        # Comments move only if every table has a place for them.
        count = min(map(len, spans.values()), default=0)
        for place, source in sources.items():
            for (start, end), (source_start, source_end) in zip(spans[place][:count], spans[source], strict=False):
                self._replace(start, end, self._data[source_start:source_end])
        self._commit()

    # --- The index

    def _index(self) -> None:
        self._root = parse_syntax_tree(self._data.decode())
        self._comments: dict[int, str] | None = None
        self._sections: dict[Path, Node] = {}
        self._last_sections: dict[Path, Node] = {}  # the last section at or below each path
        self._pairs: dict[Path, Node] = {}
        self._values: dict[Path, Node] = {}
        self._index_contents((), self._root)

        # A header such as [node.ssh] refers to the last entry of the array "node".
        last_index: dict[Path, int] = {}
        for section in self._root.children:
            if section.type not in ("table", "table_array_element"):
                continue
            path: Path = ()
            for name in _read_key(section.children[1]):
                if path in last_index:
                    path = (*path, last_index[path])
                path = (*path, name)
            if section.type == "table_array_element":
                last_index[path] = last_index.get(path, -1) + 1
                path = (*path, last_index[path])
            self._sections[path] = section
            self._last_sections |= dict.fromkeys(_list_prefixes(path), section)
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
        return next((table for table in above if table in self._sections or table in self._values), ())

    def _get_table(self, path: Path) -> Node:
        return self._sections.get(path) or self._values.get(path) or self._root

    # --- Keys

    def _add_pair(self, path: Path, value: Any) -> None:
        owner = self._find_written_table(path)
        owner_keys = [key for key, pair in self._pairs.items() if pair.parent == self._get_table(owner)]
        siblings = [self._pairs[key] for key in owner_keys if key[: len(path) - 1] == path[:-1]]
        line = _format_pair(path[len(owner) :], value)

        if owner in self._values:
            self._append_elements(self._values[owner], [line])
        elif owner == path[:-1] or siblings:
            last = siblings[-1] if siblings else self._get_table(owner).children[0]
            self._insert(self._find_line_end(last.end_byte), f"{self._get_indent(last)}{line}\n")
        else:
            header = f"[{_format_key(path[:-1])}]"
            self._insert(self._find_end_of_sections(path[:-1]), f"\n{header}\n{_format_pair(path[-1:], value)}\n")

    def _delete_value(self, path: Path) -> None:
        node = self._pairs.get(path) or self._values[path]
        if self._has_own_lines(node):
            self._replace(self._find_line_start(node.start_byte), self._find_line_end(node.end_byte), b"")
        else:
            # Its neighbours share their commas and spaces with it.
            self._commit()
            self._delete_within_line(self._pairs.get(path) or self._values[path])
            self._commit()

    # --- Tables with headers

    def _insert_sections(self, array: Path, index: int, tables: Iterable[Mapping[str, Any]]) -> None:
        neighbour = self._sections.get((*array, max(index - 1, 0)))
        header_indent = pair_indent = ""
        if neighbour:
            header_indent = self._get_indent(neighbour)
            pairs = _list_elements(neighbour)
            pair_indent = self._get_indent(pairs[-1]) if pairs else header_indent

        sections = []
        for table in tables:
            lines = [f"{pair_indent}{_format_pair((key,), value)}\n" for key, value in table.items()]
            sections.append(f"{header_indent}[[{_format_key(array)}]]\n" + "".join(lines))
        text = "\n".join(sections)

        if index:
            self._insert(self._find_end_of_sections((*array, index - 1)), f"\n{text}")
        elif neighbour:
            self._insert(self._find_comments_above(neighbour), f"{text}\n")
        else:
            self._insert(self._find_end_of_sections(array[:-1]), f"\n{text}")

    def _delete_section(self, section: Node) -> None:
        start, end = self._find_line_start(section.start_byte), self._find_section_end(section)
        is_between_blank_lines = self._data.endswith(b"\n\n", 0, start) and self._data[end : end + 1] in (b"\n", b"")
        if is_between_blank_lines:
            start -= 1
        self._replace(start, end, b"")

    def _find_section_end(self, section: Node) -> int:
        """Return the end of a table's last key. Its syntax node also has the comments above the next table."""
        return self._find_line_end([section.children[0], *_list_elements(section)][-1].end_byte)

    def _find_end_of_sections(self, path: Path) -> int:
        """Return the position after a table and its nested tables, or else after the table above it."""
        if path not in self._last_sections:
            return self._find_end_of_sections(path[:-1]) if path else len(self._data)
        end = self._find_section_end(self._last_sections[path])
        own_comments = _COMMENTS_BEFORE_GAP.match(self._data, end)
        return own_comments.end() if own_comments else end

    def _find_comments_above(self, node: Node) -> int:
        """Return the start of the comment lines directly above a node, or else of its own line."""
        start = self._find_line_start(node.start_byte)
        while start and self._is_comment_line(above := self._find_line_start(start - 1)):
            start = above
        return start

    def _is_comment_line(self, start: int) -> bool:
        """Return whether a line has only a comment. A line of a multi-line string can start with `#` too."""
        line = self._data[start : self._find_line_end(start) - 1].decode().lstrip(" \t")
        if not line.startswith("#"):
            return False
        if self._comments is None:
            self._comments = collect_comments(self.text)
        return self._comments.get(self._data.count(b"\n", 0, start)) == line

    def _list_movable_spans(self, path: Path) -> list[tuple[int, int]]:
        """Return the span of a table. An inline table on its own lines also has the comments above and after it."""
        if section := self._sections.get(path):
            return [(self._find_comments_above(section), self._find_section_end(section))]
        node = self._values[path]
        if not self._has_own_lines(node):
            return [node.byte_range]
        comma = self._find_comma(node)
        end = comma + 1 if comma else node.end_byte
        above = self._find_comments_above(node), self._find_line_start(node.start_byte)
        return [node.byte_range, above, (end, self._find_line_end(end))]

    # --- Arrays and inline tables

    def _insert_elements(self, array: Path, index: int, values: Iterable[Any]) -> None:
        texts = [_format_value(value, like=self._values.get((*array, 0))) for value in values]
        following = self._values.get((*array, index))
        if following is None:
            self._append_elements(self._values[array], texts)
        elif self._has_own_lines(following):
            self._insert(self._find_comments_above(following), f"{self._join_as_lines(texts, following)},\n")
        else:
            self._insert(following.start_byte, f"{', '.join(texts)}, ")

    def _append_elements(self, parent: Node, texts: Sequence[str]) -> None:
        last = next(reversed(_list_elements(parent)), None)
        if last is None:
            self._insert(parent.start_byte + 1, ", ".join(texts))
        elif not self._has_own_lines(last):
            self._insert(last.end_byte, f", {', '.join(texts)}")
        elif self._find_comma(last):
            self._insert(self._find_line_end(last.end_byte), f"{self._join_as_lines(texts, last)},\n")
        else:
            self._insert(last.end_byte, ",")
            self._insert(self._find_line_end(last.end_byte), f"{self._join_as_lines(texts, last)}\n")

    def _join_as_lines(self, texts: Iterable[str], neighbour: Node) -> str:
        indent = self._get_indent(neighbour)
        return ",\n".join(indent + text for text in texts)

    def _delete_within_line(self, node: Node) -> None:
        """Delete an element with the comma after it, or else with the one before it. Comments in between stay."""
        assert node.parent
        start, end = node.byte_range
        earlier_commas = [child for child in node.parent.children if child.type == "," and child.start_byte < start]
        if comma := self._find_comma(node):
            rest = self._data[comma + 1 :].lstrip(b" \t")
            if rest.startswith(b"\n"):
                start = len(self._data[:start].rstrip(b" \t"))
            self._replace(start, len(self._data) - len(rest), self._data[end:comma].lstrip(b" \t"))
        elif earlier_commas:
            self._replace(
                earlier_commas[-1].start_byte, end, self._data[earlier_commas[-1].end_byte : start].rstrip(b" \t")
            )
        else:
            self._replace(start, end, b"")

    def _has_own_lines(self, node: Node) -> bool:
        """Return whether an element shares its lines only with its comma and a comment."""
        before = self._data[self._find_line_start(node.start_byte) : node.start_byte]
        after = self._data[node.end_byte : self._find_line_end(node.end_byte)].partition(b"#")[0]
        return not before.strip() and after.strip() == (b"," if self._find_comma(node) else b"")

    def _find_comma(self, element: Node) -> int | None:
        """Return the position of the comma that follows an element."""
        gap = _UP_TO_COMMA.match(self._data, element.end_byte)
        return gap.end() if gap else None

    # --- Bytes

    def _replace_value(self, node: Node, text: str) -> None:
        """Replace a value. An aligned comment after it stays in its column."""
        start, end = node.byte_range
        if gap := _ALIGNED_COMMENT.match(self._data, end):
            end = gap.end()
            old_width = len(self._data[start:end].decode())
            is_aligned = len(gap[0]) > 2
            text = f"{text}  ".ljust(old_width if is_aligned else 0)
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
        """Note a replacement for `_commit`. Until then, all positions stay valid. Replacements must not overlap."""
        self._replacements.append((start, end, data))

    def _commit(self) -> None:
        if not self._replacements:
            return
        parts, position = [], 0
        for start, end, data in sorted(self._replacements, key=lambda replacement: replacement[:2]):
            parts += [self._data[position:start], data]
            position = end
        self._data = b"".join([*parts, self._data[position:]])
        self._replacements.clear()
        self._index()


def _list_prefixes(path: Path) -> list[Path]:
    """Return a path, and those of the tables and arrays above it."""
    return [path[:length] for length in range(1, len(path) + 1)]


def _list_elements(node: Node) -> list[Node]:
    """Return the items of an array, or the pairs of a table."""
    if node.type == "array":
        return [child for child in node.named_children if child.type != "comment"]
    return [child for child in node.children if child.type == "pair"]


def _normalize(path: Path) -> Path:
    return tuple(part.replace("-", "_") if isinstance(part, str) else part for part in path)


def _read_key(key: Node) -> Path:
    return _normalize(tuple(name for name, _ in split_dotted_key(key)))


def _format_key(path: Path) -> str:
    return ".".join(part for part in _normalize(path) if isinstance(part, str))


def _format_pair(key: Path, value: Any) -> str:
    return f"{_format_key(key)} = {_format_value(value)}"


def _format_value(value: Any, like: Node | None = None) -> str:
    """Format a value. If possible, a string is spelled as `like` is: in single quotes, or as a number."""
    if isinstance(value, Mapping):
        return "{ " + ", ".join(_format_pair((key,), item) for key, item in value.items()) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_format_value, value)) + "]"
    if like is not None and like.type == "integer" and re.fullmatch("[1-9][0-9]*", str(value)):
        return str(value)
    is_literal = like is not None and (like.text or b"").startswith(b"'")
    if is_literal and isinstance(value, str) and value.isprintable() and "'" not in value:
        return f"'{value}'"
    if isinstance(value, str) and "\n" in value:
        return '"""\n' + "\n".join(_format_value(line)[1:-1] for line in value.split("\n")) + '"""'
    return format_toml_value(value).replace("\x7f", "\\u007f")
