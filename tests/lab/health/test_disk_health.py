"""Undescribed disks, with real ZFS, LVM, mdraid and Btrfs in a virtual machine (docs/development/lab-vm.md).

The tests run in order on one node. tests/shell/health/test_disk_health.py has the same verdicts on text.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from scripts import support
from scripts.disks_support import format_pool_table, get_disk_path
from scripts.scheduled_check_support import WATCH
from scripts.support import Run
from scripts.tap import parse

from lab import real
from lab.vm.pve_node import PveNode
from lab.vm.requirements import require_vm
from pvegen.compose import plan_node_scripts
from pvegen.targets import load_builtin_target

pytestmark = [pytest.mark.vm, pytest.mark.real, pytest.mark.xdist_group("disk-health")]

A, B, C, D, E, F, G = map(get_disk_path, "abcdefg")
STORAGES = """\
zfspool: guests
\tpool tank

lvmthin: thin
\tthinpool data
\tvgname raid

btrfs: butter
\tpath /mnt/butter
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PveNode]:
    require_vm()
    with PveNode(tmp_path_factory.mktemp("health"), "abcdefg") as booted:
        prepare_node(booted)
        yield booted


def prepare_node(node: PveNode) -> None:
    """Creates the storages, and applies a script without the steps that need the node's network and services."""
    node.run(f"""set -e
        # If zpool partitions the disks itself, it may outrun udev on a slow machine.
        for disk in {A} {B} {G}; do sgdisk -o -n1 $disk; done; udevadm settle
        zpool create tank mirror {A}-part1 {B}-part1
        mdadm --create --run --assume-clean /dev/md0 --level 1 --raid-devices 2 {C} {D}
        vgcreate raid /dev/md0; lvcreate --type thin-pool -L 16M -n data raid
        mkfs.btrfs -q -d raid1 {E} {F}; udevadm settle; mkdir /mnt/butter; mount {E} /mnt/butter""").check()
    node.run("cat >/etc/pve/storage.cfg", STORAGES).check()
    node.put("/usr/sbin/mailq", "#!/bin/sh\n", 0o755)
    node.run("rm -f /usr/sbin/sendmail").check()
    node.put("/usr/sbin/sendmail", "#!/bin/sh\nsed -n 's/^Subject: //p' >>/root/subjects\n", 0o755)
    view = support.load_view(support.ONE.format(target=real.get_target()) + WATCH)
    (script,) = plan_node_scripts(view, load_builtin_target(real.get_target()))
    steps = [step for step in script.steps if step.name in ("host", "health", "watch")]
    node.put("/root/pve1.sh", support.get_renderer().render_script(script._replace(steps=steps)).text)
    node.run("sh /root/pve1.sh apply").check()


def verify_step(node: PveNode, step: str, tables: str = "") -> Run:
    node.put("/root/other.sh", support.build(support.ONE.format(target=real.get_target()) + tables)["pve1"])
    done = node.run(f"sh /root/other.sh verify --only {step}")
    return Run(done.status, done.stdout, done.stderr, parse(done.stdout))


def check_and_fetch_subjects(node: PveNode) -> list[str]:
    node.run(": >/root/subjects; systemctl start pvegen-watch")
    return node.run("cat /root/subjects").check().stdout.splitlines()


def unplug(node: PveNode, disk: str) -> None:
    node.run(f"echo 1 >/sys/block/$(lsblk -ndo KNAME {disk})/device/delete; udevadm settle").check()


def test_a_scrub_and_old_checksum_errors_raise_no_alert(node: PveNode) -> None:
    parameter = "/sys/module/zfs/parameters/zfs_scan_suspend_progress"
    node.run(f"""set -e
        yes | head -c 4M >/root/data; zfs set compression=off tank; cp /root/data /tank; zpool sync tank
        dd if=/dev/zero of={B}-part1 bs=1M seek=4 count=8 oflag=direct; zpool scrub -w tank
        echo 1 >{parameter}; zpool scrub tank""").check()
    status = node.run("zpool status tank").check().stdout
    assert "scrub in progress" in status and "unrecoverable error" in status, status
    assert check_and_fetch_subjects(node) == []
    node.run(f"echo 0 >{parameter}; zpool wait -t scrub tank").check()


def test_a_mirror_that_loses_a_disk_causes_one_alert_and_its_repair_another(node: PveNode) -> None:
    unplug(node, B)
    node.run("echo data >/tank/file; zpool sync tank; zpool scrub -w tank").check()
    (alert,) = check_and_fetch_subjects(node)
    assert "zfs/tank" in alert and "DEGRADED" in alert
    assert check_and_fetch_subjects(node) == []
    node.run(f"zpool replace -w tank {B}-part1 {G}-part1").check()
    (recovery,) = check_and_fetch_subjects(node)
    assert "as described again" in recovery


def test_verify_fails_on_degraded_mdraid_and_btrfs_and_a_full_thin_pool(node: PveNode) -> None:
    node.run(f"""set -e
        lvcreate -V 32M -T raid/data -n disk; dd if=/dev/zero of=/dev/raid/disk bs=64k count=250 oflag=direct
        mdadm /dev/md0 --fail {D}""").check()
    unplug(node, F)
    assert verify_step(node, "health").failure_ids == [
        "health.space|subject=lvmthin/raid/data",
        "health.btrfs|path=/mnt/butter",
        "health.array|name=md0",
    ]


def test_verify_reports_a_suspended_pool_whether_or_not_it_is_described(node: PveNode) -> None:
    unplug(node, A)
    unplug(node, G)
    node.run("""setsid sh -c 'echo more >/tank/file; zpool sync tank' </dev/null >/dev/null 2>&1 &
        timeout 300 sh -c 'until grep -q SUSPENDED /proc/spl/kstat/zfs/tank/state; do sleep 1; done'""").check()
    suspended = "disks.healthy|pool=zfs/tank|state=SUSPENDED"
    assert suspended in verify_step(node, "health").failure_ids
    described = format_pool_table("zfs", "tank", "ag", raidlevel="mirror", add_storage=False)
    assert suspended in verify_step(node, "disks", described).failure_ids
