"""The text of a description, with the position of each key and value."""

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

lazy from pvegen.document import positions

Path = tuple[str | int, ...]
"""The keys and array indexes that lead to a value, such as ("node", 0, "name")."""


class Place(NamedTuple):
    """A range in the text. Lines and columns count from 1, columns are in characters, and the end is exclusive."""

    line: int
    column: int
    end_line: int
    end_column: int


class Origin(NamedTuple):
    """The file in which a key is written, and the key's path in that file."""

    source: Source
    path: Path


class Source:
    """The text of one description file, with the positions needed for error messages.

    - `name`: the file name shown in messages.
    - `text`: the content, or None if the file could not be read.
    - `parsed`: the text that was parsed, if syntax errors had to be repaired first.
    - `repaired`: for each repaired line of `parsed` (from 1), the position of its value in `text`.
    - `rows`: for each line of `parsed`, the index of the corresponding line of `text`, if the two differ.
    - `folder`: for an included file, its folder inside that of the main file, with a final slash.
    """

    def __init__(
        self,
        name: str,
        text: str | None,
        parsed: str | None = None,
        repaired: Mapping[int, Place] | None = None,
        rows: list[int] | None = None,
    ) -> None:
        self.name = name
        self.text = text
        self.folder = ""
        self._parsed = text if parsed is None else parsed
        self._repaired = repaired or {}
        self._rows = rows
        self._aliases: dict[Path, tuple[Path, Path]] = {}

    @property
    def is_repaired(self) -> bool:
        """Whether syntax errors were repaired before parsing. They have already been reported."""
        return bool(self._repaired)

    @cached_property
    def lines(self) -> list[str]:
        """The lines of the text, without line endings."""
        return (self.text or "").split("\n")

    def list_files(self) -> list[Source]:
        """Return the main file and the files that it includes."""
        return [self]

    def find_origin(self, path: Path) -> Origin:
        """Return where a key is written. An omitted key belongs to the file that has the nearest enclosing table."""
        return Origin(self, path)

    def locate(self, path: Path, part: str = "value", inside: tuple[int, int] | None = None) -> Place:
        """Return the line and column range of a key or value in the description file.

        `part` is "key" or "value". `inside` narrows a string value to a range of characters (from 0, end exclusive). A
        table is located at its header. An omitted key is located at the nearest enclosing table, or else at the start
        of the file.
        """
        path = self._resolve_path_alias(path)
        while path not in self._positions:
            if not path:
                return Place(1, 1, 1, 1)
            path, part, inside = path[:-1], "value", None

        key, value = self._positions[path]
        value_row, _, _, _ = value
        if part == "value" and value_row + 1 in self._repaired:
            return self._repaired[value_row + 1]
        place = self._convert_span_to_place(key if part == "key" else value)
        return place if inside is None else self._narrow_to_substring(place, inside)

    def has_path(self, path: Path) -> bool:
        """Return whether a key or table appears in the text."""
        return self._resolve_path_alias(path) in self._positions

    def get_written_key(self, path: Path) -> str:
        """Return the last key of a path, with `-` or `_` as the text has it."""
        meant = _get_last_key(path)
        written = _get_last_key(self._find_written_path(path))
        return written if written.replace("-", "_") == meant.replace("-", "_") else meant

    def add_path_alias(self, meant: Path, table: Path, *parts: str | int) -> None:
        """Record where a misspelled table or key is in the file, so that errors about the correct path point there.

        `meant` is the correct key path. The misspelled one is `parts` inside `table`.
        """
        self._aliases[meant] = table, parts

    def _find_written_path(self, path: Path) -> Path:
        return self._resolve_path_alias(path)

    def _resolve_path_alias(self, path: Path) -> Path:
        if not self._aliases:
            return path
        for length in range(len(path), 0, -1):
            if path[:length] in self._aliases:
                table, parts = self._aliases[path[:length]]
                return (*self._resolve_path_alias(table), *parts, *path[length:])
        return path

    @cached_property
    def _positions(self) -> dict[Path, tuple[tuple[int, int, int, int], tuple[int, int, int, int]]]:
        return positions.index_key_positions(self._parsed or "")

    def _convert_span_to_place(self, span: tuple[int, int, int, int]) -> Place:
        """Convert a parser span (rows from 0, columns in bytes) to a Place."""
        row, start, end_row, end = span
        if self._rows is not None:
            row, end_row = self._rows[row], self._rows[end_row]
        return Place(row + 1, self._byte_to_column(row, start), end_row + 1, self._byte_to_column(end_row, end))

    def _byte_to_column(self, row: int, byte: int) -> int:
        line = self.lines[row].encode() if row < len(self.lines) else b""
        return len(line[:byte].decode(errors="replace")) + 1

    def _narrow_to_substring(self, place: Place, inside: tuple[int, int]) -> Place:
        """Return the position of a substring, or of the entire string if it has escapes or several lines."""
        raw = self.lines[place.line - 1][place.column - 1 : place.end_column - 1]
        if place.line != place.end_line or "\\" in raw or raw.startswith(('"""', "'''")):
            return place
        offset = place.column + (1 if raw.startswith(('"', "'")) else 0)
        return Place(place.line, offset + inside[0], place.line, offset + inside[1])


class MergedSource(Source):
    """A description with included files. Its key paths are those of the merged data.

    `origins` has the origin of the root, and of each value or table that the merge has moved or renamed.
    """

    def __init__(self, main: Source, included: Sequence[Source], origins: Mapping[Path, Origin]) -> None:
        super().__init__(main.name, main.text)
        self._files = [main, *included]
        self._origins = origins

    @property
    def is_repaired(self) -> bool:
        """Whether syntax errors were repaired in any file."""
        return any(file.is_repaired for file in self._files)

    def list_files(self) -> list[Source]:
        """Return the main file and the files that it includes."""
        return self._files

    def find_origin(self, path: Path) -> Origin:
        """Return where a key is written. An omitted key belongs to the file that has the nearest enclosing table."""
        path = self._resolve_path_alias(path)
        length = next(length for length in range(len(path), -1, -1) if path[:length] in self._origins)
        source, written = self._origins[path[:length]]
        return Origin(source, (*written, *path[length:]))

    def locate(self, path: Path, part: str = "value", inside: tuple[int, int] | None = None) -> Place:
        """Return the position of a key or value in the file that `find_origin` names."""
        source, written = self.find_origin(path)
        return source.locate(written, part, inside)

    def has_path(self, path: Path) -> bool:
        """Return whether a key or table appears in one of the files."""
        source, written = self.find_origin(path)
        return source.has_path(written)

    def _find_written_path(self, path: Path) -> Path:
        return self.find_origin(path).path


def _get_last_key(path: Path) -> str:
    return next((part for part in reversed(path) if isinstance(part, str)), "")
