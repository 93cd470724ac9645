"""Identical servers name their disks by slot. udev's path_id has printed a path of each form below."""

from __future__ import annotations

import pytest

from pvegen.describe.load import load_description_text

PCI = "pci-0000:00:17.0"
LOCAL = [
    f"{PCI}-ata-3.0",
    f"{PCI}-ata-3",
    f"{PCI}-nvme-1",
    f"{PCI}-pci-10000:e1:00.0-nvme-1",
    f"{PCI}-scsi-0:2:1:0",
    f"{PCI}-sas-phy2-lun-0",
    f"{PCI}-sas-exp0x500304801f3f7f7f-phy2-lun-0",
    PCI,
]
NOT_LOCAL = [
    f"{PCI}-usb-0:2:1.0-scsi-0:0:0:0",
    f"{PCI}-fc-0x500a098188a1b2c3-lun-1",
    f"{PCI}-ip-10.0.0.5:3260-iscsi-iqn.2001-05.org.example:san-lun-0",
    "ip-10.0.0.5:3260-iscsi-iqn.2001-05.org.example:san-lun-1",
    f"{PCI}-sas-0x5000c500a1b2c3d4-lun-0",
    f"{PCI}-sas-phy2-lun-1",
    f"{PCI}-scsi-1:0:0:0",
]
MIRROR = '[[node.zfs]]\nname = "tank"\nraidlevel = "mirror"\ndevices = ["/dev/disk/by-id/a", "/dev/disk/by-id/b"]\n'
USES = {
    "zfs": '[[node.zfs]]\nname = "tank"\nraidlevel = "single"\ndevices = ["DISK"]\n',
    "cache": f'{MIRROR}cache = ["DISK"]\n',
    "lvmthin": '[[node.lvmthin]]\nname = "thin"\ndevice = "DISK"\n',
    "directory": '[[node.directory]]\nname = "archive"\ndevice = "DISK"\n',
    "ceph_disks": 'ceph_disks = ["DISK"]\n',
    "osd": '[[node.osd]]\ndev = "DISK"\n',
    "db_dev": '[[node.osd]]\ndev = "/dev/disk/by-id/a"\ndb_dev = "DISK"\n',
}


def use_slot(use: str, slot: str) -> str:
    return USES[use].replace("DISK", f"/dev/disk/by-path/{slot}")


def list_errors(tables: str, more: str = "") -> set[str]:
    """Returns the error codes of two nodes that have the same TABLES."""
    text = 'format = 3\ncluster = { name = "office", target = "pve-9", domain = "example.org" }\n'
    text += 'network = { nic = "eno1", gateway = "10.0.0.254", nameservers = ["10.0.0.254"] }\n'
    text += f'ceph = {{ network = "10.0.0.0/24", monitors = ["pve1"] }}\n{more}'
    for number in (1, 2):
        text += f'[[node]]\nname = "pve{number}"\naddress = "10.0.0.{number}/24"\n{tables}'
    return {one.code for one in load_description_text("cluster.toml", text).diagnostics if not one.is_warning}


def describe_system_disks(*disks: str) -> str:
    return f'[install]\ncountry = "de"\nmailto = "ops@example.org"\nfilesystem = "zfs"\ndisks = {list(disks)}\n'


@pytest.mark.parametrize("slot", LOCAL + NOT_LOCAL)
def test_only_local_slots_are_accepted(slot: str) -> None:
    assert list_errors(use_slot("zfs", slot)) == (set() if slot in LOCAL else {"PVE878"})


@pytest.mark.parametrize("use", USES)
def test_the_rule_applies_to_every_data_disk(use: str) -> None:
    assert list_errors(use_slot(use, LOCAL[0])) == set()
    assert list_errors(use_slot(use, NOT_LOCAL[0])) == {"PVE878"}


def test_only_an_osd_can_use_a_partition_of_a_slot() -> None:
    assert list_errors(use_slot("db_dev", f"{PCI}-nvme-1-part2")) == set()
    assert list_errors(use_slot("zfs", f"{PCI}-nvme-1-part2")) == {"PVE861"}


def test_both_names_of_an_ata_port_are_one_disk() -> None:
    assert list_errors(use_slot("zfs", f"{PCI}-ata-3") + use_slot("lvmthin", f"{PCI}-ata-3.0")) == {"PVE868"}


@pytest.mark.parametrize(("port", "codes"), [("1.0", {"PVE869"}), ("2", {"PVE869"}), ("3.0", set()), ("10", set())])
def test_a_pool_in_the_slot_of_a_system_disk_is_refused(port: str, codes: set[str]) -> None:
    system = describe_system_disks(f"ID_PATH={PCI}-ata-1.0", "ID_PATH_TAG=pci-0000_00_17_0-ata-2_0")
    assert list_errors(use_slot("lvmthin", f"{PCI}-ata-{port}"), system) == codes


@pytest.mark.parametrize(
    ("second", "code"),
    [
        ("ID_PATH_TAG=pci-0000_00_17_0-ata-1_0", "PVE817"),
        (f"ID_PATH={PCI}-ata-2.0", "PVE809"),
        (f"ID_PATH_TAG={PCI}-ata-2.0", "PVE804"),
        ("ID_PATH_TAG=pci-0000_00_17_0-ata-[23]_0", "PVE804"),
        ("ID_PATH_TAG=*-ata-2_0", "PVE804"),
        ("ID_PATH_TAG=pci-0000_00_17_0-ata-?_0", "PVE804"),
    ],
)
def test_a_mirror_must_select_exactly_two_slots(second: str, code: str) -> None:
    assert list_errors("", describe_system_disks(f"ID_PATH={PCI}-ata-1.0", second)) == {code}
