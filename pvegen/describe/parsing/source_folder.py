"""Reads the source files of a description from its folder.

A description may come from a pull request, and its source files end up in scripts. Therefore nothing outside the folder
is ever read, and neither is the metadata of version control, which can hold the CI system's access token.
"""

import os
import re
import stat
from abc import ABC, abstractmethod
from pathlib import Path

from pvegen.describe.model.kinds import InvalidValue
from pvegen.describe.model.source_file import MAX_SIZE

_MAX_LINKS = 20
# Windows and macOS ignore case. Windows also ignores trailing dots and spaces, and has short names such as GIT~1.
_METADATA = re.compile(r"(?i)\.(?:git|hg|svn|jj)[. ]*|.*~[0-9].*")
# On Windows, a link with one of these characters can name another folder, drive or stream.
_NOT_PORTABLE = re.compile(r"[\\:\0]")


class SourceFolder(ABC):
    """The folder of a description. Symbolic links are resolved here, so that disk and git give the same result."""

    def read_file(self, path: str) -> bytes:
        """Return the content of a file in the folder. Raises InvalidValue with the reason if it is not allowed."""
        try:
            resolved = self._resolve_links(path)
            mode, size = self._get_mode_and_size(resolved)
            if not stat.S_ISREG(mode):
                raise InvalidValue("source_not_regular_file")
            if size > MAX_SIZE:
                raise InvalidValue("source_too_large", limit=MAX_SIZE)
            return self._read_bytes(resolved)
        except OSError as error:
            raise InvalidValue("source_unreadable", reason=error.strerror or str(error)) from None

    def _resolve_links(self, path: str) -> str:
        """Return a relative path without links. Raises InvalidValue as soon as it leaves the folder."""
        resolved: list[str] = []
        remaining, links = path.split("/"), 0
        while remaining:
            name = remaining.pop(0)
            here = "/".join([*resolved, name])
            if name in ("", "."):
                continue
            if _METADATA.fullmatch(name) or _NOT_PORTABLE.search(name) or (name == ".." and not resolved):
                raise InvalidValue("source_outside_folder")
            if name == "..":
                resolved.pop()
            elif stat.S_ISLNK(self._get_mode_and_size(here)[0]):
                target = self._read_link(here)
                links += 1
                if target.startswith("/") or links > _MAX_LINKS:
                    raise InvalidValue("source_outside_folder")
                remaining[:0] = target.split("/")
            else:
                resolved.append(name)
        return "/".join(resolved) or "."

    @abstractmethod
    def _get_mode_and_size(self, path: str) -> tuple[int, int]:
        """Return the mode and the size of an entry, without following a link. Raises OSError."""

    @abstractmethod
    def _read_link(self, path: str) -> str:
        """Return the target of a symbolic link."""

    @abstractmethod
    def _read_bytes(self, path: str) -> bytes:
        """Return the content of a regular file."""


class DiskFolder(SourceFolder):
    """A description's folder on disk."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def _get_mode_and_size(self, path: str) -> tuple[int, int]:
        status = (self._folder / path).lstat()
        return status.st_mode, status.st_size

    def _read_link(self, path: str) -> str:
        return os.readlink(self._folder / path)

    def _read_bytes(self, path: str) -> bytes:
        with (self._folder / path).open("rb") as stream:
            return stream.read(MAX_SIZE + 1)
