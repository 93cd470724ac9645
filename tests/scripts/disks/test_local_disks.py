"""Pools on local disks, on mocks: created once, on empty disks only, and never recreated.

The tests run in order on one node, and each uses its own disks. tests/lab/test_local_disks.py has the real programs.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from typing import Any

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.disks_support import (
    INTERRUPT,
    format_pool_table,
    get_disk_path,
    import_description,
    install_mock_disks,
    read_mock_disk,
    write_mock_disk,
)
from scripts.nodes import ANSWERS, Nodes, describe_plain_nodes
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("mock-disks")]

NODE = support.PLAIN
TANK = format_pool_table("zfs", "tank", "abcd", raidlevel="raid10", ashift=13, compression="zstd")
THIN = format_pool_table("lvmthin", "thin-a", "e")
DIRECTORY = format_pool_table("directory", "dir-a", "f", filesystem="xfs")
POOLS = TANK + THIN + DIRECTORY


@pytest.fixture(scope="module")
def fresh_box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", hostname="pve1") as node:
        install_mock_disks(node, "abcdefghijklmnopqsz")
        node.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n")
        node.run("systemctl start pve-cluster").check()
        yield node


def run_step(box: Sandbox, tables: str, *arguments: str, step: str = "disks") -> Run:
    box.put(support.PLACE, support.build(NODE + tables)["pve1"])
    box.forget_calls()
    return support.run(box, *arguments, "--only", step)


@pytest.fixture(scope="module")
def box(fresh_box: Sandbox) -> Sandbox:
    """Returns the same node with its pools, even if the first test was not selected."""
    run_step(fresh_box, POOLS, "apply").expect(0)
    return fresh_box


@pytest.mark.core
def test_pools_and_their_storages_are_created_once(fresh_box: Sandbox) -> None:
    box = fresh_box
    checked = run_step(box, POOLS, "plan", "/root/plan").expect(2)
    assert box.calls("pvesh") == []
    plan = box.read("/root/plan")
    assert plan.count("\nmark irreversible\n") == 3
    assert re.findall("irreversible: formats (.*)", plan) == [*map(get_disk_path, "abcdef")]
    assert run_step(box, POOLS, "apply", "--plan", "/root/plan").expect(0).changes == checked.changes == 6
    devices = ",".join(map(get_disk_path, "abcd"))
    assert [" ".join(words[2:]) for words in box.calls("pvesh")] == [
        f"/nodes/pve1/disks/zfs --name tank --raidlevel raid10 --devices {devices} --ashift 13 --compression zstd",
        f"/nodes/pve1/disks/lvmthin --name thin-a --device {get_disk_path('e')}",
        f"/nodes/pve1/disks/directory --name dir-a --device {get_disk_path('f')} --filesystem xfs",
    ]
    storages = box.read("/etc/pve/storage.cfg")
    assert storages.count("nodes pve1\n") == 3 and "is_mountpoint 1" in storages
    assert run_step(box, POOLS, "apply").expect(0).changes == 0


@pytest.mark.core
def test_verify_fails_on_a_degraded_pool(box: Sandbox) -> None:
    box.run(f"zpool offline tank {get_disk_path('a')}").check()
    (failure,) = run_step(box, TANK, "verify").expect(1).failures
    assert "zfs/tank" in failure and "DEGRADED" in failure
    box.run(f"zpool online tank {get_disk_path('a')}").check()


def test_verify_fails_on_a_full_thin_pool(box: Sandbox) -> None:
    run_step(box, POOLS, "verify").expect(0)
    healthy = read_mock_disk(box, "e")
    write_mock_disk(box, "e", healthy | {"health": "out_of_data"})
    assert "out_of_data" in run_step(box, THIN, "verify").expect(1).failures[0]
    write_mock_disk(box, "e", healthy)


def test_the_imported_description_has_nothing_to_do(box: Sandbox) -> None:
    imported = import_description(box.run)
    found, described = (tomllib.loads(text)["node"][0] for text in (imported, NODE + POOLS))
    assert all(found[kind] == described[kind] for kind in ("zfs", "lvmthin", "directory")), imported
    box.put(support.PLACE, support.build(imported)["pve1"])
    for step in ("disks", "storage"):
        support.run(box, "check", "--only", step).expect(0)


def test_verify_does_not_list_the_pools_storages_as_undescribed(box: Sandbox) -> None:
    local = '[[storage]]\nid = "local"\ntype = "dir"\n'
    output = run_step(box, TANK + local, "verify", step="storage").expect(0).stdout
    assert "storage/thin-a" in output and "storage/tank" not in output


@pytest.mark.parametrize(
    ("table", "difference"),
    [
        (TANK.replace("13", "12"), "has the ashift 13, but the description has 12"),
        (format_pool_table("zfs", "tank", "acbd", raidlevel="raid10"), "layout mirror sda sdb, mirror sdc sdd, but"),
        (format_pool_table("zfs", "tank", "abcd", raidlevel="raidz"), "the description has raidz1 sda sdb sdc sdd"),
        (format_pool_table("zfs", "tank", "z", raidlevel="single"), "the description has single sdz"),
        (format_pool_table("lvmthin", "thin-a", "z"), "has the disk sde, but the description has sdz"),
        (format_pool_table("directory", "dir-a", "z"), "has the disk sdf, but the description has sdz"),
        (DIRECTORY.replace("xfs", "ext4"), "has the filesystem xfs, but the description has ext4"),
    ],
    ids=["ashift", "pairs", "level", "zfs-disk", "thin-disk", "directory-disk", "filesystem"],
)
def test_a_pool_that_differs_is_reported_and_left_unchanged(box: Sandbox, table: str, difference: str) -> None:
    applied = run_step(box, table, "apply").expect(0)
    assert (applied.changes, len(applied.tap.todo()), box.calls("pvesh")) == (0, 1, [])
    (failure,) = run_step(box, table, "verify").expect(1).failures
    assert difference in failure


def test_the_order_of_mirrors_is_ignored_and_compression_is_changed(box: Sandbox) -> None:
    table = format_pool_table("zfs", "tank", "dcba", raidlevel="raid10", compression="lz4")
    assert run_step(box, table, "apply").expect(0).changes == 1
    assert ["zfs", "set", "compression=lz4", "tank"] in box.calls("zfs")
    run_step(box, table, "verify").expect(0)


def test_an_unmounted_directory_fails_verify_and_is_mounted_again(box: Sandbox) -> None:
    box.run(["systemctl", "disable", "--now", "mnt-pve-dir\\x2da.mount"]).check()
    run_step(box, DIRECTORY, "verify").expect(1)
    assert run_step(box, DIRECTORY, "apply").expect(0).changes == 2
    run_step(box, DIRECTORY, "verify").expect(0)


@pytest.mark.core("signature")
@pytest.mark.parametrize(
    ("content", "found"),
    [
        ({"other": "ext4"}, "signature ext4"),
        ({"partitions": {"1": {}}}, "partition sdg1"),
        ({"group": "old", "thinpool": "old"}, "holder old-old_tdata (lvm)"),
    ],
    ids=["signature", "partition", "holder"],
)
def test_a_used_disk_is_refused_before_any_change(box: Sandbox, content: dict[str, Any], found: str) -> None:
    write_mock_disk(box, "g", content)
    tables = format_pool_table("zfs", "first", "z", raidlevel="single") + format_pool_table("lvmthin", "second", "g")
    (failure,) = run_step(box, tables, "apply", "--overwrite").expect(78).failures
    assert get_disk_path("g") in failure and found in failure
    assert (read_mock_disk(box, "g"), read_mock_disk(box, "z")) == (content, {})


@pytest.mark.parametrize(
    ("preparation", "tables", "fault"),
    [
        ("true", format_pool_table("lvmthin", "new", "y"), "does not exist"),
        ("mkdir /mnt/old && mount -t tmpfs /dev/sdh /mnt/old", format_pool_table("lvmthin", "new", "h"), "mount /mnt/old"),
        ("true", format_pool_table("zfs", "etc", "z", raidlevel="single"), "the mount point /etc"),
        ("mkdir -p /mnt/pve/full/dump", format_pool_table("directory", "full", "z"), "the mount point /mnt/pve/full"),
        ("touch /etc/systemd/system/mnt-pve-cut.mount", format_pool_table("directory", "cut", "z"), "names no device"),
        ("true", format_pool_table("lvmthin", "null", "z"), "already has this name"),
        ("pvesm add dir taken --path /srv/x", format_pool_table("lvmthin", "taken", "z"), "storage/taken"),
        (
            f"ln -s ../../sdz {get_disk_path('z-alias')}",
            format_pool_table("zfs", "new", ["z", "z-alias"], raidlevel="mirror"),
            "are the same disk",
        ),
    ],
    ids=["missing", "mounted", "zfs-mount-point", "mount-point", "empty-unit", "group-name", "storage-id", "alias"],
)  # fmt: skip
def test_unusable_disks_and_name_or_mount_point_conflicts_are_refused(
    box: Sandbox, preparation: str, tables: str, fault: str
) -> None:
    box.run(preparation).check()
    (failure,) = run_step(box, tables, "apply").expect(78).failures
    assert fault in failure
    assert read_mock_disk(box, "z") == {}


def test_a_pool_in_a_slot_is_created_only_on_an_empty_disk(box: Sandbox) -> None:
    slot = "/dev/disk/by-path/pci-0000:00:17.0-ata-3.0"
    box.run(f"mkdir -p /dev/disk/by-path && ln -s ../../sds {slot}").check()
    table = format_pool_table("zfs", "slot", "s", raidlevel="single").replace(get_disk_path("s"), slot)
    write_mock_disk(box, "s", {"other": "ext4"})
    (failure,) = run_step(box, table, "apply").expect(78).failures
    assert slot in failure and "signature ext4" in failure

    write_mock_disk(box, "s", {})
    assert run_step(box, table, "apply").expect(0).changes == 2
    run_step(box, table, "verify").expect(0)


def test_no_second_pool_gets_the_name_of_an_exported_one(box: Sandbox) -> None:
    write_mock_disk(box, "g", {"partitions": {"1": {"fstype": "zfs_member", "label": "away"}}})
    (failure,) = run_step(box, format_pool_table("zfs", "away", "z", raidlevel="single"), "apply").expect(78).failures
    assert "a ZFS pool named away" in failure


@pytest.mark.parametrize("serial", ["g", "z"], ids=["its-own-disk", "an-empty-disk"])
def test_an_unmounted_directory_in_fstab_is_not_created_again(box: Sandbox, serial: str) -> None:
    write_mock_disk(box, "g", {"other": "ext4"})
    box.put("/etc/fstab", "UUID=1234 /mnt/pve/listed ext4 nofail\n")
    table = format_pool_table("directory", "listed", serial)
    applied = run_step(box, table, "apply").expect(0)
    assert (applied.changes, box.calls("pvesh")) == (0, []) and "wipefs" not in applied.stdout
    assert run_step(box, table, "verify").expect(1).failures == ["directory/listed is not mounted on /mnt/pve/listed"]


def test_a_disk_that_is_used_during_the_run_is_not_formatted(box: Sandbox) -> None:
    # The script calls udevadm after it has created the first pool.
    box.put("/usr/bin/udevadm", """#!/bin/sh\necho '{"other": "xfs"}' >/var/lib/standin/disks/sdj\n""")
    stopped = run_step(
        box, format_pool_table("lvmthin", "one", "i") + format_pool_table("lvmthin", "two", "j"), "apply"
    )
    box.put("/usr/bin/udevadm", "#!/bin/sh\n")
    assert "is no longer empty" in stopped.expect(1).failures[0]
    assert len(box.calls("pvesh")) == 1


def interrupt_creation(box: Sandbox, table: str, stage: str) -> None:
    """Runs apply as if the node lost power after this stage: the script's record of the creation stays."""
    box.put(INTERRUPT, stage)
    box.put("/usr/bin/udevadm", "#!/bin/sh\nkill -9 $PPID\n")
    box.put(support.PLACE, support.build(NODE + table)["pve1"])
    assert support.run(box, "apply", "--only", "disks", tap=False).status == 137
    box.put("/usr/bin/udevadm", "#!/bin/sh\n")
    box.remove(INTERRUPT)
    support.wait_for_lock_release(box)


@pytest.mark.parametrize(
    ("table", "stage", "fault"),
    [
        (format_pool_table("zfs", "cut-k", "k", raidlevel="single"), "partitioned", "was interrupted"),
        (format_pool_table("zfs", "cut-l", "l", raidlevel="single"), "labelled", "is not imported"),
        (format_pool_table("lvmthin", "cut-m", "m"), "spare", "was interrupted"),
        (format_pool_table("directory", "cut-n", "n"), "formatted", "was interrupted"),
    ],
    ids=["partitioned", "labelled", "spare", "formatted"],
)
def test_an_early_interruption_is_reported_with_a_working_repair(
    box: Sandbox, table: str, stage: str, fault: str
) -> None:
    interrupt_creation(box, table, stage)
    (failure,) = run_step(box, table, "apply").expect(78).tap.failures()
    assert fault in failure.description
    box.run(failure.yaml["help"].rpartition(": ")[2]).check()
    run_step(box, table, "apply").expect(0)


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("table", "stage", "command"),
    [
        (format_pool_table("zfs", "cut-o", "o", raidlevel="single", compression="lz4"), "created", "zfs-import@cut"),
        (format_pool_table("directory", "cut-p", "p"), "unit", "systemctl start"),
    ],
    ids=["zfs", "directory"],
)
def test_apply_completes_a_pool_whose_creation_was_interrupted_late(
    box: Sandbox, table: str, stage: str, command: str
) -> None:
    # The mock of systemd has no templates.
    for instance in ("", "cut\\x2do"):
        box.put(f"/usr/lib/systemd/system/zfs-import@{instance}.service", "[Install]\nWantedBy=multi-user.target\n")
    run_step(box, table, "plan", "/root/plan").expect(2)
    interrupt_creation(box, table, stage)
    assert command in run_step(box, table, "apply", "--plan", "/root/plan").expect(0).stdout
    assert box.calls("pvesh") == []
    run_step(box, table, "verify").expect(0)


def test_a_failed_task_stops_the_run_although_pvesh_succeeds(box: Sandbox) -> None:
    box.put(INTERRUPT, "group")
    (failure,) = run_step(box, format_pool_table("lvmthin", "broken", "q"), "apply").expect(1).tap.failures()
    box.remove(INTERRUPT)
    assert "interrupted" in failure.yaml["found"]
    assert "broken" not in box.read("/etc/pve/storage.cfg")


@pytest.mark.weekly
def test_each_node_adds_itself_to_the_shared_storage() -> None:
    pools = format_pool_table("zfs", "tank", "a", raidlevel="single") + format_pool_table("lvmthin", "thin", "b")
    storage = '[[storage]]\nid = "guests"\ntype = "lvmthin"\nvgname = "thin"\nthinpool = "thin"\n'
    with Nodes(describe_plain_nodes("pve-9", [pools, pools], tables=storage)) as nodes:
        for name in ("pve1", "pve2"):
            install_mock_disks(nodes[name], "ab")
        nodes.form()
        storages = nodes["pve1"].read("/etc/pve/storage.cfg")
        assert re.findall(r"(?m)^(?:zfspool|lvmthin): (.*)", storages).count("thin") == 0
        assert [sorted(found.split(",")) for found in re.findall("nodes (.*)", storages)] == [["pve1", "pve2"]]
        nodes["pve1"].run("pvesm set tank --delete nodes").check()
        nodes.call("pve2", "check", "--only", "disks").expect(0)
        # Both plans are made before either node has created the storage.
        nodes["pve1"].run("pvesm remove tank").check()
        for words, status in ((["plan", "/root/plan"], 2), (["apply", "--plan", "/root/plan"], 0), (["verify"], 0)):
            for name in ("pve2", "pve1"):
                nodes.call(name, *words, "--only", "disks").expect(status)


@pytest.mark.weekly
def test_the_plan_of_a_joining_node_includes_its_storage() -> None:
    with Nodes(describe_plain_nodes("pve-9", ["", format_pool_table("lvmthin", "thin", "a")])) as nodes:
        install_mock_disks(nodes["pve2"], "a")
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        nodes.call("pve1", "admit").expect(0)
        nodes.call("pve2", "plan", "/root/plan").expect(2)
        nodes.apply("pve2", "--plan", "/root/plan", answers=ANSWERS).expect(0)
        assert "nodes pve2" in nodes["pve2"].read("/etc/pve/storage.cfg")
