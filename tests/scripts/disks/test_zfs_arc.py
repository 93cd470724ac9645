"""The ZFS ARC limit in a sandbox. Its kernel has no ZFS, so the script reads and writes files in /root instead.

tests/lab/test_local_disks.py sets the limit in a real kernel.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("zfs-arc")]

CONF = "/etc/modprobe.d/zfs.conf"
OPTION = f"zfs_arc_max={8 << 30}"


@pytest.fixture(scope="module")
def shared_box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", hostname="pve1") as node:
        yield node


@pytest.fixture
def box(shared_box: Sandbox) -> Sandbox:
    """Returns a node with 64 GiB of memory, whose running kernel already has the described limit."""
    shared_box.run("rm -rf /etc/modprobe.d /var/lib/pvegen /root/zfs_arc_m??; mkdir /etc/modprobe.d").check()
    shared_box.put(support.PLACE, support.build(support.ONE.format(target="pve-9") + 'zfs_arc_max = "8GiB"\n')["pve1"])
    support.edit(shared_box, ("/proc/spl/kstat/zfs/", "/root/"), ("/sys/module/zfs/parameters/", "/root/"))
    write_statistics(shared_box)
    return shared_box


def write_statistics(box: Sandbox, minimum: int = 2, limit: int = 8, memory: int = 64) -> None:
    """Writes the ARC's statistics, which are given in GiB."""
    box.put("/root/arcstats", f"c_min 4 {minimum << 30}\nc_max 4 {limit << 30}\nmemory_all_bytes 4 {memory << 30}\n")


def run_step(box: Sandbox, action: str) -> Run:
    return support.run(box, action, "--only", "disks")


@pytest.mark.core("other-options")
@pytest.mark.parametrize(
    ("before", "after"),
    [
        (None, f"options zfs {OPTION}\n"),
        ("options zfs a=1 zfs_arc_max=5 b=2\n", f"options zfs a=1 {OPTION} b=2\n"),
        ("options zfs a=1 \\\n zfs_arc_max=5\n", f"options zfs a=1 \\\n {OPTION}\n"),
        ("# options zfs zfs_arc_max=5", f"# options zfs zfs_arc_max=5\noptions zfs {OPTION}\n"),
    ],
    ids=["no-file", "other-options", "continued-line", "comment"],
)
def test_only_the_limit_changes_in_the_file(box: Sandbox, before: str | None, after: str) -> None:
    if before is not None:
        box.put(CONF, before)
    assert run_step(box, "apply").expect(0).changes == 1
    assert box.read(CONF) == after
    run_step(box, "verify").expect(0)


def test_a_limit_that_the_kernel_does_not_take_stops_the_run(box: Sandbox) -> None:
    write_statistics(box, minimum=16, limit=32)
    run_step(box, "apply").expect(1)
    assert [int(box.read(f"/root/zfs_arc_{name}")) for name in ("min", "max")] == [4 << 30, 8 << 30]


def test_a_plan_does_not_depend_on_the_old_running_limit(box: Sandbox) -> None:
    write_statistics(box, limit=32)
    support.run(box, "plan", "/root/plan", "--only", "disks").expect(2)
    write_statistics(box, limit=31)
    support.run(box, "check", "--plan", "/root/plan", "--only", "disks").expect(2)


def test_a_limit_that_would_be_ignored_is_refused(box: Sandbox) -> None:
    write_statistics(box, memory=8)
    box.put("/etc/modprobe.d/zz.conf", "options zfs zfs_arc_max=1\n")
    too_large, overridden = run_step(box, "apply").expect(78).failures
    assert str(8 << 30) in too_large and "zz.conf" in overridden
    box.remove("/root/arcstats")
    assert "not loaded" in run_step(box, "apply").expect(78).failures[0]
    assert not box.exists(CONF)


def test_the_initramfs_of_a_zfs_root_is_updated_once(box: Sandbox) -> None:
    support.edit(box, (" / zfs ", " / "))
    box.put("/boot/initrd.img-6", "")
    box.put("/usr/sbin/update-initramfs", '#!/bin/sh\necho "$*" >>/boot/initrd.img-6\n', 0o755)
    assert run_step(box, "check").expect(2).changes == 2
    assert [run_step(box, "apply").expect(0).changes for _ in range(2)] == [2, 0]
    assert box.read("/boot/initrd.img-6") == "-u -k all\n"
