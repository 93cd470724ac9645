"""The limits of Proxmox VE's disk API, and the storages that it adds (PVE::API2::Disks::{ZFS,LVMThin,Directory})."""

import re
from typing import NamedTuple

SINCE = "6.0"
"""Older versions have no disk API, or create ZFS pools by kernel names such as /dev/sdb."""
ZSTD_SINCE = "7.0"
SPECIAL_SINCE = "6.0"

ROOT_POOL = "rpool"
INSTALLER_DATASET = "rpool/data"
"""The installer's names for the root pool, and for the dataset of the storage local-zfs."""
GUEST_VOLUME = re.compile(r"/(vm|base|subvol|basevol)-[0-9]+-")
"""Finds a guest's volume in the name of a dataset (zfs_parse_zvol_list in PVE::Storage::ZFSPoolPlugin)."""
VDEV_CLASSES = ("special", "log", "cache", "spare")
"""The keys of a ZFS pool that hold its extra devices. `zpool add` has the same words."""
MIRRORED_CLASSES = ("special", "log")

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

# Names in /dev/disk/by-id that contain a worldwide ID, or a model and a serial number (60-persistent-storage.rules of
# udev, and the rules of sg3-utils and multipath-tools). The 2, 3 or 8 of a SCSI ID is the type of its designator.
_WORLDWIDE_NAME = re.compile(
    r"(?:wwn-(?:0x|eui\.)|nvme-eui\.|(?:scsi|dm-uuid-mpath|dm-name)-[23])(?P<id>[0-9a-f]{16,})"
)
# The pattern above matches "wwn-0x5000c500a1b2c3d4", and the one below "ata-ST4000NM0035_ZC1AB3EF".
_SERIAL_NAME = re.compile(r"wwn-.+|nvme-uuid\..+|scsi-8.+|(?:ata-|nvme-|scsi-[1S]).+_.+")
# Hypervisors number the disks of each VM in the same way.
_VIRTUAL_MODEL = re.compile(r"QEMU|VMware|Virtual", re.IGNORECASE)
BY_PATH = "/dev/disk/by-path/"
# The values of ID_PATH that name a slot of this machine (builtin_path_id in systemd's udev-builtin-path_id.c). Other
# paths can lead to a removable disk, or to a LUN that other machines use. verify_blockdev_path in PVE::Diskmanage
# accepts any link to a disk.
_LOCAL_SLOT = re.compile(
    r"""
    pci-[0-9a-f:.]+ (?:-pci-[0-9a-f:.]+)?           # the controller, also behind Intel VMD; nothing follows for virtio
    (?: -nvme-[0-9]+
      | -ata-[0-9]+ (?:\.[0-9]+){0,2}               # handle_scsi_ata
      | -sas (?:-exp0x[0-9a-f]+)? -phy[0-9]+ -lun-0  # handle_scsi_sas; a disk array has a wide port or further LUNs
      | -scsi-0 (?::[0-9]+){3}                      # handle_scsi_default, which numbers further hosts unreliably
    )?
    """,
    re.VERBOSE,
)
POOL_KINDS = ("zfs", "lvmthin", "directory")
"""The keys of a node that hold pools. The API's paths have the same names."""


class DiskIdentity(NamedTuple):
    """The physical disk that a device name refers to.

    - `disk`: its worldwide ID, or else its name in /dev/disk/by-id, or the path of its slot.
    - `partition`: the number of the partition, or "" for the whole disk.
    - `is_unique`: whether `disk` is globally unique, so that no other node can have a different disk of that name.
    """

    disk: str
    partition: str
    is_unique: bool

    def overlaps(self, other: DiskIdentity) -> bool:
        """Returns whether the two have blocks in common."""
        has_whole_disk = not self.partition or not other.partition
        return self.disk == other.disk and (has_whole_disk or self.partition == other.partition)


def identify_disk(path: str) -> DiskIdentity:
    """Returns the identity of a device in /dev/disk. Names that contain the same worldwide ID get the same one."""
    match = re.fullmatch(r"(.*?)(?:-part([0-9]+))?", path.removeprefix("/dev/disk/by-id/"), re.DOTALL)
    assert match
    name, partition = match.groups(default="")
    if worldwide := _WORLDWIDE_NAME.fullmatch(name):
        return DiskIdentity(worldwide["id"], partition, is_unique=True)
    if name.startswith(BY_PATH):
        # The disk on ATA port N has the names ata-N.0 and ata-N (ID_PATH_ATA_COMPAT).
        return DiskIdentity(re.sub(r"(-ata-[0-9]+)$", r"\1.0", name), partition, is_unique=False)
    is_unique = bool(_SERIAL_NAME.fullmatch(name)) and not _VIRTUAL_MODEL.search(name)
    # The first namespace of an NVMe disk has a second name that ends with its number.
    return DiskIdentity(name.removesuffix("_1") if name.startswith("nvme-") else name, partition, is_unique=is_unique)


def is_reliable_disk_name(path: str) -> bool:
    """Returns whether a name in /dev/disk identifies a disk by its ID, or by a slot of a local PCI controller."""
    disk = identify_disk(path).disk
    return not disk.startswith(BY_PATH) or bool(_LOCAL_SLOT.fullmatch(disk.removeprefix(BY_PATH)))


def convert_to_path_tag(slot: str) -> str:
    """Returns the ID_PATH_TAG of an ID_PATH (add_id_tag in udev-builtin-path_id.c). A tag stays as it is."""
    return re.sub(r"[^A-Za-z0-9-]+", "_", slot).strip("_")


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
    pool_storage, nodes = describe_pool_storage(kind, name), storage.get("nodes")
    if storage.get("type") != pool_storage.type:
        return False
    if isinstance(nodes, list | tuple) and nodes and node not in nodes:
        return False
    return all(f"{storage.get(key)}/".startswith(f"{value}/") for key, value in pool_storage.location.items())
