"""The folder in which sandboxes and the lab keep what they build: `.lab/` in the project, or PVEGEN_LAB."""

import fcntl
import hashlib
import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]


def get_folder(*names: str) -> Path:
    """Returns the work folder or one of its subfolders, and creates it if necessary."""
    path = Path(os.environ.get("PVEGEN_LAB") or PROJECT / ".lab").absolute().joinpath(*names)
    path.mkdir(parents=True, exist_ok=True)
    return path


@contextmanager
def hold_lock(name: str) -> Iterator[None]:
    """Holds the lock with this name, so that only one process at a time builds what it protects."""
    with open(get_folder("locks") / name, "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def compute_digest(parts: Iterable[str | bytes]) -> str:
    """Returns a short checksum of the parts and their order."""
    digest = hashlib.sha256()
    for part in parts:
        data = part if isinstance(part, bytes) else part.encode()
        digest.update(b"%d:%b" % (len(data), data))
    return digest.hexdigest()[:16]
