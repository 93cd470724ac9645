"""Snapshots of directory trees, and the differences between two snapshots."""

import os
import stat
from collections.abc import Iterable
from dataclasses import dataclass

from .inroot import Root


@dataclass(frozen=True)
class Entry:
    """One entry of a tree.

    kind: file, directory, link, fifo, socket, device, or "gone" (a removal in an overlay's upper layer).
    content: the bytes of a file, the target of a link, or None for other kinds.
    """

    kind: str
    mode: int
    uid: int
    gid: int
    content: bytes | str | None = None

    def __repr__(self) -> str:
        """Shows only the size of a binary file, whose bytes would bury the rest of a failure report."""
        is_binary = isinstance(self.content, bytes) and b"\0" in self.content
        content = f"<{len(self.content)} bytes>" if is_binary else repr(self.content)
        return f"Entry({self.kind!r}, mode={self.mode:o}, uid={self.uid}, gid={self.gid}, content={content})"

    @property
    def text(self) -> str:
        """The content of a file or the target of a link as text; bytes that are not UTF-8 are escaped."""
        if isinstance(self.content, bytes):
            return self.content.decode(errors="backslashreplace")
        return self.content or ""


Tree = dict[str, Entry]


@dataclass(frozen=True)
class Change:
    """One path that differs: before None means added, after None means removed."""

    path: str
    before: Entry | None
    after: Entry | None

    @property
    def what(self) -> str:
        if self.before is None:
            return "added"
        return "removed" if self.after is None else "changed"

    def __str__(self) -> str:
        return f"{self.what} {self.path}"


def _get_kind(found: os.stat_result) -> str:
    if stat.S_ISREG(found.st_mode):
        return "file"
    if stat.S_ISDIR(found.st_mode):
        return "directory"
    if stat.S_ISLNK(found.st_mode):
        return "link"
    if stat.S_ISCHR(found.st_mode) and found.st_rdev == 0:
        return "gone"
    if stat.S_ISFIFO(found.st_mode):
        return "fifo"
    return "socket" if stat.S_ISSOCK(found.st_mode) else "device"


def _read_entry(found: os.stat_result, name: str, directory: int) -> Entry:
    kind = _get_kind(found)
    content: bytes | str | None = None
    if kind == "file":
        fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC, dir_fd=directory)
        with open(fd, "rb") as file:
            content = file.read()
    elif kind == "link":
        content = os.readlink(name, dir_fd=directory)
    return Entry(kind, stat.S_IMODE(found.st_mode), found.st_uid, found.st_gid, content)


def _walk(directory: int, prefix: str, tree: Tree, skip: frozenset[str]) -> None:
    with os.scandir(directory) as entries:
        names = sorted(entry.name for entry in entries)
    for name in names:
        path = f"{prefix}/{name}"
        if path in skip:
            continue
        try:
            tree[path] = _read_entry(os.lstat(name, dir_fd=directory), name, directory)
            if tree[path].kind != "directory":
                continue
            fd = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC, dir_fd=directory)
        except FileNotFoundError:  # removed during the scan
            tree.pop(path, None)
            continue
        try:
            _walk(fd, path, tree, skip)
        finally:
            os.close(fd)


def read_tree(root: Root, roots: Iterable[str], skip: Iterable[str] = (), *, prefix: str = "") -> Tree:
    """Returns {path: Entry} of ROOTS and everything below them.

    Missing roots are ignored. PREFIX is prepended to each path. SKIP lists full paths to omit.
    """
    tree: Tree = {}
    for top in roots:
        found = root.lstat(top)
        if found is None:
            continue
        path = prefix + top.rstrip("/")
        if not stat.S_ISDIR(found.st_mode):
            with root._parent(top) as (fd, name):
                tree[path] = _read_entry(found, name, fd)
            continue
        if path:
            tree[path] = Entry("directory", stat.S_IMODE(found.st_mode), found.st_uid, found.st_gid)
        fd = root.open(top, os.O_RDONLY | os.O_DIRECTORY)
        try:
            _walk(fd, path, tree, frozenset(skip))
        finally:
            os.close(fd)
    return tree


def diff_trees(before: Tree, after: Tree) -> list[Change]:
    """Returns every path that was added, removed or changed (kind, mode, owner, content), sorted by path."""
    return [
        Change(path, before.get(path), after.get(path))
        for path in sorted(before.keys() | after.keys())
        if before.get(path) != after.get(path)
    ]
