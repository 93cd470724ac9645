"""A single real Proxmox VE node in QEMU, with its own kernel, udev, systemd and empty SCSI disks.

It boots the root file system of PVEGEN_ROOT, which must also have a kernel with ZFS (docs/development/lab-vm.md). Of Proxmox VE's
services only pmxcfs runs, which is enough for `pvesh` and `pvesm`. The disks are sparse files in the test's folder.
The network is configured, but down until a test starts it.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest

from lab import real

from .machine import FASTER, build_qemu_command
from .qemu_node import PATIENT, QemuNode, create_system_disk

DISK_SIZE = 4 << 30  # A thin pool needs 2 GiB for its metadata and their spare copy.
_AGENT_UNIT = """\
[Unit]
Wants=pve-cluster.service zfs.target dbus.service
After=pve-cluster.service zfs.target
[Service]
ExecStart=/usr/bin/python3 -IS /usr/lib/lab-agent.py
"""
_INTERFACES = """\
auto lo
iface lo inet loopback

iface eth0 inet manual

auto vmbr0
iface vmbr0 inet static
\taddress 10.0.0.251/24
\tgateway 10.0.0.1
\tbridge-ports eth0
\tbridge-stp off
\tbridge-fd 0
"""
_FILES = {
    "/etc/hostname": "pve1\n",
    "/etc/hosts": "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n",
    "/etc/machine-id": "3c9a1f0e7b5d4826a1b2c3d4e5f60718\n",
    "/etc/network/interfaces": _INTERFACES,
    "/usr/lib/systemd/system/lab-agent.service": _AGENT_UNIT,
}


class PveNode(QemuNode):
    """The node pve1. Its disks keep their content from one `boot` to the next."""

    MODULE = "zfs"
    """The kernel of the root must have this module."""
    PROGRAMS: tuple[str, ...] = (
        "zpool", "zfs", "zdb", "lvm", "mkfs.ext4", "mkfs.xfs", "mkfs.btrfs", "sgdisk", "modprobe",
    )  # fmt: skip
    MASKED_UNITS: tuple[str, ...] = ("networking.service", "pvebanner.service", "getty.target")
    """These slow units start only `with_services`."""

    def __init__(self, folder: Path, serials: Sequence[str] = (), *, with_services: bool = False) -> None:
        """Creates the disks. `with_services` boots the network and all services, which takes much longer."""
        root = real.find_root()
        assert root is not None
        self._kernel = _find_kernel(root.path, self.MODULE, self.PROGRAMS)
        super().__init__(folder)
        self._serials = serials
        self._parameters = f"console=ttyS0 loglevel=3 panic=-1 rw net.ifnames=0 {FASTER} {PATIENT}"
        self._parameters += "".join(f" systemd.mask={unit}" for unit in (() if with_services else self.MASKED_UNITS))
        self._root, self._with_services = root.path, with_services
        self.erase_system()
        for serial in serials:
            with (folder / f"{serial}.disk").open("xb") as disk:
                disk.truncate(DISK_SIZE)

    def erase_system(self) -> None:
        """Cuts the power, and puts a fresh copy of the root onto the system disk."""
        self.cut_power()
        (self._folder / "system.disk").unlink(missing_ok=True)
        _create_system_disk(self._root, self._folder, with_services=self._with_services)

    def boot(self) -> None:
        super().boot()
        self.run("test -L /etc/pve/local").check()
        # pveproxy would create these when it starts.
        self.run("mkdir -p /etc/pve/nodes/pve1 /etc/pve/priv").check()

    def start_network(self) -> None:
        # networking.service would create the directory of ifupdown2's lock file.
        self.run("mkdir -p /run/network && ifup -a").check()

    def _build_command(self) -> list[str]:
        # The network card is plugged into a hub without any other port.
        words = [
            "-m", "3072",
            # With QEMU 7.2, Linux 6.12 panics now and then with damaged flags right after a cmpxchg16b.
            "-cpu", "qemu64,-cx16",
            "-netdev", "hubport,id=cable,hubid=0", "-device", "virtio-net,netdev=cable,romfile=",
            "-drive", f"file={self._folder}/system.disk,format=raw,if=none,cache=unsafe,id=system",
            "-device", "nvme,drive=system,serial=system,bootindex=1",
            "-device", "virtio-serial", "-device", "virtio-scsi",
        ]  # fmt: skip
        for serial in self._serials:
            words += ["-drive", f"file={self._folder}/{serial}.disk,format=raw,if=none,cache=unsafe,id={serial}"]
            words += ["-device", f"scsi-hd,drive={serial},serial={serial}"]
        return build_qemu_command(*words, *self._list_boot_options())

    def _list_boot_options(self) -> list[str]:
        return ["-kernel", str(self._kernel), "-append", f"root=/dev/nvme0n1 rootfstype=ext4 {self._parameters}"]


def _find_kernel(root: Path, module: str, programs: Sequence[str]) -> Path:
    """Returns the kernel of ROOT that has MODULE. Skips the test if ROOT lacks it or one of PROGRAMS."""
    files = sorted(root.glob(f"usr/lib/modules/*/**/{module}.ko*"))
    kernels = [root / f"boot/vmlinuz-{file.relative_to(root).parts[3]}" for file in files]
    missing = [name for name in programs if not {*root.glob(f"usr/*bin/{name}")}]
    if not kernels or not kernels[-1].exists():
        missing.append(f"a kernel with the module {module}")
    if missing:
        pytest.skip(f"ROOT={root} lacks {', '.join(missing)}. See docs/development/lab-vm.md.")
    return kernels[-1]


def _create_system_disk(root: Path, folder: Path, *, with_services: bool) -> None:
    """Copies ROOT into FOLDER/system.disk, names it pve1, and has multi-user.target start the agent."""
    wanted = ("multi-user.target.wants", "timers.target.wants")
    unwanted = [] if with_services else [path for name in wanted for path in root.glob(f"etc/systemd/system/{name}/*")]
    # pmxcfs would import Debian's example into its new database, and then wait for quorum (main in pmxcfs.c).
    unwanted += root.glob("etc/corosync/corosync.conf")
    create_system_disk(root, folder, _FILES, unwanted)
