"""Reads the source files of a description from its folder, on disk or at a git revision.

A description may come from a pull request, and its source files end up in scripts. Therefore nothing outside the folder
is ever read, and neither is the metadata of version control, which can hold the CI system's access token.
"""

from __future__ import annotations

import os
import re
import stat
import subprocess
from abc import ABC, abstractmethod
from functools import cached_property
from pathlib import Path

from pvegen.describe.model.kinds import InvalidValue
from pvegen.describe.model.source_file import MAX_SIZE
from pvegen.git import run_git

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
                raise InvalidValue("PVE763")
            if size > MAX_SIZE:
                raise InvalidValue("PVE764", limit=MAX_SIZE)
            return self._read_bytes(resolved)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise InvalidValue("PVE761", reason=getattr(error, "strerror", None) or str(error)) from None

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
                raise InvalidValue("PVE762")
            if name == "..":
                resolved.pop()
            elif stat.S_ISLNK(self._get_mode_and_size(here)[0]):
                target, links = self._read_link(here), links + 1
                if target.startswith("/") or links > _MAX_LINKS:
                    raise InvalidValue("PVE762")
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


class CommittedFolder(SourceFolder):
    """A description's folder as it is at a git revision."""

    def __init__(self, folder: Path, revision: str) -> None:
        self._folder, self._revision = folder, revision

    @cached_property
    def _entries(self) -> dict[str, list[str]]:
        """The mode, type, object ID and size of everything in the folder, by path."""
        listing = self._run_git("ls-tree", "-rtlz", "--full-tree", "--end-of-options", f"{self._revision}:./")
        entries = (os.fsdecode(entry).partition("\t") for entry in listing.split(b"\0")[:-1])
        return {".": ["040000", "tree", "", "-"]} | {path: head.split() for head, _, path in entries}

    def _get_mode_and_size(self, path: str) -> tuple[int, int]:
        if path not in self._entries:
            raise OSError(f"it is not committed at {self._revision}")
        mode, _, _, size = self._entries[path]
        return int(mode, 8), int(size) if size.isdigit() else 0

    def _read_link(self, path: str) -> str:
        return os.fsdecode(self._read_bytes(path))

    def _read_bytes(self, path: str) -> bytes:
        return self._run_git("cat-file", "blob", self._entries[path][2])

    def _run_git(self, *arguments: str) -> bytes:
        result = run_git(self._folder, *arguments)
        if result.returncode != 0:
            raise OSError(result.stderr.decode(errors="replace").strip().split("\n")[0])
        return result.stdout
