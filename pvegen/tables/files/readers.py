"""The rules of the programs that read a whole folder, such as cron and APT. They are in `readers.toml`."""

import re
from collections.abc import Sequence
from functools import cache
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from pvegen.support.cache import parse_toml_cached
from pvegen.tables.files.model import File

# These names say that no program is meant to read the file.
_PARKED_NAME = re.compile(r"\..*|README.*|.*\.disabled")


class Reader(NamedTuple):
    """What a program requires of the files that match the patterns `paths`.

    - `name`: a regular expression for the names that it reads. Without it, a name must end in `suffix`.
    - `suffix`: the ending of a corrected name.
    - `only_with`: a regular expression. The rules apply only to a content that it finds.
    - `needs`: further requirements. "final_newline" is met by adding one, and `reader_checks.py` tests the others.
    """

    program: str
    paths: Sequence[str]
    debian_only: bool = False
    name: str = ""
    suffix: str = ""
    only_with: str = ""
    needs: Sequence[str] = ()

    def reads_name(self, name: str) -> bool:
        """Return whether the program reads a file of this name."""
        if self.name:
            return re.fullmatch(self.name, name) is not None
        return name.endswith(self.suffix)

    def correct_name(self, name: str) -> str:
        """Return a similar name that the program reads."""
        stem = re.sub(r"\.[A-Za-z]+$", "", name)
        return re.sub("[^A-Za-z0-9_-]", "-", stem) + self.suffix


@cache
def _load_readers() -> list[Reader]:
    source = Path(__file__).with_suffix(".toml").read_bytes()
    return [Reader(**entry) for entry in parse_toml_cached("file-readers", source)["reader"]]


@cache
def find_readers(path: str) -> list[Reader]:
    """Return the rules for a path, of all systems."""
    parsed = PurePosixPath(path)
    return [reader for reader in _load_readers() if any(map(parsed.match, reader.paths))]


def is_meant_to_be_read(file: File) -> bool:
    """Return whether an entry is a whole file or a link, which is neither empty nor named as unused."""
    has_content = bool(file.url or file.secret or file.link or (file.data and not file.lines))
    return has_content and not _PARKED_NAME.fullmatch(file.path.rpartition("/")[2])


def needs_final_newline(path: str) -> bool:
    """Return whether the file's program ignores or rejects it if its last line has no newline."""
    return any("final_newline" in reader.needs for reader in find_readers(path))
