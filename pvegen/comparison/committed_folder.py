"""Reads the source files of a description from a git revision."""

from __future__ import annotations

import os
import subprocess
from functools import cached_property
from pathlib import Path

from pvegen.describe.parsing.source_folder import SourceFolder
from pvegen.support.git import run_git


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
        try:
            result = run_git(self._folder, *arguments)
        except subprocess.TimeoutExpired as error:
            raise OSError(str(error)) from error
        if result.returncode != 0:
            raise OSError(result.stderr.decode(errors="replace").strip().split("\n")[0])
        return result.stdout
