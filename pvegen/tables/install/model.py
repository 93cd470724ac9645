"""The [install] and [node.install] tables."""

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.tables.install import kinds as kinds_install

_ANSWER = "the answer file: "
ZFS_OPTIONS = ("ashift", "compress", "checksum", "copies")


def _declare_disk_option(kind: kinds.Kind, doc: str, *, name: str, example: str) -> Any:
    applied_to = _ANSWER + f"`disk-setup.{'zfs' if name in ZFS_OPTIONS else '<zfs, btrfs or lvm>'}.{name}`"
    return declare_toml_key(
        kind, doc, applied_to=applied_to, example=example, default=None, derived="the installer's default"
    )


class Install(Table):
    """Settings that only the Proxmox VE installer needs. `pvegen answer` takes the rest from the other tables."""

    country: str | None = declare_toml_key(
        kinds_install.COUNTRY,
        "The two-letter code of the country where the nodes are located.",
        applied_to=_ANSWER + "`country`",
        example='"ru"',
        default=None,
        derived="required by the installer",
    )
    keyboard: str | None = declare_toml_key(
        kinds_install.KEYBOARD,
        'The keyboard layout of the local console, such as "de" or "fr".',
        applied_to=_ANSWER + "`keyboard`",
        example='"en-us"',
        default=None,
        derived='`"en-us"`',
    )
    mailto: str | None = declare_toml_key(
        kinds_install.MAIL,
        "The address that receives root's mail.",
        applied_to=_ANSWER + "`mailto`",
        example='"ops@example.org"',
        default=None,
        derived="required by the installer",
    )
    filesystem: str | None = declare_toml_key(
        kinds.make_enum_value_type("ext4", "xfs", "zfs", "btrfs"),
        "The file system of the system disks.",
        applied_to=_ANSWER + "`disk-setup.filesystem`",
        example='"zfs"',
        default=None,
        derived='`"ext4"`',
    )
    raid: str | None = declare_toml_key(
        kinds.make_enum_value_type("raid0", "raid1", "raid10", "raidz-1", "raidz-2", "raidz-3"),
        "`zfs`, `btrfs`: the RAID level; `raid1` is a mirror.",
        applied_to=_ANSWER + "`disk-setup.zfs.raid` or `btrfs.raid`",
        example='"raid1"',
        default=None,
        derived="`raid0` for one disk, `raid1` for two",
    )
    disks: tuple[str, ...] = declare_toml_key(
        ListOf(kinds_install.DISK),
        "The system disks, **which the installer erases**. Give either kernel names or, for each disk, a udev "
        "property that is unique on the machine. Beside data disks, use serial numbers or slots (`ID_PATH`, "
        "`ID_PATH_TAG`): kernel names can change. `lsblk -o NAME,SIZE,MODEL,SERIAL` lists the disks.",
        applied_to=_ANSWER + "`disk-setup.disk-list` or `filter`",
        example='["ID_SERIAL=Samsung_SSD_870_S5RX01"]',
        default=(),
        derived="required by the installer",
    )
    hdsize: int | None = _declare_disk_option(
        kinds.make_integer_value_type(8, 1000000, unit="GiB"),
        "How much of each system disk is used.",
        name="hdsize",
        example="100",
    )
    ashift: int | None = _declare_disk_option(
        kinds.make_integer_value_type(9, 16), "`zfs`: the sector size as a power of two.", name="ashift", example="13"
    )
    compress: str | None = _declare_disk_option(
        kinds.make_enum_value_type("on", "off", "lzjb", "lz4", "zle", "gzip", "zstd"),
        "`zfs`: the compression algorithm.",
        name="compress",
        example='"zstd"',
    )
    checksum: str | None = _declare_disk_option(
        kinds.make_enum_value_type("on", "fletcher4", "sha256"),
        "`zfs`: the checksum algorithm.",
        name="checksum",
        example='"sha256"',
    )
    copies: int | None = _declare_disk_option(
        kinds.make_integer_value_type(1, 3),
        "`zfs`: how many copies of each block are stored.",
        name="copies",
        example="2",
    )
    iso_version: str | None = declare_toml_key(
        kinds_install.ISO_VERSION,
        "The Proxmox VE version of your ISO. From 9.3, the installer sets up `address_vlan` on `vmbr0`, and a bond "
        "`bond0` that is the port of `vmbr0`. Older ISOs reject such an answer file. The bond needs the MAC address of "
        "each NIC, in `nics` or `nic_names`. On a node without `mac`, names that differ in one character also do.",
        applied_to=_ANSWER + "`network.bond` and `network.vlan`",
        example='"9.3"',
        default=None,
        derived="the installer puts the address on one NIC, untagged",
    )
    nic_names: tuple[kinds_install.NicName, ...] = declare_toml_key(
        ListOf(kinds_install.NIC_NAME),
        "Persistent names for one node's NICs, assigned by MAC address. Every NIC that the description refers to "
        "by name needs an entry.",
        applied_to=_ANSWER + "`network.interface-name-pinning`, since Proxmox VE 9.1",
        example='["lan0=52:54:00:12:34:56", "lan1=52:54:00:12:34:57"]',
        default=(),
        derived="the system's default names",
    )
    first_boot: str | None = declare_toml_key(
        kinds.make_enum_value_type("before-network", "network-online", "fully-up"),
        "The stage of the first boot at which to run your program, which `prepare-iso --on-first-boot FILE` puts "
        "on the medium.",
        applied_to=_ANSWER + "`first-boot`",
        example='"fully-up"',
        default=None,
        derived="no first-boot program",
    )
