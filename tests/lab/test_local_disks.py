"""Pools on local disks, with real Proxmox VE, ZFS, LVM and udev in a virtual machine (docs/development/lab-vm.md).

The tests run in order on one node. tests/scripts/disks/test_local_disks.py has most of the same cases on mocks.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator

import pytest
from scripts import support
from scripts.disks_support import format_pool_table, get_disk_path, import_description
from scripts.support import Run
from scripts.tap import parse

from lab import real

from .vm.pve_node import PveNode
from .vm.qemu_node import PowerCut
from .vm.requirements import require_vm

pytestmark = [pytest.mark.vm, pytest.mark.real, pytest.mark.xdist_group("local-disks")]

ARC = 'zfs_arc_max = "80MiB"\n'  # Below the ARC's default minimum, which is 1/32 of the memory.
TANK = format_pool_table("zfs", "tank", "ab", raidlevel="mirror", ashift=13, compression="zstd")
POOLS = (
    TANK
    + format_pool_table("zfs", "striped", "cdef", raidlevel="raid10", add_storage=False)
    + format_pool_table("zfs", "parity", "ghi", raidlevel="raidz", add_storage=False)
    + format_pool_table("lvmthin", "thin-a", "j")
    + format_pool_table("directory", "dir-a", "k", filesystem="xfs")
)
RESET = "echo b >/proc/sysrq-trigger"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PveNode]:
    require_vm()
    with PveNode(tmp_path_factory.mktemp("disks"), "abcdefghijklmnopqrstuvwxyzABCD") as booted:
        yield booted


def describe_node(tables: str) -> str:
    return support.ONE.format(target=real.get_target()) + tables


def run_script(node: PveNode, description: str, arguments: str, only: str = "disks") -> Run:
    node.put("/root/pve1.sh", support.build(description)["pve1"])
    done = node.run(f"sh /root/pve1.sh {arguments} --only {only}")
    return Run(done.status, done.stdout, done.stderr, parse(done.stdout))


def run_disks_step(node: PveNode, tables: str, arguments: str) -> Run:
    return run_script(node, describe_node(tables), arguments)


def read_arc_limit(node: PveNode) -> int:
    return int(node.run("grep '^c_max ' /proc/spl/kstat/zfs/arcstats").check().stdout.split()[-1])


def test_used_disks_are_refused_by_name(node: PveNode) -> None:
    signed, parted, mounted, held, claimed, locked, empty = (get_disk_path(serial) for serial in "qrstuva")
    node.run(f"""set -e
        mkswap {signed}
        sgdisk -n1 {parted}
        mkfs.ext4 -q {mounted}; mkdir /mnt/old; mount {mounted} /mnt/old
        dmsetup create old-crypt --table '0 2048 linear {held} 0'
        mkswap {claimed}; swapon {claimed}; dd if=/dev/zero of={claimed} bs=4k count=1 conv=fsync || true
        blockdev --setro {locked}
        udevadm settle""").check()
    tables = format_pool_table("zfs", "tank", "qrstuva", raidlevel="raidz2")
    refused = run_disks_step(node, tables, "apply --overwrite").expect(78)
    expected = {
        signed: "signature swap", parted: "partition sd", mounted: "mount /mnt/old", held: "holder old-crypt (dm)",
        claimed: "in use by the kernel", locked: "read-only",
    }  # fmt: skip
    assert len(refused.failures) == len(expected), refused
    for failure, (disk, reason) in zip(refused.failures, expected.items(), strict=True):
        assert disk in failure and reason in failure, refused
    assert node.run(f"wipefs -n {empty}").check().stdout == ""


def test_pools_are_created_once(node: PveNode) -> None:
    node.put("/etc/modprobe.d/zfs.conf", "options zfs zfs_arc_max=1073741824 zfs_txg_timeout=7\n")
    planned = run_disks_step(node, ARC + POOLS, "plan /root/plan").expect(2)
    assert node.run("grep -c '^mark irreversible' /root/plan").stdout == "5\n", planned
    run_disks_step(node, ARC + POOLS, "apply --plan /root/plan").expect(0)
    assert run_disks_step(node, ARC + POOLS, "apply").expect(0).changes == 0
    assert read_arc_limit(node) == 80 << 20
    assert node.run("zfs get -H -o value compression tank; zpool get -H -o value ashift tank").stdout == "zstd\n13\n"


def test_pools_and_arc_limit_survive_a_reboot(node: PveNode) -> None:
    node.run("sync").check()
    node.boot()
    run_disks_step(node, ARC + POOLS, "verify").expect(0)
    assert read_arc_limit(node) == 80 << 20
    assert node.run("cat /sys/module/zfs/parameters/zfs_txg_timeout").stdout == "7\n"


def test_imported_pools_need_no_changes(node: PveNode) -> None:
    node.start_network()
    imported = import_description(lambda probe: node.run("sh -s", probe))
    found, described = (tomllib.loads(text)["node"][0] for text in (imported, describe_node(ARC + POOLS)))
    assert found["zfs_arc_max"] == "80MiB"
    assert {storage["id"] for storage in tomllib.loads(imported)["storage"]} >= {"tank", "thin-a", "dir-a"}
    for kind in ("zfs", "lvmthin", "directory"):
        pools = {pool["name"]: pool for pool in found[kind]}
        assert pools.keys() == {pool["name"] for pool in described[kind]}
        assert all(pool.items() <= pools[pool["name"]].items() for pool in described[kind]), imported
    for step in ("disks", "storage"):
        run_script(node, imported, "check", step).expect(0)


def test_a_btrfs_storage_is_created_once_and_imported(node: PveNode) -> None:
    disk = get_disk_path("D")
    storage = '[[storage]]\nid = "butter"\ntype = "btrfs"\npath = "/mnt/butter/guests"\nnocow = true\n'
    description = describe_node(storage)
    (failure,) = run_script(node, description, "apply", "storage").expect(78).failures
    assert "btrfs" in failure and "/mnt/butter/guests" in failure
    node.run(f"mkfs.btrfs -q {disk} && mkdir /mnt/butter && mount {disk} /mnt/butter").check()
    assert run_script(node, description, "apply", "storage").expect(0).changes == 1
    assert run_script(node, description, "apply", "storage").expect(0).changes == 0
    run_script(node, description, "verify", "storage").expect(0)
    node.start_network()
    imported = import_description(lambda probe: node.run("sh -s", probe))
    (found,) = (one for one in tomllib.loads(imported)["storage"] if one["id"] == "butter")
    assert tomllib.loads(storage)["storage"][0].items() <= found.items()
    run_script(node, imported, "check", "storage").expect(0)
    node.run("pvesm remove butter && umount /mnt/butter").check()


def test_manually_created_pools_are_compared_and_left_unchanged(node: PveNode) -> None:
    first, second, thin, plain = (get_disk_path(serial) for serial in "xyzA")
    node.run(f"""set -e
        zpool create manual mirror {first} {second}
        vgcreate manual {thin}; lvcreate --type thin-pool -L 1G -n manual manual
        mkfs.ext4 -q {plain}; mkdir -p /mnt/pve/manual; mount {plain} /mnt/pve/manual
        echo '{plain} /mnt/pve/manual ext4 nofail' >>/etc/fstab
        udevadm settle""").check()

    def describe_pools(serials: str, ashift: int, filesystem: str) -> str:
        return (
            format_pool_table("zfs", "manual", serials[:2], raidlevel="mirror", ashift=ashift, add_storage=False)
            + format_pool_table("lvmthin", "manual", serials[2], add_storage=False)
            + format_pool_table("directory", "manual", serials[3], filesystem=filesystem, add_storage=False)
        )

    # ZFS has chosen the ashift for the sectors of 512 bytes, and the pool property is 0.
    run_disks_step(node, describe_pools("yxzA", 9, "ext4"), "verify").expect(0)
    other = describe_pools("xBCA", 12, "xfs")
    assert run_disks_step(node, other, "apply").expect(0).changes == 0
    failures = run_disks_step(node, other, "verify").expect(1).failures
    assert [re.findall(r"has the (\w+)", one)[0] for one in failures] == ["layout", "ashift", "disk", "filesystem"]
    assert node.run(f"wipefs -n {get_disk_path('B')} {get_disk_path('C')}").check().stdout == ""


def test_verify_fails_on_a_degraded_pool(node: PveNode) -> None:
    node.run(f"echo 1 >/sys/block/$(lsblk -ndo KNAME {get_disk_path('b')})/device/delete").check()
    node.run("echo data >/tank/file; zpool sync tank; zpool scrub -w tank").check()
    (failure,) = run_disks_step(node, TANK, "verify").expect(1).failures
    assert "tank" in failure and "DEGRADED" in failure


def cut_power_on_event(node: PveNode, match: str) -> None:
    """Makes udev reset the node at the first block device event that matches."""
    node.put("/run/udev/rules.d/99-cut.rules", f'SUBSYSTEM=="block", {match}, RUN+="/bin/sh -c \'{RESET}\'"\n')
    node.run("udevadm control --reload").check()


def cut_power_on_command(node: PveNode, program: str, verb: str) -> None:
    """Makes the node reset itself when PROGRAM is called with VERB."""
    node.run(f"mkdir /run/real && cp {program} /run/real/").check()
    wrapper = f'#!/bin/sh\nif [ "$1" = {verb} ]; then sync; {RESET}; fi\nexec /run/real/{program.split("/")[-1]} "$@"\n'
    node.put("/run/wrapper", wrapper, 0o755)
    node.run(f"mount --bind /run/wrapper {program}").check()


def apply_until_power_cut(node: PveNode, tables: str) -> None:
    with pytest.raises(PowerCut):
        run_disks_step(node, tables, "apply")
    node.boot()


@pytest.mark.parametrize(
    ("tables", "event"),
    [
        (
            format_pool_table("zfs", "cut-a", "l", raidlevel="single", add_storage=False),
            'ACTION=="add", ENV{DEVTYPE}=="partition"',
        ),
        (format_pool_table("lvmthin", "cut-b", "m", add_storage=False), 'ENV{DM_VG_NAME}=="cut-b"'),
        (
            format_pool_table("directory", "cut-c", "n", add_storage=False),
            'ENV{ID_SERIAL}=="*_n", ENV{ID_FS_TYPE}=="ext4"',
        ),
    ],
    ids=["zfs", "lvmthin", "directory"],
)
def test_an_early_power_cut_is_reported_with_a_repair_that_works(node: PveNode, tables: str, event: str) -> None:
    cut_power_on_event(node, event)
    apply_until_power_cut(node, tables)
    refused = run_disks_step(node, tables, "apply").expect(78)
    (failure,) = refused.tap.failures()
    assert "was interrupted" in failure.description, refused
    node.run(failure.yaml["help"].rpartition("again: ")[2].replace("vgremove", "yes | vgremove")).check()
    run_disks_step(node, tables, "apply").expect(0)


@pytest.mark.parametrize(
    ("tables", "program", "verb"),
    [
        (format_pool_table("zfs", "cut-d", "o", raidlevel="single", compression="lz4"), "/usr/sbin/zfs", "set"),
        (format_pool_table("directory", "cut-e", "p", add_storage=False), "/usr/bin/systemctl", "enable"),
    ],
    ids=["zfs", "directory"],
)
def test_a_late_power_cut_is_finished_by_the_next_apply(node: PveNode, tables: str, program: str, verb: str) -> None:
    cut_power_on_command(node, program, verb)
    apply_until_power_cut(node, tables)
    finished = run_disks_step(node, tables, "apply").expect(0)
    assert f" {verb} " in finished.stdout and "pvesh create" not in finished.stdout, finished
    run_disks_step(node, tables, "verify").expect(0)


def test_an_exported_pool_is_reported_and_kept(node: PveNode) -> None:
    tables = format_pool_table("zfs", "moved", "w", raidlevel="single", add_storage=False)
    node.run(f"zpool create moved {get_disk_path('w')} && zpool export moved && udevadm settle").check()
    on_empty_disk = format_pool_table("zfs", "moved", "B", raidlevel="single", add_storage=False)
    assert "a ZFS pool named moved" in run_disks_step(node, on_empty_disk, "apply").expect(78).failures[0]
    refused = run_disks_step(node, tables, "apply").expect(78)
    (command,) = {re.findall("zpool import [^.]*", one.yaml["help"])[0] for one in refused.tap.failures()}
    node.run(command).check()
    run_disks_step(node, tables, "verify").expect(0)
