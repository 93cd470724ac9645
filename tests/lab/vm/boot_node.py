"""A Debian node in QEMU with real GRUB, systemd-boot, initramfs-tools, kmod, udev and sshd, for the target pve-8.

Proxmox VE is only a list of installed packages there, which is enough for the steps of the host tables.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Self

from sandbox.systems import load_system

from .boot_image import get_boot_root
from .machine import FASTER, build_qemu_command
from .qemu_node import PATIENT, QemuNode, create_system_disk

OVMF = Path("/usr/share/ovmf/OVMF.fd")
NIC = "enp0s5"
ESP_DISK = "/dev/disk/by-id/virtio-esp"
ROOT = "root=/dev/nvme0n1"
# /run is too small for an initramfs, as it is on a node with little memory.
PARAMETERS = f"console=ttyS0 loglevel=3 panic=-1 initramfs.runsize=16M {FASTER} {PATIENT}"

_FILES = {
    "/etc/hostname": "pve1\n",
    "/etc/hosts": "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n",
    "/etc/machine-id": "3c9a1f0e7b5d4826a1b2c3d4e5f60718\n",
    "/etc/fstab": "/dev/nvme0n1 / ext4 defaults 0 0\n",
    "/etc/network/interfaces": (
        f"auto lo\niface lo inet loopback\n\niface {NIC} inet manual\n\n"
        f"auto vmbr0\niface vmbr0 inet static\n\taddress 10.0.0.251/24\n\tbridge-ports {NIC}\n\tbridge-fd 0\n"
    ),
    "/etc/initramfs-tools/conf.d/lab": "MODULES=dep\nCOMPRESSLEVEL=1\nRESUME=none\n",
    "/usr/lib/systemd/system/lab-agent.service": (
        "[Unit]\nWants=lab-settle.service\n[Service]\nExecStart=/usr/bin/python3 -IS /usr/lib/lab-agent.py\n"
    ),
    # The network waits until udev has named the NIC, as it does by Proxmox's ifupdown2-pre.service.
    "/usr/lib/systemd/system/lab-settle.service": (
        "[Unit]\nDefaultDependencies=no\nAfter=systemd-udev-trigger.service\nBefore=networking.service\n"
        "[Service]\nType=oneshot\nExecStart=udevadm settle --timeout=900\n"
    ),
    # As on ZFS, the first root= does not work, and the installer's zfs.cfg appends one that does.
    "/etc/default/grub": (
        f'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX_DEFAULT="{PARAMETERS}"\n'
        'GRUB_CMDLINE_LINUX="root=ZFS=/ROOT/pve-1"\n'
    ),
    "/etc/default/grub.d/zfs.cfg": f'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX {ROOT}"\n',
}
# The disk has no partition table, so GRUB must be forced to use a block list.
_INSTALL = """set -e
grub-install --target=i386-pc --force /dev/nvme0n1 && update-grub
ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519 && cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
"""


class BootNode(QemuNode):
    """The node pve1, which has installed GRUB. Its second disk is empty.

    has_uefi: whether the next boot uses OVMF instead of a BIOS.
    boot_disk: "system" or "esp", for the next boot. If it is None, QEMU starts the kernel.
    """

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.has_uefi = False
        self.boot_disk: str | None = None
        self._root = get_boot_root()
        status = {
            "/var/lib/dpkg/status": add_proxmox_packages((self._root / "var/lib/dpkg/status").read_text(), "pve-8")
        }
        units = self._root / "etc/systemd/system"
        unwanted = [*units.glob("timers.target.wants/*"), *units.glob("*.wants/e2scrub_reap.service")]
        create_system_disk(self._root, folder, _FILES | status, unwanted)
        with (folder / "esp.disk").open("xb") as disk:
            disk.truncate(512 << 20)

    def __enter__(self) -> Self:
        self.boot()
        self.run(_INSTALL).check()
        self.boot_disk = "system"
        return self

    def _build_command(self) -> list[str]:
        # The network card is plugged into a hub without any other port. Without graphics, the BIOS and GRUB write
        # to the console.
        words = [
            "-m", "1024", "-machine", "graphics=off", "-device", "virtio-serial",
            "-netdev", "hubport,id=cable,hubid=0", "-device", "virtio-net,netdev=cable,addr=5,romfile=",
            "-drive", f"file={self._folder}/system.disk,format=raw,if=none,cache=unsafe,id=system",
            "-device", "nvme,drive=system,serial=system,bootindex=1",
            "-drive", f"file={self._folder}/esp.disk,format=raw,if=none,cache=unsafe,id=esp",
            "-device", f"virtio-blk,drive=esp,serial=esp,bootindex={0 if self.boot_disk == 'esp' else 2}",
        ]  # fmt: skip
        if self.has_uefi:
            words += ["-bios", str(OVMF)]
        if self.boot_disk is None:
            (kernel,), (initramfs,) = self._root.glob("boot/vmlinuz-*"), self._root.glob("boot/initrd.img-*")
            # The first boot stands for one by GRUB, which passes BOOT_IMAGE.
            image = "" if self.has_uefi else f"BOOT_IMAGE=/boot/{kernel.name} "
            words += ["-kernel", str(kernel), "-initrd", str(initramfs), "-append", f"{image}{ROOT} ro {PARAMETERS}"]
        return build_qemu_command(*words)


def add_proxmox_packages(status: str, system: str) -> str:
    """Returns dpkg's database with the packages of a system, such as pve-8, that it lacks."""
    installed = set(re.findall(r"(?m)^Package: (.*)$", status))
    return status + "".join(
        f"Package: {name}\nStatus: install ok installed\nMaintainer: lab\nArchitecture: all\nVersion: {version}\n"
        "Description: mock\n\n"
        for name, version in map(str.split, load_system(system).packages.splitlines())
        if name not in installed
    )
