"""The description's tables of what only Proxmox VE's installer asks for: `[install]` and `[node.install]`."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_install as own
from pvegen.describe.model.declarations import Table, declare_key
from pvegen.describe.model.kinds import ListOf

_ANSWER = "the answer file: "


class Install(Table):
    """What only Proxmox VE's installer asks for; `pvegen answer` writes the rest from the other tables."""

    country: str | None = declare_key(
        own.COUNTRY,
        "The country where the nodes stand, by its two letters.",
        _ANSWER + "`country`",
        '"ru"',
        default=None,
        derived="the installer needs one",
    )
    keyboard: str | None = declare_key(
        own.KEYBOARD,
        "Keyboard of the nodes' own console.",
        _ANSWER + "`keyboard`",
        '"en-us"',
        default=None,
        derived='`"en-us"`',
    )
    mailto: str | None = declare_key(
        own.MAIL,
        "Who gets root's mail.",
        _ANSWER + "`mailto`",
        '"ops@example.org"',
        default=None,
        derived="the installer needs one",
    )
    filesystem: str | None = declare_key(
        kinds.make_choice_kind("ext4", "xfs", "zfs", "btrfs"),
        "File system of the system's disks.",
        _ANSWER + "`disk-setup.filesystem`",
        '"zfs"',
        default=None,
        derived='`"ext4"`',
    )
    raid: str | None = declare_key(
        kinds.make_choice_kind("raid0", "raid1", "raid10", "raidz-1", "raidz-2", "raidz-3"),
        "`zfs`, `btrfs`: how the disks work together; `raid1` is a mirror.",
        _ANSWER + "`disk-setup.zfs.raid` or `btrfs.raid`",
        '"raid1"',
        default=None,
        derived="`raid0` for one disk, `raid1` for two",
    )
    disks: tuple[str, ...] = declare_key(
        ListOf(own.DISK),
        "The disks for the system, **which the installer erases**: by the kernel's names, or each by a property of "
        "udev that no other disk of the machine has. `lsblk -o NAME,SIZE,MODEL,SERIAL` shows them.",
        _ANSWER + "`disk-setup.disk-list` or `filter`",
        '["ID_SERIAL=Samsung_SSD_870_S5RX01"]',
        default=(),
        derived="the installer needs one",
    )
    nic_names: tuple[Any, ...] = declare_key(
        ListOf(own.NIC_NAME),
        "Names for the NICs of one node, by their MAC addresses, which stay whatever is plugged in later. "
        "All NICs that the description names need one.",
        _ANSWER + "`network.interface-name-pinning`, from PVE 9.1 on",
        '["lan0=52:54:00:12:34:56", "lan1=52:54:00:12:34:57"]',
        default=(),
        derived="the system's own names",
    )
    first_boot: str | None = declare_key(
        kinds.make_choice_kind("before-network", "network-online", "fully-up"),
        "When the first boot runs a program of yours, which `prepare-iso --on-first-boot FILE` puts on the medium.",
        _ANSWER + "`first-boot`",
        '"fully-up"',
        default=None,
        derived="no such program",
    )
