"""A minimal Debian 13 in QEMU with chrony. Its system clock and its hardware clock are its own, so tests may set them."""

from __future__ import annotations

from pathlib import Path

from sandbox import workdir
from sandbox.debian_root import build_root_once

from .machine import build_qemu_command
from .qemu_node import QemuNode, create_system_disk
from .raid_node import FILES, HARDWARE, PARAMETERS, SUITE

PACKAGES = (
    "linux-image-cloud-amd64", "tiny-initramfs", "udev", "systemd-sysv", "dbus", "chrony", "iproute2", "python3",
)  # fmt: skip


def get_clock_root() -> Path:
    """Returns the folder of the root file system, which is built once for each list of packages."""
    path = workdir.get_folder() / f"clock-{workdir.compute_digest([SUITE, *PACKAGES])}"
    return build_root_once(path, PACKAGES, lambda _root: None, SUITE)


class ClockNode(QemuNode):
    """A node without a network. QEMU starts its kernel, without an initramfs."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        root = get_clock_root()
        (self._kernel,) = root.glob("boot/vmlinuz-*")
        create_system_disk(root, folder, FILES)

    def _build_command(self) -> list[str]:
        return build_qemu_command(
            *HARDWARE,
            "-drive", f"file={self._folder}/system.disk,format=raw,if=none,cache=unsafe,id=system",
            "-device", "nvme,drive=system,serial=system",
            "-kernel", str(self._kernel), "-append", f"root=/dev/nvme0n1 rootwait {PARAMETERS}",
        )  # fmt: skip
