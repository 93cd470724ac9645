"""The tables of pools on a node's own disks. Their keys are the parameters of Proxmox VE's disk API."""

import re
from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import InvalidValue, Kind, ListOf
from pvegen.pve import disks
from pvegen.script.risks import Risk

# A storage ID (parse_id in PVE::JSONSchema). The limit keeps the device-mapper name of a thin pool valid.
POOL_NAME = kinds.make_regex_value_type(
    "pool name", "[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]", error_name="invalid_local_pool_name", max_length=30
)
WHOLE_DISK = kinds.make_regex_value_type(
    "whole disk in /dev/disk/by-id or by-path",
    "/dev/disk/by-(?:id|path)/(?!.*-part[0-9]+$)[A-Za-z0-9][A-Za-z0-9_.:+@=-]*",
    error_name="not_persistent_whole_disk",
    max_length=250,
)
SIZE = "([1-9][0-9]{0,6}) ?([MGT])(?:iB)?"
_BYTES_PER_UNIT = {"M": 1 << 20, "G": 1 << 30, "T": 1 << 40}
_LARGEST_ARC = 1 << 50


def parse_size(value: int | str) -> int:
    """Returns the number of bytes of an integer or of a text such as "8GiB", or -1 for another text."""
    if isinstance(value, int):
        return value
    match = re.fullmatch(SIZE, value)
    if not match:
        return -1
    number, unit = match.groups()
    return int(number) * _BYTES_PER_UNIT[unit]


def _parse_arc_size(value: int | str) -> int:
    size = parse_size(value)
    if not disks.MINIMUM_ARC <= size <= _LARGEST_ARC:
        raise InvalidValue("invalid_arc_limit", value=value)
    return size


ARC_SIZE = Kind(
    'size such as "8GiB", or bytes; at least 64 MiB',
    "integer or string",
    _parse_arc_size,
    {"type": ["integer", "string"], "minimum": disks.MINIMUM_ARC, "maximum": _LARGEST_ARC, "pattern": f"^(?:{SIZE})$"},
)


def _declare_name(doc: str, *, api_path: str, example: str) -> Any:
    return declare_toml_key(
        POOL_NAME, doc, applied_to=f"`pvesh create /nodes/<node>/disks/{api_path} --name`", example=example
    )


def _declare_device(example: str) -> Any:
    doc = "The disk, by its ID or by its local slot. It must be empty, and **formatting is irreversible**."
    return declare_toml_key(WHOLE_DISK, doc, applied_to="`--device`", example=example)


def _declare_add_storage() -> Any:
    return declare_toml_key(
        kinds.BOOLEAN,
        "Whether the node gets a storage with the pool's name. None is added if a `[[storage]]` already uses the pool.",
        applied_to="`/etc/pve/storage.cfg`: the storage, and this node among its `nodes`",
        example="false",
        default=True,
        risk=Risk.CLUSTER_WIDE,
    )


def _declare_extra_devices(key: str, doc: str, *names: str) -> Any:
    doc += " The disks must be empty, and **formatting is irreversible**."
    example = "[" + ", ".join(f'"/dev/disk/by-id/{name}"' for name in names) + "]"
    return declare_toml_key(
        ListOf(WHOLE_DISK), doc, applied_to=f"`zpool add <name> {key}`", example=example, default=(), unmanaged=True
    )


class Zfs(Table):
    """A ZFS pool on whole disks of one node."""

    DUPLICATE_ERROR = "duplicate_local_pool"

    name: str = _declare_name(
        "Name of the pool and of its storage. The pool is mounted on `/<name>`.", api_path="zfs", example='"tank"'
    )
    raidlevel: str = declare_toml_key(
        kinds.make_enum_value_type(*disks.MINIMUM_DISKS),
        "RAID level. `single` takes one disk, `mirror` at least 2, `raidz` 3, `raidz2` 4 and `raidz3` 5. `raid10` "
        "takes an even number from 4 on, and mirrors the first and second disk, the third and fourth, and so on.",
        applied_to="`--raidlevel`",
        example='"mirror"',
    )
    devices: tuple[str, ...] = declare_toml_key(
        ListOf(WHOLE_DISK, at_least=1),
        "The disks, by their IDs or by their local slots. They must be empty, and **formatting is irreversible**.",
        applied_to="`--devices`",
        example='["/dev/disk/by-id/ata-ST4000NM0035_ZC1AB3EF", "/dev/disk/by-id/ata-ST4000NM0035_ZC1AB4GH"]',
    )
    ashift: int | None = declare_toml_key(
        kinds.make_integer_value_type(9, 16),
        "Sector size as a power of two: 12 means 4 KiB. It cannot be changed later.",
        applied_to="`--ashift`",
        example="12",
        default=None,
        derived="12 for a new pool",
        unmanaged=True,
    )
    compression: str | None = declare_toml_key(
        kinds.make_enum_value_type(*disks.COMPRESSIONS),
        "Compression algorithm. A change applies to data that is written afterwards.",
        applied_to="`--compression`; `zfs set compression` for an existing pool",
        example='"lz4"',
        default=None,
        derived='`"on"` for a new pool',
        unmanaged=True,
        risk=Risk.ZFS_TUNING,
    )
    special: tuple[str, ...] = _declare_extra_devices(
        "special",
        "A mirror for metadata and small blocks. **The pool is lost without it**, so it needs the pool's redundancy: "
        "as many disks as one of its mirrors, 1 for `single`, 2 for `raidz`, 3 for `raidz2`, and 4 for `raidz3`.",
        "nvme-Micron_7450_2310A1",
        "nvme-Micron_7450_2310A2",
    )
    log: tuple[str, ...] = _declare_extra_devices(
        "log", "A disk, or a mirror of several, for synchronous writes (SLOG).", "nvme-Micron_7450_2310B1"
    )
    cache: tuple[str, ...] = _declare_extra_devices(
        "cache", "Disks for a read cache (L2ARC).", "nvme-Micron_7450_2310C1"
    )
    spare: tuple[str, ...] = _declare_extra_devices("spare", "Hot spares.", "ata-ST4000NM0035_ZC1AB5JK")
    add_storage: bool = _declare_add_storage()


class LvmThin(Table):
    """An LVM thin pool that fills one disk of a node."""

    DUPLICATE_ERROR = "duplicate_local_pool"

    name: str = _declare_name(
        "Name of the volume group, of its thin pool and of the storage.", api_path="lvmthin", example='"fast"'
    )
    device: str = _declare_device('"/dev/disk/by-id/nvme-Samsung_SSD_980_S64DNL0T"')
    add_storage: bool = _declare_add_storage()


class Directory(Table):
    """A file system that fills one disk of a node."""

    DUPLICATE_ERROR = "duplicate_local_pool"

    name: str = _declare_name(
        "Name of the storage. The disk is mounted on `/mnt/pve/<name>`.", api_path="directory", example='"archive"'
    )
    device: str = _declare_device('"/dev/disk/by-id/ata-ST8000NM000A_WKD1AB5J"')
    filesystem: str | None = declare_toml_key(
        kinds.make_enum_value_type("ext4", "xfs"),
        "File system. It cannot be changed later.",
        applied_to="`--filesystem`",
        example='"xfs"',
        default=None,
        derived='`"ext4"` for a new directory',
        unmanaged=True,
    )
    add_storage: bool = _declare_add_storage()
