"""Simulates Python on Windows. Python loads this module automatically when its folder is on PYTHONPATH.

Only pvegen's own modules are affected. POSIX-only modules and names are missing. Text files get CR LF and the user's
code page unless the caller specifies otherwise, and renaming fails if the destination exists.
"""

from __future__ import annotations

import builtins
import io
import os
import sys
import types
from typing import Any

POSIX_MODULES = {"curses", "fcntl", "grp", "posix", "pty", "pwd", "readline", "resource", "syslog", "termios", "tty"}
# The names in os that are documented as "Availability: Unix" and that pvegen might use.
POSIX_OS_NAMES = {
    "O_CLOEXEC", "O_DIRECTORY", "O_DSYNC", "O_NOATIME", "O_NOCTTY", "O_NOFOLLOW", "O_NONBLOCK", "O_PATH", "O_SYNC",
    "O_TMPFILE", "WEXITSTATUS", "WIFEXITED", "WIFSIGNALED", "WNOHANG", "WTERMSIG", "chown", "chroot", "confstr",
    "copy_file_range", "ctermid", "fchdir", "fchmod", "fchown", "fdatasync", "fork", "forkpty", "fpathconf", "getegid",
    "geteuid", "getgid", "getgroups", "getloadavg", "getpgid", "getpgrp", "getpriority", "getresgid", "getresuid",
    "getsid", "getuid", "getxattr", "initgroups", "killpg", "lchown", "listxattr", "lockf", "major", "makedev",
    "memfd_create", "minor", "mkfifo", "mknod", "nice", "openpty", "pathconf", "pidfd_open", "pipe2", "posix_fallocate",
    "posix_spawn", "pread", "pwrite", "readv", "removexattr", "sched_getaffinity", "sendfile", "setegid", "seteuid",
    "setgid", "setgroups", "setpgid", "setsid", "setuid", "setxattr", "statvfs", "sync", "sysconf", "tcgetpgrp",
    "ttyname", "uname", "wait", "wait3", "wait4", "waitid", "writev",
}  # fmt: skip

_import, _open = builtins.__import__, io.open


class _WindowsModule(types.ModuleType):
    """A module as it appears on Windows. Attributes that do not differ are looked up in the real module on access."""

    def __init__(self, real: types.ModuleType, other: dict[str, Any], without: set[str]) -> None:
        super().__init__(real.__name__)
        self.__dict__.update(other, _real=real, _without=without)

    def __getattr__(self, name: str) -> Any:
        if name in self._without:
            raise AttributeError(f"module '{self.__name__}' has no attribute '{name}' on Windows")
        return getattr(self._real, name)


def _rename(old: Any, new: Any) -> None:
    if os.path.lexists(new):
        raise FileExistsError(17, "Cannot create a file when that file already exists", str(old), None, str(new))
    os.rename(old, new)


def _load_library(name: str | None, *arguments: Any, **options: Any) -> Any:
    if name is None:
        raise TypeError("argument 1 must be str, not None")
    return sys.modules["ctypes"].CDLL(name, *arguments, **options)


_WINDOWS_OVERRIDES = {"os": {"name": "nt", "linesep": "\r\n", "rename": _rename}, "ctypes": {"CDLL": _load_library}}


def _is_called_by_pvegen(depth: int) -> bool:
    """Returns whether the caller is pvegen, directly or through pathlib."""
    frame = sys._getframe(depth + 1)
    while frame.f_back and frame.f_globals.get("__name__", "").startswith("pathlib"):
        frame = frame.f_back
    return str(frame.f_globals.get("__name__", "")).startswith("pvegen")


def _import_as_on_windows(
    name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0
) -> Any:
    ours = str((globals or {}).get("__name__", "")).startswith("pvegen")
    if ours and level == 0 and name.partition(".")[0] in POSIX_MODULES:
        raise ModuleNotFoundError(f"No module named '{name}' on Windows", name=name)
    found = _import(name, globals, locals, fromlist, level)
    if ours and found.__name__ in _WINDOWS_OVERRIDES:
        return _WindowsModule(found, _WINDOWS_OVERRIDES[found.__name__], POSIX_OS_NAMES)
    return found


def _open_as_on_windows(file: Any, mode: str = "r", buffering: int = -1, encoding: Any = None, errors: Any = None,
            newline: Any = None, closefd: bool = True, opener: Any = None) -> Any:  # fmt: skip
    if "b" not in mode and _is_called_by_pvegen(1):
        encoding = "cp1251" if encoding in (None, "locale") else encoding
        newline = "\r\n" if newline is None and set(mode) & set("wax+") else newline
    return _open(file, mode, buffering, encoding, errors, newline, closefd, opener)


builtins.__import__ = _import_as_on_windows
builtins.open = io.open = _open_as_on_windows  # type: ignore[assignment]
for _stream in (sys.stdout, sys.stderr):
    if _stream is not None and not _stream.isatty():
        _stream.reconfigure(encoding="cp1251", newline="\r\n")  # type: ignore[union-attr]
# Tests start Python through sys.executable, and this interpreter loads the simulation again.
sys.executable = os.environ.get("PVEGEN_PYTHON", sys.executable)
