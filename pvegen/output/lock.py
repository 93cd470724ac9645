"""Locks a folder, so that only one process at a time works in it.

The lock is released when its process dies. Unix uses flock(2) on the folder. Windows uses a lock file that is deleted
when it is closed. On a file system that supports neither, the folder is not locked.
"""

from __future__ import annotations

import contextlib
import errno
import os
import time
from collections.abc import Iterator
from pathlib import Path

try:
    import fcntl
except ImportError:  # Windows
    fcntl = None  # type: ignore[assignment]

PREFIX = ".pvegen-"
"""The name prefix of temporary files and folders that exist only during a build."""

LIMIT = 60.0
"""How long to wait for another process to release the lock, in seconds."""

_FILE = f"{PREFIX}lock"


@contextlib.contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Locks a folder for the duration of a `with` block. Raises BlockingIOError if the wait times out.

    A missing folder is created, with its parents, and removed again if it stays empty.
    """
    created_folders = [path for path in (folder, *folder.parents) if not path.exists()]
    deadline = time.monotonic() + LIMIT
    while (cleanup := _try_lock(folder, created_folders)) is None:
        if time.monotonic() > deadline:
            raise BlockingIOError(errno.EAGAIN, "another build is writing there")
        time.sleep(0.02)
    with cleanup:
        yield


def _try_lock(folder: Path, created_folders: list[Path]) -> contextlib.ExitStack | None:
    """Tries to lock a folder. Returns a context that releases the lock, or None if another process holds it."""
    folder.mkdir(parents=True, exist_ok=True)
    return _try_lock_file(folder, created_folders) if fcntl is None else _try_flock(folder, created_folders)


def _remove_empty_folders(created_folders: list[Path]) -> None:
    for folder in created_folders:
        with contextlib.suppress(OSError):
            folder.rmdir()


def _try_flock(folder: Path, created_folders: list[Path]) -> contextlib.ExitStack | None:
    with contextlib.ExitStack() as cleanup:
        try:
            descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
        except PermissionError:  # a folder that we cannot list cannot be locked
            return cleanup.pop_all()
        cleanup.callback(os.close, descriptor)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return None
        except OSError:  # a file system without locks
            return cleanup.pop_all()
        # The previous holder may have removed the folder, and another process may have created it again.
        if not folder.exists() or not os.path.samestat(os.fstat(descriptor), os.stat(folder)):
            return None
        cleanup.callback(_remove_empty_folders, created_folders)
        return cleanup.pop_all()


def _try_lock_file(folder: Path, created_folders: list[Path]) -> contextlib.ExitStack | None:
    """Tries to lock a folder by creating a lock file, which Windows deletes when it is closed (O_TEMPORARY)."""
    path = folder / _FILE
    temporary = getattr(os, "O_TEMPORARY", 0)
    cleanup = contextlib.ExitStack()
    cleanup.callback(_remove_empty_folders, created_folders)
    try:
        descriptor = os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY | temporary)
    except (FileExistsError, PermissionError):  # the file is being deleted, or the folder is read-only
        return None if path.exists() else cleanup
    except OSError:
        return cleanup
    if not temporary:
        cleanup.callback(os.unlink, path)
    cleanup.callback(os.close, descriptor)
    return cleanup
