"""A real Proxmox VE node in QEMU that boots from its own disk, through GRUB and an initramfs."""

from __future__ import annotations

from typing import Self

from .pve_node import PveNode

_GRUB_DEFAULTS = """\
GRUB_DEFAULT=0
GRUB_TIMEOUT=0
GRUB_TERMINAL=console
GRUB_DISABLE_OS_PROBER=true
GRUB_CMDLINE_LINUX_DEFAULT="quiet"
GRUB_CMDLINE_LINUX="{parameters}"
"""


class GrubNode(PveNode):
    """The node pve1. QEMU starts its kernel directly only once, so that the node can install GRUB itself."""

    MODULE = "vfio-pci"
    PROGRAMS = ("modprobe", "update-initramfs", "update-grub", "grub-install")
    _has_grub = False

    def __enter__(self) -> Self:
        self.boot()
        self.put("/etc/default/grub", _GRUB_DEFAULTS.format(parameters=self._parameters))
        # The disk has no partition table, so GRUB must be forced to use a block list.
        self.run("grub-install --target=i386-pc --force /dev/nvme0n1 && update-grub").check()
        self._has_grub = True
        return self

    def _list_boot_options(self) -> list[str]:
        return [] if self._has_grub else super()._list_boot_options()
