"""A disk is in use if a guest has its PCI or USB device. The tests use a copy of the layout of /sys."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime

USB = "pci0000:00/0000:00:14.0/usb1/1-2"
DEVICES = {
    "sdb": "pci0000:00/0000:00:01.0/0000:01:00.0/host0/target0:0:0/0:0:0:0/block/sdb",
    "sdc": f"{USB}/1-2:1.0/host1/target1:0:0/1:0:0:0/block/sdc",
    "nvme0n1": "virtual/nvme-subsystem/nvme-subsys0/nvme0n1",
}
MAPPINGS = {
    "pci.cfg": "hba\n\tmap id=1000:0097,node=pve1,path=0000:05:00.0;0000:01:00\n\tmap node=pve2,path=0000:02:00.0\n",
    "usb.cfg": "stick\n\tmap id=0781:5583,node=pve1\n\nport\n\tmap id=0781:5583,node=pve1,path=1-3\n",
}


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("line", "disks"),
    [
        ("hostpci0: 01:00,pcie=1", ["sdb"]),
        ("hostpci0: 0000:01:00.1", []),
        ("hostpci0: 0000:02:00.0", ["nvme0n1"]),
        ("hostpci0: mapping=hba", ["sdb"]),
        ("usb0: host=1-2", ["sdc"]),
        ("usb0: host=0781:5583", ["sdc"]),
        ("usb0: mapping=stick", ["sdc"]),
        ("usb0: mapping=port", []),
    ],
)
def test_a_guest_with_the_controller_uses_its_disks(tmp_path: Path, line: str, disks: list[str]) -> None:
    files = {f"sys/devices/{USB}/idVendor": "0781\n", f"sys/devices/{USB}/idProduct": "5583\n"}
    files |= {f"sys/devices/{path}/size": "" for path in (*DEVICES.values(), "pci0000:00/0000:02:00.0/nvme/nvme0")}
    files |= {f"pve/mapping/{name}": text for name, text in MAPPINGS.items()}
    for name, text in (files | {"pve/nodes/pve1/qemu-server/100.conf": line, "sys/block/none": ""}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    for name, path in DEVICES.items():
        (tmp_path / "sys/block" / name).symlink_to(f"../devices/{path}")
    (tmp_path / "sys/block/nvme0n1/../nvme0").symlink_to("../../../pci0000:00/0000:02:00.0/nvme/nvme0")
    functions = read_chapters("empty-disks")
    functions = functions.replace("/etc/pve", f"{tmp_path}/pve").replace("/sys/class", f"{tmp_path}/sys")
    loop = f'for name in {" ".join(DEVICES)}; do [ -z "$(list_disk_guests {tmp_path}/$name)" ] || echo $name; done'
    assert run_runtime(f"{functions}\nlsblk() {{ :; }}; node=pve1\n{loop}", "none").split() == disks
