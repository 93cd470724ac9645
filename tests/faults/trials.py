"""Provides a fresh node for a disturbed run, and the end state that the next run must reach.

A column of the table is a node role (alone, first, joiner) on one or both network backends.
"""

from __future__ import annotations

import contextlib
import functools
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import pytest
from helpers.strace_output import join_system_calls
from sandbox import SHELLS, Entry, Result, Sandbox, Saved, Tree, diff_trees, make_once
from scripts import support
from scripts.join_support import start_pair, wait
from scripts.nodes import LIMITS as SECONDS
from scripts.nodes import Nodes, describe_nodes, get_bail_reason, list_leftover_files
from scripts.support import Run

from . import sample
from .table import COLUMNS

LIMITS = "\n".join(["[limits]", *(f"{name} = {SECONDS[name]}" for name in ("unit", "network", "api")), ""])
# The administrator's files in places that the script writes to. They must survive.
ADMIN_FILES = {
    "/etc/hosts": "127.0.0.1 localhost.localdomain localhost\n10.0.0.9 printer # second floor\n",
    "/etc/net/ifaces/eth0/wpa.conf": "mine\n",
    "/etc/sysconfig/clock": "# by hand\nZONE=Asia/Omsk\nUTC=true\n",
}
# Logs, databases and keys differ between runs.
# ifupdown2 and resolvconf leave their own files empty on a full disk.
VOLATILE_PATHS = (
    "/etc/iproute2",
    "/var/tmp",
    "/etc/resolv.conf",
    support.LOG,
    "/var/lib/pve-cluster",
    "/run",
    "/root/.ssh",
    "/etc/corosync/authkey",
    "/var/lock",
    # The faulty mocks are installed here.
    "/usr/sbin",
    "/usr/lib/real",
)
# The calls of one kind fail together, because a tool may use any of them.
KINDS = {
    "open": "open,openat,creat",
    "write": "write,pwrite64,writev,copy_file_range,sendfile",
    "rename": "rename,renameat,renameat2",
    "link": "link,linkat,symlink,symlinkat",
    "unlink": "unlink,unlinkat,rmdir",
    "mkdir": "mkdir,mkdirat",
    "mode": "chmod,fchmod,fchmodat,chown,fchown,lchown,fchownat",
    "sync": "fsync,fdatasync,sync_file_range",
}
WRITING = ",".join(KINDS.values())
ROLES: dict[str, list[tuple[str, str]]] = {
    COLUMNS[0]: [("alone", "alt-p8")],
    COLUMNS[1]: [("alone", "alt-p11")],
    COLUMNS[2]: [("first", "alt-p8")],
    COLUMNS[3]: [("joiner", "alt-p11")],
}
"""{column: its (role, target) pairs}. They cover the oldest major version and one that joins differently."""


@dataclass
class Trial:
    """A node in one role, with a script that has not run yet."""

    role: str
    target: str
    box: Sandbox
    nodes: Nodes | None = None
    shell: str = "dash"

    @property
    def path(self) -> str:
        return f"/root/{self.box.hostname}.sh"

    def apply(self, *before: str, timeout: float = 300, **more: Any) -> Result:
        """Runs apply after the prefix BEFORE (strace and its options). An unconfirmed network is awaited for 180 s."""
        if self.shell != "dash":  # otherwise the script re-executes itself in /bin/sh
            more.setdefault("env", {"pvegen": "clean"})
        return self.box.run([*before, *self._get_shell_command(), self.path, "apply"], timeout=timeout, **more)

    def _get_shell_command(self) -> tuple[str, ...]:
        return ("dash",) if self.shell == "dash" else SHELLS[self.shell]

    def files(self) -> Tree:
        """Returns the installed and changed files in the places that the script writes to."""
        return self.box.tree("/etc", "/root", skip=["/etc/pve"]) | self.box.changes()

    def count_log_lines(self) -> int:
        """Returns the number of lines that the run has logged so far."""
        log = f"{support.LOG}/{'alone' if self.role == 'alone' else 'mypve'}.log"
        return self.box.read(log).count("\n") if self.box.exists(log) else 0

    def finish(self, why: object, *, booted: bool = False) -> None:
        """Applies again without faults, and asserts that the state equals that of an undisturbed run.

        If the node was BOOTED in between, other units have run, so only the paths of the script's state files are
        compared.
        """
        self._apply_to_the_end(why)
        self.settle()
        wanted, found = get_reference_state(self.role, self.target), read_end_state(self.box)
        if booted:
            wanted, found = strip_state_contents(wanted), strip_state_contents(found)
        changes = diff_trees(wanted, found)
        assert changes == [], f"after {why}: {[(str(c), c.before, c.after) for c in changes]}"
        assert list_leftover_files(self.box) == [], why
        support.run(self.box, "verify", path=self.path, shell=self.shell).expect(0)

    def _apply_to_the_end(self, why: object) -> None:
        """Applies once more. After an interrupted join, follows the instructions in the output and tries again."""
        outputs = []
        for _ in range(6):
            done = self._apply_when_free()
            if done.status == 0:
                return
            outputs.append(str(done))
            if self.role != "joiner" or not self._follow_instructions(done):
                break
        pytest.fail(f"after {why}\n" + "\n".join(outputs))

    def _apply_when_free(self) -> Run:
        """Applies, and retries while processes of a killed run hold the lock, as the message advises."""
        for _ in range(60):
            done = support.run(self.box, "apply", path=self.path, shell=self.shell)
            if done.status != 78 or "another pvegen script is running" not in done.stdout:
                return done
            time.sleep(0.5)
        return done

    def _follow_instructions(self, done: Run) -> bool:
        """Follows the instructions of an interrupted join literally, and returns whether there were any."""
        assert self.nodes is not None
        if left := re.search(r"the remaining files away here: (.+)", done.stdout):
            self.box.run(left[1]).check()
        elif "pvecm delnode pve2" in done.stdout:
            self.nodes["pve1"].run("pvecm delnode pve2")
        elif "pvecm expected 1" in done.stdout:
            self.nodes["pve1"].run("pvecm expected 1").check()
            wait(self.nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        else:
            return bool(re.search("has no quorum", get_bail_reason(done)))
        return True

    def settle(self) -> None:
        """Waits until all nodes of the cluster see each other."""
        if self.nodes is not None:
            for box in self.nodes.node.values():
                count = len(self.nodes.node)
                wait(box, f'[ "$(grep -c \'"online": 1\' /etc/pve/.members)" -eq {count} ]')


@contextlib.contextmanager
def start_trial(role: str, target: str) -> Iterator[Trial]:
    """Yields a fresh trial. A joiner is authorized and ready to join, and its first node is quorate."""
    files = {path: text for path, text in ADMIN_FILES.items() if target == "alt-p8" or path == "/etc/hosts"}
    if role == "alone":
        with Sandbox(target, "pve1", files=files) as box:
            box.put(support.PLACE, support.build(support.ONE.format(target=target) + LIMITS)["pve1"])
            yield Trial(role, target, box)
    elif role == "first":
        with Nodes(describe_nodes(target, 2), ["pve1"], files=files) as nodes:
            yield Trial(role, target, nodes["pve1"], nodes)
    else:
        saved = make_once(f"joiner {target}", functools.partial(_save_joiner, target, files))
        with Nodes(describe_nodes(target, 2), saved=saved) as nodes:
            wait(nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
            yield Trial(role, target, nodes["pve2"], nodes)


def _save_joiner(target: str, files: dict[str, str]) -> dict[str, Saved]:
    with start_pair(target, files=files) as nodes:
        return nodes.save()


def read_end_state(box: Sandbox) -> Tree:
    """Returns the changes on the disk, with the lists in the script's state files sorted."""
    found = {}
    for path, entry in box.changes().items():
        # Copies of /etc/pve are named after their time.
        if any(path == top or path.startswith(f"{top}/") for top in VOLATILE_PATHS) or "/copies" in path:
            continue
        if re.fullmatch(rf"{support.STATE}/[^/]+/[^/]+", path) and isinstance(entry.content, bytes):
            lines = set(entry.content.splitlines(keepends=True))
            if path.endswith("/units"):
                # Rollback reads whether the unit was running for start and stop, and otherwise whether it was enabled.
                # If two steps notify a unit of their changes, either of them may have been recorded.
                noted = [line.split() for line in lines if not line.endswith(b" tell\n")]
                lines = {b"%s %s %s %s\n" % (unit, ran if verb in (b"start", b"stop") else enabled, step, verb)
                         for unit, enabled, ran, step, verb in noted}  # fmt: skip
            content = b"".join(sorted(lines))
            entry = Entry(entry.kind, entry.mode, entry.uid, entry.gid, content)
        if path == "/etc/corosync/corosync.conf" and isinstance(entry.content, bytes):
            # A join that is completed manually takes more steps.
            content = re.sub(rb"config_version: \d+", b"config_version: N", entry.content)
            entry = Entry(entry.kind, entry.mode, entry.uid, entry.gid, content)
        found[path] = entry
    return found


def strip_state_contents(tree: Tree) -> Tree:
    """Returns the tree without the contents of the script's state files."""
    return {
        path: Entry(entry.kind, entry.mode, entry.uid, entry.gid) if path.startswith(support.STATE) else entry
        for path, entry in tree.items()
    }


@dataclass(frozen=True)
class ReferenceRun:
    """The record of an undisturbed run: its end state, its forks, its system calls, and the length of its log."""

    state: Tree
    commands: list[tuple[str, int]]
    lines: list[str]
    log_lines: int


def get_reference_state(role: str, target: str) -> Tree:
    """Returns the end state of an undisturbed run."""
    return record_reference_run(role, target).state


def list_kill_points(role: str, target: str) -> list[tuple[str, int]]:
    """Returns the points before which the script can be killed, as (vfork or clone, number from 1)."""
    return record_reference_run(role, target).commands


@functools.cache
def record_reference_run(role: str, target: str) -> ReferenceRun:
    """Runs apply once under strace, and returns the record that all tests share."""

    def make() -> ReferenceRun:
        with start_trial(role, target) as tried:
            words = ["strace", "-f", "-D", "-qq", "-y", "--decode-pids=comm", "--seccomp-bpf", "-o", "/dev/shm/calls"]
            tried.apply(*words, "-e", f"trace=execve,vfork,clone,{WRITING}", "-e", "signal=none").check()
            lines = join_system_calls(tried.box.read("/dev/shm/calls"))
            log_lines = tried.count_log_lines()
            tried.settle()
            support.run(tried.box, "verify", path=tried.path).expect(0)
            state = read_end_state(tried.box)
        shell = lines[0].partition("<")[0]
        calls = [found[1] for line in lines if (found := re.match(rf"{shell}<[^>]*>\s+(vfork|clone)\(", line))]
        return ReferenceRun(
            state, [(call, calls[: at + 1].count(call)) for at, call in enumerate(calls)], lines, log_lines
        )

    return make_once(f"undisturbed {role} {target}", make)


def select_points(
    row: str, column: str, part: int, count: int, of: Callable[[str, str], list[Any]]
) -> list[tuple[str, str, Any]]:
    """Returns the (role, target, point) tuples that one part of a table cell tries, out of all points that OF
    returns.
    """
    points = {role_and_target: of(*role_and_target) for role_and_target in ROLES[column]}
    picked = [(*group, point) for group, point in sample.pick_named(points, count, row, column)]
    return sample.select_part(picked, part)
