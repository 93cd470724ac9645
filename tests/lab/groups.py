"""Control groups. Each node needs its own in every hierarchy that systemd uses, or its units fail (219/CGROUP).

(facts: "a cgroup of its own for each node in both hierarchies")
"""

import contextlib
import os
import signal
import time
from pathlib import Path

from sandbox.patience import LONGEST

PREFIX = "pvegen-lab-"


def list_hierarchies() -> list[Path]:
    """Returns the mount points of systemd's hierarchies: the unified one and, on a hybrid system, systemd's own."""
    found = []
    with open("/proc/mounts") as file:
        for line in file:
            _, where, kind, options = line.split()[:4]
            if kind == "cgroup2" or (kind == "cgroup" and "name=systemd" in options.split(",")):
                found.append(Path(where))
    return found


class Group:
    """The control group of one node."""

    def __init__(self, name: str) -> None:
        self._paths = [top / f"{PREFIX}{name}" for top in list_hierarchies()]

    def make(self) -> list[str]:
        """Creates the empty group. Returns the cgroup.procs files through which a process joins it."""
        self.remove()
        for path in self._paths:
            path.mkdir()
        return [str(path / "cgroup.procs") for path in self._paths]

    def make_entry_files(self) -> list[str]:
        """Returns the cgroup.procs files through which an outside process joins, next to the node's own units."""
        found = []
        for path in self._paths:
            inside = path / "payload" / "console"
            with contextlib.suppress(OSError):
                inside.mkdir(exist_ok=True)
                found.append(str(inside / "cgroup.procs"))
        return found

    def read_processor_time(self) -> float:
        """Returns the seconds that all processes of the group have used so far. Only cgroup2 counts them."""
        [statistics] = [path / "cpu.stat" for path in self._paths if (path / "cpu.stat").exists()]
        return int(statistics.read_text().partition("usage_usec ")[2].split()[0]) / 1e6

    def remove(self) -> None:
        """Kills all processes in the group and removes it."""
        for path in self._paths:
            remove_tree(path)


def remove_tree(path: Path, limit: float = 10 * LONGEST) -> None:
    """Kills all processes in the group at PATH and below, and removes it. Raises RuntimeError after LIMIT seconds."""
    end = time.monotonic() + limit
    while path.exists():
        for top, _, _ in os.walk(path, topdown=False):
            with contextlib.suppress(OSError):
                for pid in Path(top, "cgroup.procs").read_text().split():
                    os.kill(int(pid), signal.SIGKILL)
            with contextlib.suppress(OSError):
                os.rmdir(top)
        if time.monotonic() > end:
            raise RuntimeError(f"the control group {path} cannot be removed")
        if path.exists():
            time.sleep(0.02)


def list_lab_groups() -> list[Path]:
    """Returns the control groups of all labs on this machine."""
    return [path for top in list_hierarchies() for path in top.glob(f"{PREFIX}*")]
