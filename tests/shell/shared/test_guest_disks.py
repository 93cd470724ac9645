"""Tests the reader for the disks in the configurations of guests."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from pvegen.shell.library import link_library

READER = link_library("list_guest_disks")


def list_guest_disks(root: Path, files: dict[str, str]) -> subprocess.CompletedProcess[str]:
    for name, text in files.items():
        (path := root / "nodes" / name).parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    script = READER.replace("/etc/pve", str(root)) + "list_guest_disks"
    return subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("line", "sources"),
    [
        ("scsi0: tank:vm-100-disk-0,size=32G", ["tank:vm-100-disk-0"]),
        ("virtio12: backup=0,file=/dev/disk/by-id/ata-A \r", ["/dev/disk/by-id/ata-A"]),
        ("sata1:cache=none,/dev/sdb", ["/dev/sdb"]),
        ("ide2: local:iso/a b.iso,media=cdrom", ["local:iso/a b.iso"]),
        ("ide2: none,media=cdrom", []),
        ("unused0: tank:vm-100-disk-1", ["tank:vm-100-disk-1"]),
        ("vmstate: tank:vm-100-state-a", ["tank:vm-100-state-a"]),
        ("hookscript: nas:snippets/h.pl", ["nas:snippets/h.pl"]),
        ("cicustom: user=nas:snippets/u.yml,meta=b:snippets/m=1.yml", ["nas:snippets/u.yml", "b:snippets/m=1.yml"]),
        ("fleecing-images: a:one,b:two", ["a:one", "b:two"]),
        ("args: -drive file=/dev/sdb,if=none -hdb '/dev/sdc'", ["/dev/sdb", "/dev/sdc"]),
        ("hostpci0: 0000:01:00.0;02:00,pcie=1", ["0000:01:00.0", "02:00"]),
        ("hostpci1: pcie=1,mapping=hba", ["mapping=hba"]),
        ("usb0: host=1-2.3,usb3=1", ["1-2.3"]),
        ("rootfs: volume=tank:subvol-100-disk-0,size=8G", ["tank:subvol-100-disk-0"]),
        ("mp0: mp=/data,/dev/sdb", ["/dev/sdb"]),
        ("dev0: mode=0660,path=/dev/sdb", ["/dev/sdb"]),
        ("lxc.mount.entry = /dev/sdb dev/sdb none bind,create=file", ["/dev/sdb"]),
        ("lxc.cgroup2.devices.allow: b 8:16 rwm", ["8:16"]),
        ("lxc.cgroup2.devices.allow: c 226:0 rwm", []),
        ("#scsi0: /dev/sdb", []),
        ("scsihw: virtio-scsi-pci", []),
    ],
)
def test_each_kind_of_source_is_read(tmp_path: Path, line: str, sources: list[str]) -> None:
    records = list_guest_disks(tmp_path, {"pve1/qemu-server/100.conf": line}).stdout.splitlines()
    assert [record.split(" ", 5)[5] for record in records] == sources


def test_records_name_the_node_the_guest_and_the_section(tmp_path: Path) -> None:
    files = {
        "pve1/qemu-server/100.conf": "scsi0: a:one\n\n[PENDING]\nscsi1: a:two\n\n[before]\nscsi0: a:three\n",
        "pve2/lxc/101.conf": "rootfs: a:four\n[pve:pending]\nmp0: a:five,mp=/srv",
        "pve2/openvz/102.conf": "rootfs: a:six\n",
    }
    assert sorted(list_guest_disks(tmp_path, files).stdout.splitlines()) == [
        "pve1 qemu-server 100 - scsi0 a:one",
        "pve1 qemu-server 100 PENDING scsi1 a:two",
        "pve1 qemu-server 100 before scsi0 a:three",
        "pve2 lxc 101 - rootfs a:four",
        "pve2 lxc 101 pve:pending mp0 a:five",
    ]


def test_missing_configurations_differ_from_no_guests(tmp_path: Path) -> None:
    assert list_guest_disks(tmp_path, {}).returncode == 1
    result = list_guest_disks(tmp_path, {"pve1/config": ""})
    assert (result.returncode, result.stdout) == (0, "")
