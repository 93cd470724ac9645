"""Tests the reader of guest configurations, and its answer to whether a guest can move."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files

CLUSTER = {
    "storage.cfg": "lvm: san\n\tshared\n\nlvmthin: thin\n\nzfspool: tank\n\nnfs: near\n\tnodes pve1,pve20\n\n"
    "nfs: off\n\tdisable\n\nplugin: other\n",
    "mapping/pci.cfg": "gpu\n\tmap id=1:2,node=pve2,path=01:00\n\tlive-migration-capable\n\nhba\n\tmap node=pve1\n",
}
# The lines of a guest's configuration, with the obstacles of each on the way to pve2.
VM = {
    "scsi0: san:vm-100-disk-0,size=8G": [],
    "scsi1: size=8G,file=thin:vm-100-disk-1": ["local scsi1 thin:vm-100-disk-1"],
    "scsi2: near:100/vm-100-disk-2.raw": ["absent near", "local scsi2 near:100/vm-100-disk-2.raw"],
    "scsi3: /dev/sdb,shared=on": [],
    "scsi4: /dev/disk/by-path/pci-0000:00:1f.2": ["disk scsi4 /dev/disk/by-path/pci-0000:00:1f.2"],
    "sata0: tank:base-9-disk-0/vm-100-a": ["local sata0 tank:base-9-disk-0/vm-100-a", "clone sata0 tank:base-9-disk-0/vm-100-a"],
    "sata1: thin:vm-1000-disk-0": ["local sata1 thin:vm-1000-disk-0", "foreign sata1 thin:vm-1000-disk-0"],
    "sata2: other:vm-100-disk-0": ["local sata2 other:vm-100-disk-0", "immobile sata2 other:vm-100-disk-0"],
    "unused0: off:100/vm-100-disk-3.raw": ["absent off", "unused unused0 off:100/vm-100-disk-3.raw"],
    "ide0: thin:vm-100-cloudinit,media=cdrom": [],
    "sata3: local:100/vm-100-cloudinit.qcow2,media=cdrom": [],
    "sata4: local:iso/cloudinit-seed.iso,media=cdrom": ["cd sata4 local:iso/cloudinit-seed.iso"],
    "sata5: lv-cloudinit:vm-100-disk-0": ["local sata5 lv-cloudinit:vm-100-disk-0"],
    "scsi5: /dev/vg/cloudinit": ["disk scsi5 /dev/vg/cloudinit"],
    "ide1: none,media=cdrom": [],
    "ide2: local:iso/a b.iso,media=cdrom": ["cd ide2 local:iso/a b.iso"],
    "hostpci0: mapping=gpu": [],
    "hostpci1: pcie=1,mapping=hba": ["unmapped hostpci1 hba", "offline hostpci1"],
    "usb0: host=1-2": ["device usb0 1-2"],
    "usb1: spice": [],
    "serial0: socket": [],
    "vga: std,clipboard=vnc": ["offline vga"],
    "lock: backup": ["locked backup"],
    "#scsi9: thin:vm-100-disk-9": [],
}  # fmt: skip
CONTAINER = {
    "rootfs: volume=san:vm-100-disk-0": [],
    "mp0: mp=/data,/srv/data": ["bind mp0 /srv/data"],
    "mp2: /srv/cloudinit,mp=/seed": ["bind mp2 /srv/cloudinit"],
    "mp1: /mnt/nas,mp=/nas,shared=1": [],
    "dev0: path=/dev/dri/card0,gid=44": ["device dev0 /dev/dri/card0"],
    "lxc.mount.entry = /dev/net dev/net none bind": ["raw lxc.mount.entry /dev/net"],
    "lxc.mount.entry = tmpfs tmp tmpfs defaults": [],
}


def list_obstacles(root: Path, folder: str, text: str, awk: str = AWKS[0], replication: str = "") -> list[str]:
    file = f"nodes/pve1/{folder}/100.conf"
    write_files(root, CLUSTER | {file: text, "replication.cfg": replication})
    return run_library(f"list_migration_obstacles /etc/pve/{file} pve2", pve=root, awk=awk)


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_the_obstacles_of_a_guest_are_those_of_its_lines(tmp_path: Path, awk: str) -> None:
    dice = random.Random(awk)
    for folder, lines in (("qemu-server", VM), ("lxc", CONTAINER)):
        for count in (len(lines), dice.randrange(len(lines))):
            chosen = dice.sample(sorted(lines), count)
            expected = [obstacle for line in chosen for obstacle in lines[line]]
            assert list_obstacles(tmp_path, folder, "\n".join(chosen), awk) == expected


def test_a_snapshot_migrates_only_on_zfs_btrfs_or_qcow2(tmp_path: Path) -> None:
    text = "[a]\nrootfs: thin:vm-100-disk-0\nlock: x\n[b]\nrootfs: tank:subvol-100-disk-0\n[c]\nrootfs: san:vm-100-disk-0\n"
    assert list_obstacles(tmp_path, "lxc", text) == ["snapshot a thin:vm-100-disk-0"]
    assert list_obstacles(tmp_path, "qemu-server", "[a]\nscsi0: local:100/vm-100-a.qcow2\n") == ["offline snapshots"]


def test_a_pending_volume_needs_its_storage_on_the_target(tmp_path: Path) -> None:
    assert list_obstacles(tmp_path, "lxc", "[pve:pending]\nmp0: near:8\nmp1: thin:8\n") == ["absent near"]


def test_a_replicated_vm_migrates_live_only_to_a_replica(tmp_path: Path) -> None:
    text, job = "cores: 1\n[a]\nscsi0: tank:vm-100-disk-0\n", "local: 100-0\n\ttarget {}\n"
    assert list_obstacles(tmp_path, "qemu-server", text, replication=job.format("pve2")) == []
    assert "offline replication" in list_obstacles(tmp_path, "qemu-server", text, replication=job.format("pve3"))


def test_a_guest_is_found_by_its_id_and_has_the_options_of_its_current_configuration(tmp_path: Path) -> None:
    write_files(tmp_path, {"nodes/a/lxc/101.conf": "#memory: 1\nmemory:  2 \n[old]\nmemory: 3\n"})
    commands = "find_guest_node 101; find_guest_node 10"
    commands += "; get_guest_option /etc/pve/nodes/a/lxc/101.conf memory"
    assert run_library(commands, pve=tmp_path) == ["a", "2"]


def test_boot_guests_use_the_storage_in_their_current_configuration(tmp_path: Path) -> None:
    files = {
        "local/qemu-server/100.conf": "scsi0: nas:a\nscsi1: nas:b\nonboot: 1\n",
        "local/qemu-server/101.conf": "onboot: 1\nunused0: nas:a\nscsi0: nas2:a\n[old]\nscsi0: nas:a\n",
        "local/lxc/102.conf": "onboot: 0\nrootfs: nas:a\n",
        "local/lxc/103.conf": "onboot: 1\nmp0: mp=/a,volume=nas:a\n",
    }
    assert run_library("list_boot_guests nas; echo", pve=write_files(tmp_path, files)) == ["100 103 "]
