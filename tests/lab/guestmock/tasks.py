"""The node's active tasks (PVE::RESTEnvironment::fork_worker). A test adds some by writing their types to /run/tasks."""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from .cluster import HERE, read_text

ADDED = Path("/run/tasks")
ACTIVE = Path("/run/active-tasks")


@contextmanager
def run_task(kind: str, vmid: str) -> Iterator[None]:
    """List a task as active while the block runs."""
    ACTIVE.mkdir(exist_ok=True)
    path = ACTIVE / f"{kind}:{vmid}:{os.getpid()}"
    path.touch()
    try:
        yield
    finally:
        path.unlink()


def list_active_tasks() -> list[dict[str, Any]]:
    """PVE::API2::Tasks, node_tasks. The web shell in which an administrator works is a task too."""
    tasks = [[kind, "", "1"] for kind in ("vncshell", *read_text(ADDED).split())]
    tasks += [path.name.split(":") for path in ACTIVE.glob("*")]
    now = int(time.time())
    return [
        {
            "id": vmid,
            "node": HERE,
            "pid": int(pid),
            "pstart": 1,
            "starttime": now,
            "status": "RUNNING",
            "type": kind,
            "upid": f"UPID:{HERE}:{int(pid):08X}:00000001:{now:08X}:{kind}:{vmid}:root@pam:",
            "user": "root@pam",
        }
        for kind, vmid, pid in tasks
        if Path("/proc", pid).exists()
    ]
