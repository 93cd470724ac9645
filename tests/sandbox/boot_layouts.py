"""The three ways in which a node from Proxmox's ISO boots, for a sandbox of `pve-8` or `pve-9`.

The files are those of the installer (extract_data in Proxmox/Install.pm), and the programs are in tests/mocks/boot.
Each boot of the sandbox puts the first boot entry into its /proc/cmdline. All NICs have the driver igc.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

LAYOUTS = ("grub", "systemd-boot", "grub-on-esps")
"""ext4 on LVM; ZFS with UEFI; ZFS with a BIOS."""
KERNELS = ("6.14.11-4-pve", "6.17.4-1-pve")
ESPS = ("1A2B-3C4D", "5E6F-7A8B")
"""The UUIDs of the EFI system partitions. Each is the directory /var/lib/esp/UUID."""
ZFS_ROOT = "root=ZFS=rpool/ROOT/pve-1 boot=zfs"
BOOT_SOURCES = ("/boot/", "/etc/default/grub", "/etc/kernel/", "/etc/modprobe.d/")
BOOT_FILES = ("/boot/", "/var/lib/esp/")
"""The first boot builds the files below these paths from those below BOOT_SOURCES, as the installer does."""

_MOCKS = Path(__file__).parents[1] / "mocks/boot"
_UNIT = """\
[Unit]
Before=networking.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/lib/standin/boot-loader {layout}
"""
_COMMON_FILES = {
    "/etc/default/grub": 'GRUB_DEFAULT=0\nGRUB_TIMEOUT=5\nGRUB_CMDLINE_LINUX_DEFAULT="quiet"\nGRUB_CMDLINE_LINUX=""\n',
    "/etc/default/grub.d/proxmox-ve.cfg": 'GRUB_DISTRIBUTOR="Proxmox VE"\nGRUB_DISABLE_OS_PROBER=true\n',
    "/etc/default/grub.d/installer.cfg": 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX nomodeset"\n',
    "/etc/modprobe.d/zfs.conf": "options zfs zfs_arc_max=1677721600\n",
    "/etc/modprobe.d/pve-blacklist.conf": "blacklist nvidiafb\n",
}
_ZFS_FILES = {
    "/etc/default/grub.d/zfs.cfg": f'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX {ZFS_ROOT}"\n',
    "/etc/kernel/cmdline": f"{ZFS_ROOT} nomodeset \n",
    "/etc/kernel/proxmox-boot-uuids": "".join(f"{uuid}\n" for uuid in ESPS),
    **{f"/var/lib/esp/{uuid}/EFI/BOOT/BOOTX64.EFI": "" for uuid in ESPS},
}


def build_layout_files(layout: str, kernels: Sequence[str] = KERNELS) -> dict[str, tuple[bytes, int]]:
    """Returns {path: (content, mode)} of one of LAYOUTS, for the argument `files` of a Sandbox."""
    assert layout in LAYOUTS, layout
    texts = _COMMON_FILES | ({} if layout == "grub" else _ZFS_FILES)
    texts |= {f"/boot/vmlinuz-{version}": "" for version in kernels}
    for folder in ("/etc/systemd/system", "/etc/systemd/system/multi-user.target.wants"):
        texts[f"{folder}/boot-loader.service"] = _UNIT.format(layout=layout)
    programs = (path for path in _MOCKS.rglob("*") if path.is_file())
    return {path: (text.encode(), 0o644) for path, text in texts.items()} | {
        f"/{path.relative_to(_MOCKS)}": (path.read_bytes(), 0o755) for path in programs
    }
