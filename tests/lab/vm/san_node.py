"""A real Proxmox VE node in QEMU with a storage array inside it (array.sh)."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Self

from .pve_node import PveNode

_DISK = r"dev-disk-by\x2did-scsi\x2d0QEMU_QEMU_HARDDISK_array.device"
_ARRAY_UNIT = f"""\
[Unit]
DefaultDependencies=no
Requires={_DISK}
After=local-fs.target {_DISK}
Before=networking.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/array start
[Install]
WantedBy=multi-user.target
"""


class SanNode(PveNode):
    """The node pve1, with one processor. Its NICs eno3 and eno4 lead to the array, which `array cut PORT` disconnects."""

    MODULE = "iscsi_target_mod"
    PROGRAMS = ("modprobe", "lvm", "iscsiadm")
    MASKED_UNITS = ("pvebanner.service", "getty.target")

    def __init__(self, folder: Path) -> None:
        super().__init__(folder, ["array"])
        subprocess.run(["mke2fs", "-q", "-t", "ext4", folder / "array.disk"], check=True)

    def __enter__(self) -> Self:
        self.boot()
        self._add_array()
        return self

    def reinstall(self) -> None:
        """Boots a fresh system. The LUNs keep their content."""
        self.erase_system()
        self.boot()
        self._add_array()

    def _add_array(self) -> None:
        self.put("/usr/sbin/array", Path(__file__).with_name("array.sh").read_text(), 0o755)
        self.put("/usr/lib/systemd/system/array.service", _ARRAY_UNIT)
        self.run("systemctl enable --now array networking").check()

    def _build_command(self) -> list[str]:
        return [*super()._build_command(), "-smp", "1"]
