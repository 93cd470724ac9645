"""A cache that all workers of a test run share, in pytest's temporary folder for that run.

Pytest keeps the folders of the last three runs and removes older ones, so a killed run leaves nothing permanent.
"""

import atexit
import fcntl
import hashlib
import os
import pickle
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import pytest

Made = TypeVar("Made")

_folder: Path | None = None


@pytest.fixture(scope="session", autouse=True)
def folder_of_this_run(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Sets and returns the cache folder. A worker's temporary folder is inside that of the run."""
    global _folder
    base = tmp_path_factory.getbasetemp()
    _folder = (base.parent if "PYTEST_XDIST_WORKER" in os.environ else base) / "once"
    _folder.mkdir(0o700, exist_ok=True)
    return _folder


def use_cache_folder(folder: Path) -> None:
    """Sets the cache folder of a process that pytest has not started."""
    global _folder
    _folder = folder


def create_shared_folder() -> Path:
    """Returns a new folder that exists until all workers have ended. Outside a test run, it ends with the process."""
    folder = Path(tempfile.mkdtemp(dir=_folder))
    if _folder is None:
        atexit.register(shutil.rmtree, folder)
    return folder


def make_once(name: str, make: Callable[[], Made]) -> Made:
    """Returns the result of MAKE, which must be picklable. The first caller for NAME computes it, and the others
    wait.

    Without a cache folder, nothing is cached.
    """
    if _folder is None:
        return make()
    path = _folder / hashlib.sha256(name.encode()).hexdigest()
    with open(f"{path}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not path.exists():
            made = make()
            new = Path(f"{path}.new")
            new.write_bytes(pickle.dumps(made))
            new.rename(path)
    found: Made = pickle.loads(path.read_bytes())
    return found
