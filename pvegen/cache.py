"""What a call works out and the next one needs again, kept in the user's cache folder.

Templates are kept compiled (`bytecode`), files of TOML and the runtime read. What is found
there is used only if it is a plain file that nobody but this user can have written, is whole,
and was made by this Python of the very same source; else it is made as if nothing
were there. Nothing that can be wrong with the cache is an error.
"""

from __future__ import annotations

import contextlib
import hashlib
import marshal
import os
import stat
import sys
import tomllib
from collections.abc import Callable
from typing import Any

# Windows has neither owners of this kind nor such flags: there the folder is in the user's
# own profile, which nobody else may write to.
_OWNERS = hasattr(os, "geteuid")
_PLAIN = getattr(os, "O_NOFOLLOW", 0)
_AT_ONCE = getattr(os, "O_NONBLOCK", 0)
_MAGIC = f"{sys.implementation.cache_tag} ".encode()


class Cache:
    """The user's cache folder, or nothing where there can be none."""

    def __init__(self) -> None:
        self._folder = _find_cache_folder()

    def get_or_compute(self, name: str, source: bytes, make: Callable[[], Any]) -> Any:
        """What `make` makes of a source, or made of it earlier: plain data of lists, tuples, dicts, sets and texts.

        name: one for each kind of source, and for each place that it comes from.
        """
        head = hashlib.sha256(source).digest()
        found = self.load(name, head)
        if found is None:
            found = make()
            self.store(name, head, found)
        return found

    def load(self, name: str, head: bytes) -> Any:
        """What is kept by a name if this Python stored it with this head; else None."""
        if self._folder is None:
            return None
        head = _MAGIC + head
        try:
            content = _read_private_file(os.path.join(self._folder, name))
        except OSError:
            return None
        digest, rest = content[:32], content[32:]
        if rest.startswith(head) and hashlib.sha256(rest).digest() == digest:
            with contextlib.suppress(EOFError, ValueError, TypeError):
                return marshal.loads(rest[len(head) :])
        return None

    def store(self, name: str, head: bytes, value: Any) -> None:
        """Keep a value, whole or not at all."""
        if self._folder is None:
            return
        path = os.path.join(self._folder, name)
        temporary = f"{path}.{os.getpid()}"
        try:
            content = _MAGIC + head + marshal.dumps(value)
            with open(temporary, "xb", opener=_open_private) as file:
                file.write(hashlib.sha256(content).digest() + content)
            os.replace(temporary, path)
        except (OSError, ValueError):  # the latter for what marshal does not know, as dates
            with contextlib.suppress(OSError):
                os.unlink(temporary)


def parse_toml_cached(name: str, source: bytes) -> dict[str, Any]:
    """The tables of one of our files of TOML, which take long to read; name: as for `Kept.get`."""
    found: dict[str, Any] = Cache().get_or_compute(name, source, lambda: tomllib.loads(source.decode()))
    return found


def _find_cache_folder() -> str | None:
    """The folder, made if need be; None where this user can have none of his own."""
    base = os.environ.get("XDG_CACHE_HOME", "")
    if not os.path.isabs(base):
        base = (None if _OWNERS else os.environ.get("LOCALAPPDATA")) or os.path.join(os.path.expanduser("~"), ".cache")
    folder = os.path.join(base, "pvegen", "templates")
    if not os.path.isabs(folder):
        return None
    try:
        os.makedirs(folder, mode=0o700, exist_ok=True)
        found = os.lstat(folder)
    except OSError:
        return None
    return folder if stat.S_ISDIR(found.st_mode) and _is_private_to_user(found) else None


def _is_private_to_user(found: os.stat_result) -> bool:
    """Whether only this user can have written what was found."""
    return not _OWNERS or (found.st_uid == os.geteuid() and not found.st_mode & 0o022)


def _open_private(path: str, flags: int) -> int:
    return os.open(path, flags | _PLAIN, 0o600)


def _read_private_file(path: str) -> bytes:
    """A file's content; OSError unless it is a plain file that only this user can have written."""
    with open(os.open(path, os.O_RDONLY | _PLAIN | _AT_ONCE), "rb") as file:
        found = os.fstat(file.fileno())
        if not stat.S_ISREG(found.st_mode) or not _is_private_to_user(found):
            raise PermissionError(path)
        return file.read()
