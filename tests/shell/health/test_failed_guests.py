"""verify names a guest whose start at boot has failed, and no guest that is off on purpose."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

Files = dict[str, str]

# Awk would read these hexadecimal digits as a number with an exponent.
BOOT = 0x6B360E10
ERROR = "volume 'nas:100/a.raw' does not exist"
VM, INDEX = "pve/nodes/pve1/qemu-server/100.conf", "tasks/index"


def task(kind: str, seconds: int, status: str = "OK", guest: str = "100") -> str:
    """Return the line of a task that has started so many seconds after the boot."""
    start = f"{BOOT + seconds:08X}"
    return f"UPID:pve1:00000400:00000800:{start}:{kind}:{guest}:root@pam: {start} {status}\n"


FAILED = task("qmstart", 30, ERROR)
NO_QUORUM = "cluster not ready - no quorum?"
ABORTED = task("startall", 20, NO_QUORUM, guest="")


def verify(folder: Path, files: Files, awk: str = AWKS[0]) -> str:
    """Return the ID, the text and the advice of each failure."""
    write_files(folder, {"proc/stat": f"btime {BOOT}\n", "proc/net/unix": "", VM: "onboot: 1\n", INDEX: FAILED} | files)
    paths = {"/etc/pve": "pve", "/var/log/pve/tasks": "tasks", "/proc/": "proc/", "/run/qemu-server": "run"}
    chapters = read_chapters("failed-guests")
    for path, replacement in paths.items():
        chapters = chapters.replace(path, replacement)
    commands = f"""{chapters}
        failed() {{ echo "$2 $3 $7"; }}
        cd {folder}
        node=pve1 phase=want call=verify
        set -u
        report_failed_guests 2>&1
    """
    return run_runtime(commands, awk=awk, paths={"/etc/pve": folder / "pve"})


@pytest.mark.parametrize("awk", AWKS)
def test_each_failed_guest_is_named_with_its_error_and_its_command(tmp_path: Path, awk: str) -> None:
    index = FAILED + task("vzstart", 31, "no\x1b space", "99") + task("startall", 29, guest="") + task("vncproxy", 90)
    container, machine = verify(tmp_path, {"pve/nodes/pve1/lxc/99.conf": "onboot: 1\n", INDEX: index}, awk).splitlines()
    assert container.startswith("health.guest_start|guest=99 ") and "no? space" in container
    assert "pct start 99" in container
    assert machine.startswith("health.guest_start|guest=100 ") and ERROR in machine and "qm start 100" in machine


@pytest.mark.parametrize("awk", AWKS)
def test_an_aborted_startall_is_the_error_of_the_guests_that_it_never_tried(tmp_path: Path, awk: str) -> None:
    files = {"pve/nodes/pve1/lxc/101.conf": "onboot: 1\n", INDEX: FAILED + ABORTED}
    tried, untried = verify(tmp_path, files, awk).splitlines()
    assert ERROR in tried
    assert untried.startswith("health.guest_start|guest=101 ") and NO_QUORUM in untried


FAULTS: dict[str, Files] = {
    "killed startall": {INDEX: task("qmshutdown", -90) + task("startall", 20, "unexpected status", guest="")},
    "aborted, and a bulk start of others": {INDEX: ABORTED + task("startall", 900, guest="")},
    "clock set forward": {INDEX: task("qmstart", -500, ERROR) + task("startall", -501, guest="")},
    "later bulk start": {INDEX: FAILED + task("startall", 900, guest="")},
    "rotated list": {f"{INDEX}.1": FAILED, INDEX: task("qmstop", 90, guest="1000")},
    "stopped before the boot": {INDEX: task("qmshutdown", -90) + FAILED},
    "stale process ID": {"run/100.pid": "7", "proc/7/cmdline": "sshd"},
    "ignored by HA": {"pve/ha/resources.cfg": "vm: 100\n\tstate ignored\n"},
}
NO_FAULTS: dict[str, Files] = {
    "started before the abort": {INDEX: task("qmstart", 21) + ABORTED},
    "created after the abort": {INDEX: ABORTED + task("qmcreate", 60)},
    "aborted, and no onboot": {INDEX: ABORTED, VM: "memory: 64\n"},
    "aborted in an earlier boot": {INDEX: task("startall", -500, NO_QUORUM, guest="") + task("startall", 20, guest="")},
    "aborted bulk start": {INDEX: task("startall", 10, "WARNINGS: 1", guest="") + ABORTED},
    "shut down from inside": {INDEX: FAILED + task("qmstart", 60)},
    "started with warnings": {INDEX: task("qmstart", 60, "WARNINGS: 1")},
    "started twice": {INDEX: task("qmstart", 60) + task("qmstart", 61, "VM 100 already running")},
    "stopped since": {INDEX: FAILED + task("qmstop", 60)},
    "restored since": {INDEX: FAILED + task("qmrestore", 60)},
    "earlier boot": {INDEX: task("qmstart", -500, ERROR)},
    "earlier boot, and a running bulk start": {
        INDEX: task("qmstart", -500, ERROR) + task("startall", -501, guest=""),
        "tasks/active": task("startall", 20, guest="").split()[0] + " 0\n",
    },
    "running VM": {"run/100.pid": "7", "proc/7/cmdline": "kvm\0-pidfile\0run/100.pid\0"},
    "running container": {"proc/net/unix": "0: 1 @/var/lib/lxc/100/command\n"},
    "no onboot": {VM: "onboot: 0\n[old]\nonboot: 1\n"},
    "template": {VM: "onboot: 1\ntemplate: 1\n"},
    "HA guest": {"pve/ha/resources.cfg": "vm: 100\n\tstate stopped\n"},
    "on another node": {INDEX: task("qmstart", 30, ERROR, "101"), "pve/nodes/pve2/lxc/101.conf": "onboot: 1\n"},
    "no tasks": {INDEX: ""},
}


@pytest.mark.parametrize("case", FAULTS)
def test_a_failed_start_is_found(tmp_path: Path, case: str) -> None:
    assert verify(tmp_path, FAULTS[case]).startswith("health.guest_start|guest=100 ")


@pytest.mark.parametrize("case", NO_FAULTS)
def test_other_guests_are_no_fault(tmp_path: Path, case: str) -> None:
    assert verify(tmp_path, NO_FAULTS[case]) == ""
