"""An OSD with a DB device, on one real Proxmox VE node with real Ceph and LVM.

Only the first logical volume of a lab disk can hold data, so one OSD uses the device.
"""

from __future__ import annotations

import tomllib
from functools import partial

import pytest
from scripts.disks_support import import_description

from . import disks
from .ceph import DISKMANAGE, CephLab, get_disk_path
from .descriptions import PVE, description
from .node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE)]

DATA, SSD = get_disk_path("pve1"), get_disk_path("ssd")
CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
LVCREATE = "/usr/sbin/lvcreate --zero n --wipesignatures n"


def describe(gib: int) -> str:
    return f'{description(PVE, 1)}[[node.osd]]\ndev = "{DATA}"\ndb_dev = "{SSD}"\ndb_dev_size = {gib}\n{CEPH}'


def connect_disk(node: Node, disk: disks.Disk) -> None:
    """Adds the disk as SSD, and lets pveceph create its volumes with the lab's lvcreate."""
    name = disk.device.removeprefix("/dev/")
    node.run(f"""set -e
        echo 'lab-ssd {disk.device} {disk.volume}' >>/etc/lab-disk
        sed -i 's,global_filter = \\[,& "a|^{disk.device}$|"\\,,' /etc/lvm/lvmlocal.conf
        sed -i -E 's,m/\\^(loop[0-9]+)\\$/,m/^(\\1|{name})$/,' /{DISKMANAGE}
        sed -i -e "s,'/sbin/lvcreate','/usr/local/sbin/lvcreate'," -e "/'-aly'/d; /'-Wy'/d" \\
            /usr/share/perl5/PVE/API2/Ceph/OSD.pm
        /usr/local/sbin/lab-disks""").check()


def read_refusal(nodes: CephLab, key: str) -> str:
    """Returns the advice of the only failed requirement, which must have this message key."""
    done = nodes.call("pve1", "check", timeout=600).expect(78)
    (failure,) = done.tap.failures()
    assert f"# id: {key}" in done.stdout, str(done)
    return str(failure.yaml["help"])


def follow_advice(nodes: CephLab, key: str) -> None:
    nodes["pve1"].run("set -e; " + read_refusal(nodes, key).rpartition(": ")[2], timeout=300).check()


def test_an_osd_with_a_db_device_is_created_imported_and_removed_as_advised() -> None:
    with CephLab(describe(6)) as nodes, disks.make_disk(nodes.folder / "ssd.disk") as disk:
        node = nodes["pve1"]
        connect_disk(node, disk)
        read_refusal(nodes, "ceph.device_room")

        # An interrupted pveceph leaves this.
        node.run(f"vgcreate ceph-1 {disk.device} && {LVCREATE} -L 2g -n osd-db-1 ceph-1").check()
        follow_advice(nodes, "ceph.unused_volume")
        read_refusal(nodes, "ceph.device_room")
        node.run(f"{LVCREATE} -L 1g -n vm-100-disk-0 ceph-1").check()
        assert read_refusal(nodes, "ceph.device_used").startswith("Do not erase")
        node.run("lvremove -y ceph-1/vm-100-disk-0").check()

        nodes.rebuild(describe(5))
        nodes.call("pve1", "apply", timeout=600).expect(0)
        assert '"bluefs_dedicated_db": "1"' in nodes.ceph("osd", "metadata", "0")
        assert "osd.0 has its db volume" in nodes.call("pve1", "check", timeout=600).expect(0).stdout
        (osd,) = tomllib.loads(import_description(partial(node.run, timeout=600)))["node"][0]["osd"]
        assert osd == {"dev": DATA, "db_dev": SSD, "db_dev_size": 5}

        node.run("systemctl stop ceph-osd@0").check()
        nodes.ceph("osd", "down", "0")
        nodes.ceph("osd", "purge", "0", "--yes-i-really-mean-it")
        follow_advice(nodes, "ceph.old_osd")
        assert node.run("vgs --noheadings -o vg_name,lv_count").stdout.split() == ["ceph-1", "0"]
        nodes.call("pve1", "check", timeout=600).expect(2)
