"""One process at a time works in a folder; the others wait.

Whoever dies lets go of it: of the folder itself where the system has flock(2), on
Windows of a file in it that is gone as soon as the process is. A file system that
knows neither has to do without.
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
"""How everything begins that stands in a folder only while somebody works there."""

LIMIT = 60.0
"""Seconds that another process is waited for."""

_FILE = f"{PREFIX}lock"


@contextlib.contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Have a folder to oneself; BlockingIOError where somebody keeps it too long.

    It is made where it is not there, with those above it, and removed again where
    nothing was put into it.
    """
    made = [one for one in (folder, *folder.parents) if not one.exists()]
    deadline = time.monotonic() + LIMIT
    while (taken := _try_lock(folder, made)) is None:
        if time.monotonic() > deadline:
            raise BlockingIOError(errno.EAGAIN, "another build is writing there")
        time.sleep(0.02)
    with taken:
        yield


def _try_lock(folder: Path, made: list[Path]) -> contextlib.ExitStack | None:
    """What lets go of the folder when it is closed; None while somebody else has it."""
    folder.mkdir(parents=True, exist_ok=True)
    return _try_lock_file(folder, made) if fcntl is None else _try_flock(folder, made)


def _remove_empty_folders(made: list[Path]) -> None:
    for folder in made:
        with contextlib.suppress(OSError):
            folder.rmdir()


def _try_flock(folder: Path, made: list[Path]) -> contextlib.ExitStack | None:
    with contextlib.ExitStack() as taken:
        try:
            opened = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
        except PermissionError:  # whoever may look into it and not list it has nothing to lock
            return taken.pop_all()
        taken.callback(os.close, opened)
        try:
            fcntl.flock(opened, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return None
        except OSError:  # a file system without locks
            return taken.pop_all()
        # Whoever had it may have removed it, and another may stand there by now.
        if not folder.exists() or not os.path.samestat(os.fstat(opened), os.stat(folder)):
            return None
        taken.callback(_remove_empty_folders, made)
        return taken.pop_all()


def _try_lock_file(folder: Path, made: list[Path]) -> contextlib.ExitStack | None:
    """By a file that only one can make. Windows removes it when it is closed, however that comes (O_TEMPORARY)."""
    path = folder / _FILE
    temporary = getattr(os, "O_TEMPORARY", 0)
    taken = contextlib.ExitStack()
    taken.callback(_remove_empty_folders, made)
    try:
        opened = os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY | temporary)
    except (FileExistsError, PermissionError):  # the latter while it is being removed, or where nobody may write
        return None if path.exists() else taken
    except OSError:
        return taken
    if not temporary:
        taken.callback(os.unlink, path)
    taken.callback(os.close, opened)
    return taken
