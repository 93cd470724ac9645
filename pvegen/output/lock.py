"""Locks a folder, so that only one of the user's processes at a time works in it.

The lock file is in the user's cache folder, so that the locked folder stays clean and may be read-only. Without a cache
folder that supports locks, nothing is locked.
"""

import contextlib
import errno
import hashlib
import os
from collections.abc import Iterator
from pathlib import Path

lazy import filelock

from pvegen.support.cache import find_cache_folder

PREFIX = ".pvegen-"
"""The name prefix of temporary files and folders that exist only during a build."""

LIMIT = 60.0
"""How long to wait for another process to release the lock, in seconds."""


@contextlib.contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Locks a folder for the duration of a `with` block. Raises BlockingIOError if the wait times out."""
    locks = find_cache_folder("locks")
    name = hashlib.sha256(os.fsencode(os.path.realpath(folder))).hexdigest()
    with contextlib.ExitStack() as held:
        try:
            if locks is not None:
                held.enter_context(filelock.FileLock(Path(locks, name)).acquire(timeout=LIMIT))
        except filelock.Timeout:
            raise BlockingIOError(errno.EAGAIN, "another build is writing there") from None
        except OSError, NotImplementedError:
            pass  # the cache folder is full or read-only, or its file system has no locks
        yield
