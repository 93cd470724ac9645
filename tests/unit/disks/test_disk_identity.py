"""One physical disk has one use in a description, under whichever names."""

from __future__ import annotations

import pytest
from helpers import workstation

from pvegen.describe.load import load_description_text

ID = "600a098038304437415d4b6a59684a52"


def list_errors(pool_disk: str, osd_disk: str, osd_node: str) -> list[str]:
    """Returns the errors for a thin pool on pve2 and an OSD on OSD_NODE."""
    text = workstation.describe_small_cluster(target="pve-9", nodes=("pve1", "pve2"))
    text = text.replace(f'name = "{osd_node}"\n', f'name = "{osd_node}"\nceph_disks = ["/dev/disk/{osd_disk}"]\n')
    text += f'[[node.lvmthin]]\nname = "san"\ndevice = "/dev/disk/by-id/{pool_disk}"\n'
    text += '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
    return [one.code for one in load_description_text("cluster.toml", text).diagnostics if not one.is_warning]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (f"wwn-0x{ID}", f"wwn-0x{ID}"),
        (f"wwn-0x{ID}", f"scsi-3{ID}"),
        (f"dm-uuid-mpath-3{ID}", f"wwn-0x{ID}-part2"),
        ("nvme-eui.0025388b91b2c3d4", "wwn-eui.0025388b91b2c3d4"),
        ("nvme-Samsung_SSD_980_S64DNL0T", "nvme-Samsung_SSD_980_S64DNL0T_1"),
        ("ata-ST4000NM0035_ZC1AB3EF", "ata-ST4000NM0035_ZC1AB3EF"),
    ],
)
def test_one_disk_cannot_be_used_twice(first: str, second: str) -> None:
    assert list_errors(first, f"by-id/{second}", "pve1") == ["PVE859"]
    assert list_errors(first, f"by-id/{second}", "pve2") == ["PVE868"]


@pytest.mark.parametrize(
    "name", ["scsi-0QEMU_QEMU_HARDDISK_drive-scsi1", "ata-QEMU_HARDDISK_QM00005", "virtio-data", "usb-JMicron_0123-0:0"]
)
def test_a_name_that_different_disks_share_may_be_on_every_node(name: str) -> None:
    assert list_errors(name, f"by-id/{name}", "pve1") == []
    assert list_errors(name, f"by-id/{name}", "pve2") == ["PVE868"]


def test_different_disks_are_accepted() -> None:
    assert list_errors(f"wwn-0x{ID}", f"by-id/wwn-0x{ID[:-1]}3", "pve1") == []
