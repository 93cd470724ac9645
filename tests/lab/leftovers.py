"""Finds and removes the leftovers of killed labs.

Namespaces, mounts and processes end with the process that created them. Node folders and control groups remain, and
their names contain the ID of that process.
"""

import os
import re
import shutil
from pathlib import Path

from sandbox import workdir

from . import groups


def _parse_owner_pid(path: Path) -> int:
    found = re.match(rf"(?:{groups.PREFIX})?(\d+)-", path.name)
    return int(found[1]) if found else 0


def _is_alive(pid: int) -> bool:
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as file:
            return b"python" in file.read() or pid == os.getpid()
    except OSError:
        return False


def find() -> list[Path]:
    """Returns the folders and control groups whose process no longer exists."""
    found = [*workdir.get_folder("nodes").iterdir(), *groups.list_lab_groups()]
    return [path for path in found if not _is_alive(_parse_owner_pid(path))]


def clean() -> list[Path]:
    """Removes the leftovers and returns their paths."""
    found = find()
    for path in found:
        if path.parent == workdir.get_folder("nodes"):
            shutil.rmtree(path, ignore_errors=True)
        else:
            groups.remove_tree(path)
    return found
