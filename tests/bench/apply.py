"""Benchmarks a `pvegen apply` that closes one account on one of three nodes, on real Proxmox VE in the lab.

    PVEGEN_ROOT=DIR python tests/bench/apply.py [ROUNDS]

docs/development/lab.md describes the root file system, and docs/development/decisions/speed.md the method.
"""

from __future__ import annotations

import re
import resource
import statistics
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from helpers.account_support import declare_account
from helpers.terminal import Terminal
from history import REPOSITORY, export_release
from lab import real, states
from lab.cluster import Lab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator, install_sudo
from run import print_ratio
from scripts.nodes import get_root_key

RELEASE_0_6 = "0b56c44a"
AIM = 0.6
CHANGED_NODE = "pve2"
OBJECTS = """
[[storage]]
id = "scratch"
type = "dir"
path = "/srv/scratch"
content = ["backup"]
[[group]]
name = "admins"
[[user]]
name = "anna@pve"
groups = ["admins"]
needs_password = false
"""


class Duration(NamedTuple):
    """In seconds. `processor` covers pvegen, its ssh, and all processes of the nodes, including their daemons."""

    wall: float
    processor: float


def describe(leavers: list[str]) -> str:
    """Returns a description with one account on all nodes, and the accounts of the leavers on one."""
    keys = [get_root_key("anna", 2048)[1].strip()]
    accounts = [declare_account("anna", keys=keys, sudo=True)]
    accounts += [declare_account(name, keys=keys, sudo=True, nodes=[CHANGED_NODE]) for name in leavers]
    return description(PVE, 3) + OBJECTS + "".join(accounts)


def read_clocks(lab: Lab) -> Duration:
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    nodes = sum(node.group.read_processor_time() for node in lab.node.values())
    return Duration(time.monotonic(), children.ru_utime + children.ru_stime + nodes)


def time_apply(lab: Lab, administrator: Administrator, sources: Path, leavers: list[str]) -> tuple[Duration, set[str]]:
    """Applies the description with the pvegen in SOURCES, and answers yes. Also returns the nodes that it has changed."""
    # The release does not know all files of a newer build.
    folder = administrator.folder / ("current" if sources == REPOSITORY else "release")
    folder.mkdir(exist_ok=True)
    (folder / "cluster.toml").write_text(describe(leavers), "utf-8")
    env = {**administrator.env, "PYTHONPATH": str(sources)}
    began = read_clocks(lab)
    with Terminal(administrator.words("apply", "--no-lint"), folder, env, timeout=900) as terminal:
        terminal.answer("Type yes: ", "yes\n")
        status = terminal.finish()
    ended = read_clocks(lab)
    if status:
        sys.exit("The cluster is not complete.")
    changed = set(re.findall(r"(?m)^(pve\d): \d+ change", "\n".join(terminal.lines)))
    return Duration(ended.wall - began.wall, ended.processor - began.processor), changed


def measure(lab: Lab, folder: Path, rounds: int) -> dict[str, list[Duration]]:
    """Creates the accounts, and lets the two versions take turns at closing one."""
    for name in ("workstation", "release"):
        (folder / name).mkdir()
    sources = {
        "current": REPOSITORY,
        RELEASE_0_6: export_release(RELEASE_0_6, folder / "release", "pvegen", "snippets"),
    }
    administrator = Administrator(lab, folder / "workstation")
    # Each version goes first equally often. Their first runs fill the caches, and are not counted.
    turns = [version for number in range(rounds + 1) for version in sorted(sources, reverse=number % 2 == 1)]
    leavers = [f"leaver{number}" for number in range(len(turns) - 1)]
    time_apply(lab, administrator, sources[turns[0]], leavers)
    durations: dict[str, list[Duration]] = {version: [] for version in sources}
    for number, version in enumerate(turns[1:]):
        leaver = leavers.pop()
        duration, changed = time_apply(lab, administrator, sources[version], leavers)
        if changed != {CHANGED_NODE} or lab[CHANGED_NODE].run(f"grep -rq {leaver} /etc/sudoers.d").status != 1:
            sys.exit(f"{version} has not closed just the account {leaver} on {CHANGED_NODE}.")
        print(f"   {version}: {duration.wall:.1f} s, processor time {duration.processor:.1f} s", flush=True)
        if number:
            durations[version].append(duration)
    return durations


def main() -> None:
    if not real.is_real():
        sys.exit(f'{real.VARIABLE} is not set. See "Real Proxmox VE" in docs/development/lab.md.')
    rounds = int(sys.argv[1]) if sys.argv[1:] else 3
    text = description(PVE, 3)
    with Lab(text, state=states.state(text, states.formed_by_pvecm)) as lab, tempfile.TemporaryDirectory() as folder:
        lab.until_whole(limit=300)
        for name in lab.node:
            install_sudo(lab, name)
        durations = measure(lab, Path(folder), rounds)
    for clock in Duration._fields:
        now, then = (statistics.median(getattr(one, clock) for one in runs) for runs in durations.values())
        print_ratio(f"apply that closes one account, {clock} time", now, then, AIM, f"{now:.1f} s to {then:.1f} s")


if __name__ == "__main__":
    main()
