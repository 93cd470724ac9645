"""Reads the source files of a description from a git revision.

Source files are the files that a description names, such as `source` in [[file]]. The base class resolves symbolic
links and enforces the limits, and calls the methods here to access the files.
"""

import os
import subprocess
from functools import cached_property, lru_cache
from pathlib import Path
from typing import NamedTuple

from pvegen.describe.parsing.source_folder import SourceFolder
from pvegen.support.git import run_git


class _TreeEntry(NamedTuple):
    """The columns of `git ls-tree -l` before the path. The mode is octal, and a folder's size is "-".

    `repository` is the folder in which git finds the object.
    """

    mode: str
    type: str
    object_id: str
    size: str
    repository: Path


class CommittedFolder(SourceFolder):
    """A description's folder as it is at a git revision. A submodule is at the commit that the revision records."""

    def __init__(self, folder: Path, revision: str) -> None:
        self._folder, self._revision = folder, revision

    @cached_property
    def _entries(self) -> dict[str, _TreeEntry]:
        """Everything in the folder, by path. The contents of a submodule are added when they are needed."""
        root = _TreeEntry(mode="040000", type="tree", object_id="", size="-", repository=self._folder)
        return {".": root} | self._list_tree(f"{self._revision}:./", prefix="")

    def _list_tree(self, tree: str, prefix: str) -> dict[str, _TreeEntry]:
        repository = self._folder / prefix
        listing = _run_git(repository, "ls-tree", "-rtlz", "--full-tree", "--end-of-options", tree)
        entries = {}
        for line in listing.split(b"\0")[:-1]:
            columns, _, path = os.fsdecode(line).partition("\t")
            mode, kind, object_id, size = columns.split()
            entries[prefix + path] = _TreeEntry(mode, kind, object_id, size, repository)
        return entries

    def _get_mode_and_size(self, path: str) -> tuple[int, int]:
        parent = path.rpartition("/")[0]
        if path not in self._entries and parent in self._entries and self._entries[parent].type == "commit":
            self._entries.update(self._list_tree(self._entries[parent].object_id, prefix=f"{parent}/"))
        if path not in self._entries:
            raise OSError(f"it is not committed at {self._revision}")
        entry = self._entries[path]
        size = int(entry.size) if entry.size.isdigit() else 0
        return int(entry.mode, 8), size

    def _read_link(self, path: str) -> str:
        return os.fsdecode(self._read_bytes(path))

    def _read_bytes(self, path: str) -> bytes:
        entry = self._entries[path]
        return _read_blob(entry.repository, entry.object_id)


@lru_cache(maxsize=128)
def _read_blob(repository: Path, object_id: str) -> bytes:
    """Returns a file's content. Many commits and many descriptions share the same included files."""
    return _run_git(repository, "cat-file", "blob", object_id)


def _run_git(folder: Path, *arguments: str) -> bytes:
    try:
        result = run_git(folder, *arguments)
    except subprocess.TimeoutExpired as error:
        raise OSError(str(error)) from error
    if result.returncode != 0:
        raise OSError(result.stderr.decode(errors="replace").strip().split("\n")[0])
    return result.stdout
