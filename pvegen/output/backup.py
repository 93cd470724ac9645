"""Keeps a cluster's built folder in memory, so that a command can undo its build."""

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

from pvegen.output import lock, write_folders
from pvegen.output.folder import Folder, read_built_files


class BuildBackup:
    """The files of a built folder before and after one build."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._before: dict[str, bytes] = {}
        self._after: dict[str, bytes] = {}

    @contextlib.contextmanager
    def record_build(self) -> Iterator[None]:
        """Reads the folder at the start and at the end of a `with` block."""
        self._before = self._after = read_built_files(self._folder)
        try:
            yield
        finally:
            self._after = read_built_files(self._folder)

    def restore(self) -> None:
        """Puts the earlier files back, unless someone else has changed the folder since the build."""
        if self._before == self._after or read_built_files(self._folder) != self._after:
            return
        if self._before:
            write_folders(self._folder.parent, [Folder(self._folder.name, self._before)])
            return
        with lock.lock_folder(self._folder.parent):
            shutil.rmtree(self._folder)
        with contextlib.suppress(OSError):  # it has other clusters
            self._folder.parent.rmdir()
