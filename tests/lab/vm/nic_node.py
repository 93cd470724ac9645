"""The Debian 13 of raid_node.py with NICs, which are connected to nothing. QEMU starts its kernel and initramfs."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from .machine import build_qemu_command
from .qemu_node import QemuNode, create_system_disk
from .raid_node import FILES, HARDWARE, PARAMETERS, get_raid_root

_FIRST_SLOT = 16
# udev handles one NIC after the other, so that a conflict between their names appears at every boot.
_PARAMETERS = f"root=/dev/nvme0n1 {PARAMETERS} udev.children_max=1"


class NicNode(QemuNode):
    """macs: the MAC addresses of its NICs in the order of their PCI slots, from the next boot on."""

    def __init__(self, folder: Path, macs: Sequence[str]) -> None:
        super().__init__(folder)
        self.macs = macs
        root = get_raid_root()
        (self._kernel,) = root.glob("boot/vmlinuz-*")
        (initramfs,) = root.glob("boot/initrd.img-*")
        self._initramfs = Path(shutil.copy(initramfs, folder))
        create_system_disk(root, folder, FILES)

    def boot(self) -> None:
        """Also has udev process the NICs again, as systemd-udev-trigger.service does in a complete boot."""
        super().boot()
        self.run("udevadm trigger --action=add --subsystem-match=net --settle").check()

    def load_own_initramfs(self) -> None:
        """Cuts the power. Later boots use the initramfs that is on the node's disk now."""
        self.run("sync").check()
        self.cut_power()
        disk = self._folder / "system.disk"
        subprocess.run(["e2fsck", "-p", "-E", "journal_only", disk], check=True, capture_output=True)
        request = f"dump /boot/{self._initramfs.name} {self._initramfs}"
        subprocess.run(["debugfs", "-R", request, disk], check=True, capture_output=True)

    def _build_command(self) -> list[str]:
        words = [
            *HARDWARE,
            "-drive", f"file={self._folder}/system.disk,format=raw,if=none,cache=unsafe,id=system",
            "-device", "nvme,drive=system,serial=system",
            "-kernel", str(self._kernel), "-initrd", str(self._initramfs), "-append", _PARAMETERS,
        ]  # fmt: skip
        for slot, mac in enumerate(self.macs, start=_FIRST_SLOT):
            words += ["-device", f"virtio-net-pci,mac={mac},addr={slot:x},romfile="]
        return build_qemu_command(*words)
