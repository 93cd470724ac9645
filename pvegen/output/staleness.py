"""Compares the files in the output folder with those of a new build."""

from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
lazy import difflib

from pvegen.messages import catalogue
from pvegen.output import uncommitted
from pvegen.output.folder import Folder, list_folder_entries, read_built_file


class Difference(NamedTuple):
    """An out-of-date output file, with its content on disk and its newly built content.

    Either content is None if the file does not exist on that side. `is_local` means that the file is left from an
    earlier local build, and is no part of the repository.
    """

    path: Path
    old: bytes | None
    new: bytes | None
    is_local: bool = False

    def format_unified_diff(self) -> Iterator[str]:
        """Returns the lines of a unified diff from the file on disk to the newly built one."""
        path = catalogue.escape_unprintable(str(self.path))
        old_name = "/dev/null" if self.old is None else path
        new_name = "/dev/null" if self.new is None else f"{path} (built now)"
        old_lines, new_lines = _split_lines_for_diff(self.old), _split_lines_for_diff(self.new)
        return difflib.unified_diff(old_lines, new_lines, old_name, new_name, lineterm="")


def find_stale_files(output: Path, folders: list[Folder]) -> Iterator[Difference]:
    """Yields the files on disk that differ from what a build would write, sorted by name."""
    for folder in folders:
        place = output / folder.name
        present = set(list_folder_entries(place)) if place.is_dir() else set()
        committed = folder.files.keys() - folder.ignored
        local = uncommitted.list_local_files(place) - committed
        for name in sorted(present | committed):
            path = place / name
            old = read_built_file(path) if name in present else None
            new = folder.files.get(name)
            if old != new:
                yield Difference(path, old, new, name in local)


def _split_lines_for_diff(content: bytes | None) -> list[str]:
    """Splits file content into lines for a diff. Control characters are escaped, so that CR LF is visible."""
    if not content:
        return []
    lines = content.decode("utf-8", "backslashreplace").split("\n")
    if lines[-1] == "":
        lines.pop()
    else:
        lines[-1] += "\\ (no line break)"
    return ["".join(map(_escape_control_character, line)) for line in lines]


def _escape_control_character(character: str) -> str:
    if character.isprintable() or character == "\t":
        return character
    return ascii(character).strip("'")
