"""User groups in /etc/pve/user.cfg, as pveproxy's /access/groups and `pvesh delete` change them.

The API creates a group under a cluster-wide lock, and fails if the group exists. Nothing changes without quorum
(pve-access-control, API2/Group.pm). In the mock, the lock is a directory in /etc/pve that only one mkdir can create.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .settings import die, record

USERS = Path("/etc/pve/user.cfg")
LOCK = Path("/etc/pve/priv/lock/file-user_cfg")


@contextmanager
def _lock(what: str) -> Iterator[None]:
    LOCK.parent.mkdir(parents=True, exist_ok=True)
    end = time.monotonic() + 10
    while True:
        try:
            LOCK.mkdir()
            break
        except FileExistsError:
            if time.monotonic() > end:
                die(f"{what} group failed: cfs-lock 'file-user_cfg' error: got lock request timeout\n")
            time.sleep(0.02)
    try:
        yield
    finally:
        LOCK.rmdir()


def _lines() -> list[str]:
    return USERS.read_text().splitlines() if USERS.exists() else []


def _write(lines: list[str]) -> None:
    new = USERS.with_name("user.cfg.new")
    new.write_text("".join(f"{line}\n" for line in lines))
    new.rename(USERS)


def read(name: str) -> dict[str, object]:
    """Returns a group with its comment. Dies if it does not exist."""
    for line in _lines():
        kind, *rest = line.split(":")
        if kind == "group" and rest[0] == name:
            return {"members": [], "comment": rest[2]}
    return die(f"group '{name}' does not exist\n")


def create(name: str, comment: str) -> None:
    """Creates a group. Dies if it already exists."""
    with _lock("create"):
        lines = _lines()
        if any(line.startswith(f"group:{name}:") for line in lines):
            die(f"create group failed: group '{name}' already exists\n")
        _write([*lines, f"group:{name}::{comment}:"])


def delete(name: str) -> None:
    """Deletes a group. Dies if it does not exist."""
    with _lock("delete"):
        lines = _lines()
        rest = [line for line in lines if not line.startswith(f"group:{name}:")]
        if rest == lines:
            die(f"delete group failed: group '{name}' does not exist\n")
        _write(rest)


def pvesh(words: list[str]) -> int:
    """Runs `pvesh delete /access/groups/NAME`, or passes any other call to the pvesh mock. Returns the exit status."""
    if len(words) != 2 or words[0] != "delete" or not words[1].startswith("/access/groups/"):
        from . import command
        from . import pvesh as api

        return command.run("pvesh", api.main)
    record("pvesh", *words)
    delete(words[1].removeprefix("/access/groups/"))
    return 0
