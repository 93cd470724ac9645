"""Disks that guests, other nodes or the system use are refused, and no advice erases them. The disks are mocks."""

from __future__ import annotations

import tomllib
from collections.abc import Iterator
from typing import Any

import pytest
from sandbox import Sandbox

from pvegen.probe.script import build_probe_script
from scripts import support
from scripts.ceph_support import install_ceph, write_disk
from scripts.disks_support import (
    format_pool_table,
    get_disk_path,
    import_description,
    install_mock_disks,
    write_mock_disk,
)
from scripts.nodes import describe_plain_nodes
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("disk-users")]

SYSTEM_DISK, PARTITION = "/dev/disk/by-id/nvme-A", "/dev/disk/by-id/nvme-A-part3"
CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
# The node also gets descriptions of two nodes, and refuses those of another cluster name.
NODE = support.ONE.format(target="pve-9").replace('"alone"', '"mypve"')


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    """Yields pve1 with an OSD on PARTITION."""
    with Sandbox("pve-9", hostname="pve1") as node:
        install_mock_disks(node, "abcdefgh")
        install_ceph(node, SYSTEM_DISK, PARTITION)
        node.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n")
        node.run("systemctl start pve-cluster").check()
        run_step(node, describe_osds(PARTITION), "apply", "ceph").expect(0)
        yield node


def describe_osds(*disks: str) -> str:
    return f"{NODE}ceph_disks = {list(disks)}\n{CEPH}"


def run_step(box: Sandbox, text: str, call: str, step: str) -> Run:
    box.put(support.PLACE, support.build(text)["pve1"])
    box.forget_calls()
    return support.run(box, call, "--only", step)


def list_refusals(run: Run) -> list[tuple[str, bool]]:
    """Returns the message key of each failure, and whether its advice erases a disk."""
    keys = [
        line.split()[2].partition("|")[0]
        for line in run.expect(78).stdout.splitlines()
        if line.lstrip().startswith("# id: ")
    ]
    advice = [str(point.yaml["help"]) for point in run.tap.failures()]
    return [(key, "wipefs" in text or "zap" in text) for key, text in zip(keys, advice, strict=True)]


def test_pools_leave_the_disks_of_guests_and_other_nodes_alone(box: Sandbox) -> None:
    box.run("mkdir -p /etc/pve/nodes/pve1/qemu-server").check()
    box.run(f"echo 'scsi1: {get_disk_path('a')}' >/etc/pve/nodes/pve1/qemu-server/100.conf").check()
    contents: dict[str, dict[str, Any]] = {
        "b": {"partitions": {"1": {"fstype": "zfs_member", "label": "tank", "host": "pve2"}}},
        "c": {"group": "thin-c", "thinpool": "thin-c", "host": "pve2.example.org"},
        "d": {"group": "shared", "volume": "vm-101-disk-0"},
        "e": {"unreadable": True},
        "f": {"data": True},
    }
    for serial, content in contents.items():
        write_mock_disk(box, serial, content)
    pools = format_pool_table("zfs", "tank", "ab", raidlevel="mirror")
    pools += "".join(format_pool_table("lvmthin", f"thin-{serial}", serial) for serial in "cdef")
    assert list_refusals(run_step(box, describe_plain_nodes("pve-9", [pools, ""]), "apply", "disks")) == [
        ("disks.used", False), ("disks.not_imported", False), ("disks.other_node", False), ("disks.used", False),
        ("disks.used", False), ("disks.used", True),
    ]  # fmt: skip


def test_an_osd_on_a_partition_is_imported_and_its_disk_is_never_erased(box: Sandbox) -> None:
    write_disk(box, SYSTEM_DISK, {"partitions": {"2": {"fstype": "ext4"}}})
    box.run("mkdir /mnt/system && mount -t tmpfs /dev/nvme-A2 /mnt/system").check()
    write_mock_disk(box, "g", {"other": "crypto_LUKS"})
    write_mock_disk(box, "c", {"group": "thin-c", "thinpool": "thin-c", "host": "pve2.example.org"})
    assert "\ndisk lvmthin-host thin-c thin-c pve2.example.org\n" in box.run(build_probe_script()).stdout
    imported = import_description(box.run)
    assert tomllib.loads(imported)["node"][0]["ceph_disks"] == [PARTITION]
    assert f"# {get_disk_path('g')} contains crypto_LUKS" in imported
    assert list_refusals(run_step(box, describe_osds(SYSTEM_DISK), "check", "ceph")) == [("ceph.empty", False)]


def test_the_osd_of_another_node_is_not_started(box: Sandbox) -> None:
    box.run("ceph -c /etc/pve/ceph.conf mock add osd.1 pve2").check()
    fsid = box.read("/etc/pve/ceph.conf").partition("fsid = ")[2].split()[0]
    tags = f"ceph.cluster_fsid={fsid},ceph.osd_fsid=uuid-1,ceph.osd_id=1,ceph.type=block"
    write_mock_disk(box, "h", {"group": "ceph-1", "volume": "osd-block-uuid-1", "tags": tags, "formatted": True})
    text = describe_plain_nodes("pve-9", [f'ceph_disks = ["{get_disk_path("h")}"]', ""], tables=CEPH)
    assert list_refusals(run_step(box, text, "apply", "ceph")) == [("ceph.other_node", False)]
    write_mock_disk(box, "h", {})
