"""The limits of Proxmox VE's disk API, and the storages that it adds (PVE::API2::Disks::{ZFS,LVMThin,Directory})."""

from __future__ import annotations

import re
from typing import NamedTuple

SINCE = "6.0"
"""Older versions have no disk API, or create ZFS pools by kernel names such as /dev/sdb."""
ZSTD_SINCE = "7.0"

MINIMUM_DISKS = {"single": 1, "mirror": 2, "raid10": 4, "raidz": 3, "raidz2": 4, "raidz3": 5}
COMPRESSIONS = ("on", "off", "gzip", "lz4", "lzjb", "zle", "zstd")
MINIMUM_ARC = 64 << 20
"""ZFS ignores a smaller limit (MIN_ARC_MAX in arc.h)."""

# The API takes any storage ID as a name. zpool and lvcreate refuse these only after the disks have been written to
# (zpool_name_valid in libzfs_pool.c; "VALID NAMES" in lvm(8)).
RESERVED_NAMES = {
    "zfs": re.compile(r"(mirror|raidz|draid|spare).*|log"),
    "lvmthin": re.compile(
        r"(snapshot|pvmove).*"
        r"|.*_(cdata|cmeta|corig|cpool|cvol|iorig|imeta|mimage|mlog|pmspare|rimage|rmeta|tdata|tmeta|vdata|vorigin|wcorig).*"
    ),
}


class PoolStorage(NamedTuple):
    """The storage that belongs to a pool. `location` has the options that say where its data is."""

    type: str
    location: dict[str, str]
    content: tuple[str, ...]


def describe_pool_storage(kind: str, name: str) -> PoolStorage:
    """Returns the storage that the API's add_storage creates for a pool. KIND is "zfs", "lvmthin" or "directory"."""
    if kind == "zfs":
        return PoolStorage("zfspool", {"pool": name}, ("rootdir", "images"))
    if kind == "lvmthin":
        return PoolStorage("lvmthin", {"vgname": name, "thinpool": name}, ("rootdir", "images"))
    content = ("rootdir", "images", "iso", "backup", "vztmpl", "snippets")
    return PoolStorage("dir", {"path": f"/mnt/pve/{name}"}, content)


def is_storage_on_pool(storage: dict[str, object], kind: str, name: str, node: str) -> bool:
    """Returns whether a storage, given by its keys, is enabled for NODE and lies on that pool or in a part of it."""
    own, nodes = describe_pool_storage(kind, name), storage.get("nodes")
    if storage.get("type") != own.type or (isinstance(nodes, list | tuple) and nodes and node not in nodes):
        return False
    return all(f"{storage.get(key)}/".startswith(f"{value}/") for key, value in own.location.items())
