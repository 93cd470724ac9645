"""A cache in the user's cache folder, for compiled templates, parsed TOML files and rendered shared shell code.

An entry is used only if it is an intact regular file that only this user can write, and if this Python version created
it from the same source. Otherwise the value is computed again. A broken cache never causes an error.

A file has the CRC-32 of the rest, the Python version, a head that identifies the source, and the marshalled value.
"""

import contextlib
import hashlib
import marshal
import os
import stat
import sys
import tomllib
import zlib
from collections.abc import Callable
from typing import Any

# Windows has neither Unix file owners nor these flags. There, the cache is in the user's profile, which other users
# cannot write.
_HAS_UNIX_OWNERS = hasattr(os, "geteuid")
_NO_FOLLOW = getattr(os, "O_NOFOLLOW", 0)
_NON_BLOCKING = getattr(os, "O_NONBLOCK", 0)
_MAGIC = f"{sys.implementation.cache_tag} ".encode()
_CHECKSUM_SIZE = 4


class Cache:
    """The user's cache folder. If no safe folder is available, nothing is cached."""

    def __init__(self) -> None:
        self._folder = find_cache_folder("templates")

    def get_or_compute(self, name: str, source: bytes, make: Callable[[], Any]) -> Any:
        """Returns the cached value for `source`, or computes it with `make` and caches it.

        The value must consist of lists, tuples, dicts, sets and strings. `name` is the cache file name, and must be
        unique for each kind and location of source.
        """
        head = hashlib.sha256(source).digest()
        value = self.load(name, head)
        if value is None:
            value = make()
            self.store(name, head, value)
        return value

    def load(self, name: str, head: bytes) -> Any:
        """Reads a cache file. Returns None unless it has the expected header and is from this Python version."""
        if self._folder is None:
            return None
        head = _MAGIC + head
        try:
            content = _read_private_file(os.path.join(self._folder, name))
        except OSError:
            return None
        checksum, rest = content[:_CHECKSUM_SIZE], content[_CHECKSUM_SIZE:]
        if rest.startswith(head) and _compute_checksum(rest) == checksum:
            with contextlib.suppress(EOFError, ValueError, TypeError):
                return marshal.loads(rest[len(head) :])
        return None

    def store(self, name: str, head: bytes, value: Any) -> None:
        """Writes a value to the cache atomically. Errors are ignored."""
        if self._folder is None:
            return
        path = os.path.join(self._folder, name)
        temporary = f"{path}.{os.getpid()}"
        try:
            content = _MAGIC + head + marshal.dumps(value)
            with open(temporary, "xb", opener=_open_with_owner_only_mode) as file:
                file.write(_compute_checksum(content) + content)
            os.replace(temporary, path)
        except OSError, ValueError:  # marshal raises ValueError for unsupported types, such as dates
            with contextlib.suppress(OSError):
                os.unlink(temporary)


def parse_toml_cached(name: str, source: bytes) -> dict[str, Any]:
    """Parses one of pvegen's own TOML files, and caches the result under `name` because parsing is slow."""
    tables: dict[str, Any] = Cache().get_or_compute(name, source, lambda: tomllib.loads(source.decode()))
    return tables


def _compute_checksum(content: bytes) -> bytes:
    """Returns a fast checksum that detects accidental damage. Only the file's permissions prevent deliberate edits."""
    return zlib.crc32(content).to_bytes(_CHECKSUM_SIZE)


def find_cache_folder(name: str) -> str | None:
    """Returns a subfolder of the cache, creating it if needed, or None if no private folder is available."""
    base = os.environ.get("XDG_CACHE_HOME", "")
    if not os.path.isabs(base):
        windows_folder = None if _HAS_UNIX_OWNERS else os.environ.get("LOCALAPPDATA")
        base = windows_folder or os.path.join(os.path.expanduser("~"), ".cache")
    folder = os.path.join(base, "pvegen", name)
    if not os.path.isabs(folder):
        return None
    try:
        os.makedirs(folder, mode=0o700, exist_ok=True)
        status = os.lstat(folder)
    except OSError:
        return None
    return folder if stat.S_ISDIR(status.st_mode) and _is_private_to_user(status) else None


def _is_private_to_user(status: os.stat_result) -> bool:
    """Returns whether the current user owns a file and nobody else can write it."""
    return not _HAS_UNIX_OWNERS or (status.st_uid == os.geteuid() and not status.st_mode & 0o022)


def _open_with_owner_only_mode(path: str, flags: int) -> int:
    return os.open(path, flags | _NO_FOLLOW, 0o600)


def _read_private_file(path: str) -> bytes:
    """Reads a file. Raises OSError unless it is a regular file that only the current user can write."""
    with open(os.open(path, os.O_RDONLY | _NO_FOLLOW | _NON_BLOCKING), "rb") as file:
        status = os.fstat(file.fileno())
        if not stat.S_ISREG(status.st_mode) or not _is_private_to_user(status):
            raise PermissionError(path)
        return file.read()
