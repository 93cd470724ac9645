"""Facts about the storage types and options in /etc/pve/storage.cfg.

A key of `[[storage]]` has the name of Proxmox VE's option, with "_" for "-". The exceptions are the keep_* keys, which
together form `prune-backups` (`maxfiles` in old versions). Source: PVE::Storage::*Plugin in all stable branches of
pve-storage. Version numbers are those of Proxmox VE.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from pvegen.pve.options import list_fixed_keys, list_keys_of_type, load_options
from pvegen.pve.versions import parse_version, target_lacks_feature


class StorageType(NamedTuple):
    """The settings that one Proxmox VE storage type, such as NFS, supports.

    - `since`, `gone`: the Proxmox VE versions that introduced and removed the type.
    - `needs`: its required settings.
    - `fixed`: the settings that cannot be changed later.
    - `takes`: its optional settings, each with the version that introduced it.
    - `content`: its default content types.
    - `can`: all content types that it supports.
    - `tool`: the command that a node needs for it, and the package that provides the command for each package manager.
    - `secret`: the setting whose presence means that the storage needs a password or a keyring.
    """

    since: str
    needs: tuple[str, ...]
    fixed: tuple[str, ...]
    takes: dict[str, str]
    content: tuple[str, ...]
    can: tuple[str, ...]
    tool: tuple[str, dict[str, str]] | None = None
    secret: str = ""
    gone: str = ""


class DownloadKind(NamedTuple):
    """The content type of a downloaded file, and the first version that can download it."""

    content: str
    since: str


# The content types that allow only some of a guest's volumes, each with the type that includes it (generic_vtype in
# PVE::Storage::Common).
VOLUME_TYPES = {"vm-vol": "images", "vm-state": "images", "ct-vol": "rootdir"}
_DISKS = ("images", "rootdir")
_VOLUMES = (*_DISKS, *VOLUME_TYPES)
_FILES = (*_DISKS, "vztmpl", "iso", "backup", "snippets", "import", *VOLUME_TYPES)
_LUNS = ("images", "vm-vol", "none")
_ZFS_SERVER = ("portal", "target", "pool", "blocksize", "iscsiprovider")

_TYPES: dict[str, StorageType] = {
    "dir": StorageType(
        since="4.0",
        needs=("path",),
        fixed=("path",),
        takes={"is_mountpoint": "4.0", "shared": "4.0"},
        content=_DISKS,
        can=(*_FILES, "none"),
    ),
    "btrfs": StorageType(
        since="7.0",
        needs=("path",),
        fixed=("path",),
        takes={"is_mountpoint": "7.0", "shared": "7.0", "nocow": "7.0"},
        content=_DISKS,
        can=(*_FILES, "none"),
        tool=("btrfs", {"dpkg": "btrfs-progs", "rpm": "btrfs-progs"}),
    ),
    "lvm": StorageType(
        since="4.0",
        needs=("vgname",),
        fixed=("vgname",),
        takes={"shared": "4.0", "saferemove": "4.0"},
        content=("images",),
        can=_VOLUMES,
    ),
    "lvmthin": StorageType(
        since="4.0", needs=("vgname", "thinpool"), fixed=("vgname", "thinpool"), takes={}, content=_DISKS, can=_VOLUMES
    ),
    "zfspool": StorageType(
        since="4.0",
        needs=("pool",),
        fixed=("pool",),
        takes={"sparse": "4.0", "blocksize": "4.0"},
        content=_DISKS,
        can=_VOLUMES,
    ),
    "nfs": StorageType(
        since="4.0",
        needs=("server", "export"),
        fixed=("server", "export"),
        takes={"options": "4.0"},
        content=("images",),
        can=_FILES,
        tool=("mount.nfs", {"dpkg": "nfs-common", "rpm": "nfs-clients"}),
    ),
    "cifs": StorageType(
        since="5.2",
        needs=("server", "share"),
        fixed=("server", "share"),
        takes={"username": "5.2", "domain": "5.2", "smbversion": "5.2", "subdir": "7.4", "options": "8.0"},
        content=("images",),
        can=_FILES,
        tool=("mount.cifs", {"dpkg": "cifs-utils", "rpm": "cifs-utils"}),
        secret="username",
    ),
    "iscsi": StorageType(
        since="4.0",
        needs=("portal", "target"),
        fixed=("portal", "target"),
        takes={},
        content=("images",),
        can=_LUNS,
        tool=("iscsiadm", {"dpkg": "open-iscsi", "rpm": "open-iscsi"}),
    ),
    "iscsidirect": StorageType(
        since="4.0",
        needs=("portal", "target"),
        fixed=("portal", "target"),
        takes={},
        content=("images",),
        can=_LUNS,
        tool=("iscsi-ls", {"dpkg": "libiscsi-bin", "rpm": "libiscsi-utils"}),
    ),
    "nvmeof": StorageType(
        since="9.2.38",
        needs=("portals", "subsysnqn"),
        fixed=("subsysnqn",),
        takes={},
        content=("images",),
        can=_LUNS,
        tool=("nvme", {"dpkg": "nvme-cli", "rpm": "nvme"}),
    ),
    "zfs": StorageType(
        since="4.0",
        needs=_ZFS_SERVER,
        fixed=_ZFS_SERVER,
        takes={"sparse": "4.0"},
        content=("images",),
        can=("images", "vm-vol", "vm-state"),
    ),
    "rbd": StorageType(
        since="4.0",
        needs=("pool",),
        fixed=(),
        takes={
            "monhost": "4.0",
            "username": "4.0",
            "keyring": "4.0",
            "krbd": "4.0",
            "namespace": "6.4",
            "data_pool": "7.2",
        },
        content=("images",),
        can=_VOLUMES,
        tool=("rbd", {"dpkg": "ceph-common", "rpm": "ceph-common"}),
        secret="monhost",
    ),
    "cephfs": StorageType(
        since="5.3",
        needs=(),
        fixed=(),
        takes=dict.fromkeys(("monhost", "username", "keyring", "subdir", "fuse", "options"), "5.3")
        | {"fs_name": "7.1"},
        content=("backup",),
        can=("backup", "iso", "vztmpl", "snippets", "import"),
        tool=("mount.ceph", {"dpkg": "ceph-common", "rpm": "ceph-common"}),
        secret="monhost",
    ),
    "pbs": StorageType(
        since="6.2",
        needs=("server", "datastore", "username"),
        fixed=("server", "datastore"),
        takes={"fingerprint": "6.2", "port": "6.3", "namespace": "7.3", "encrypt": "6.3"},
        content=("backup",),
        can=("backup", "none"),
        tool=("proxmox-backup-client", {"dpkg": "proxmox-backup-client", "rpm": "proxmox-backup-client"}),
        secret="username",
    ),
    "esxi": StorageType(
        since="8.2",
        needs=("server", "username"),
        fixed=(),
        takes={"port": "8.2", "shared": "8.2"},
        content=("import",),
        can=("import",),
        tool=(
            "/usr/libexec/pve-esxi-import-tools/esxi-folder-fuse",
            dict.fromkeys(("dpkg", "rpm"), "pve-esxi-import-tools"),
        ),
        secret="username",
    ),
}
DOWNLOADS_SINCE = "7.0"
# The same types, completed by the keys that options.toml declares, and by `download` if they can hold ISO images.
TYPES = {
    name: kind._replace(
        takes=kind.takes | list_keys_of_type("storage", name) | ({"download": kind.since} if "iso" in kind.can else {}),
        fixed=(*kind.fixed, *list_fixed_keys("storage", name)),
    )
    for name, kind in _TYPES.items()
}

# The types that each node mounts from the same server.
MOUNTED_TYPES = ("nfs", "cifs", "cephfs")

# The files that can be downloaded, by their extension (download_url in PVE::API2::Storage::Status).
DOWNLOADS = {
    **dict.fromkeys((".iso", ".img"), DownloadKind(content="iso", since=DOWNLOADS_SINCE)),
    **dict.fromkeys((".tar.gz", ".tar.xz", ".tar.zst"), DownloadKind(content="vztmpl", since=DOWNLOADS_SINCE)),
    ".ova": DownloadKind(content="import", since="8.3"),
    **dict.fromkeys((".qcow2", ".raw", ".vmdk"), DownloadKind(content="import", since="8.4")),
}

# The default ports of the types that have one server.
PORTS = {"nfs": 2049, "cifs": 445, "iscsi": 3260, "iscsidirect": 3260, "zfs": 3260, "pbs": 8007, "esxi": 443}
NVME_PORT = 4420

# The types whose LUNs can be the base of an LVM storage.
SAN_TYPES = ("iscsi", "nvmeof")

# Since this version (libpve-storage-perl 9.1.21), the server of an esxi storage cannot be changed.
FIXED_ESXI_SERVER_SINCE = "9.3"

# Content types that were added later, with the version that introduced each. The type esxi has always had "import".
CONTENT = {"snippets": "5.4", "import": "8.3", **dict.fromkeys(VOLUME_TYPES, "9.2.29")}

# Values of smbversion that are newer than the option.
SMB_VERSIONS = dict.fromkeys(("3", "3.11", "default"), "7.1")

# The versions that introduced a path as is_mountpoint, and rbd without monhost (the cluster's own Ceph).
MOUNTED_ABOVE_SINCE = "5.1"
OWN_CEPH_SINCE = "5.1"
# The version that introduced `pveceph mon create` and OSDs prepared by ceph-volume.
CEPH_MADE_SINCE = "6.0"
# The pool that Ceph 17 and later create for the managers.
CEPH_MANAGER_POOL = ".mgr"
# The size of a new pool (PVE/API2/Ceph.pm, init). Ceph's default CRUSH rule puts each copy on another host.
CEPH_COPIES = 3
CEPH_MIN_COPIES = 2
# The first minor version in which pveceph creates a second file system (pve-manager 7.0-15).
SEVERAL_CEPHFS_SINCE = "7.1"

# The keys that locate a storage's data. Two storages that agree in all of them use the same location.
PLACE = ("server", "export", "share", "path", "vgname", "thinpool", "portal", "target", "monhost", "pool",
         "datastore", "namespace", "subdir", "fs_name", "port")  # fmt: skip

# The retention keys. They map to `prune-backups` since PRUNE_SINCE; earlier, keep_last maps to `maxfiles`.
KEEP = ("keep_last", "keep_hourly", "keep_daily", "keep_weekly", "keep_monthly", "keep_yearly")
PRUNE_SINCE = "6.3"
# Since this version, `maxfiles` is ignored and all backups are kept (libpve-storage-perl 9.0).
_MAXFILES_GONE = "9.0"

# The options with keys of their own in the model that apply only to backups or new volumes, or choose how to access
# the same data. options.toml marks the others with `keeps_volumes`.
_KEEP_VOLUMES = ("prune-backups", "maxfiles", "sparse", "blocksize", "nocow", "saferemove", "data-pool", "shared",
                 "krbd", "fuse", "options", "smbversion", "port", "fingerprint")  # fmt: skip

# The built-in storages. Only their content types and retention can be configured.
OWN = {"local": ("dir", "/var/lib/vz")}
INSTALLER_STORAGES = ("local-lvm", "local-zfs", "local-btrfs")
_LOCAL_CONTENT = ("backup", "iso", "vztmpl")


def to_storage_option_name(key: str) -> str:
    """Return Proxmox VE's option name for a key of `[[storage]]`."""
    if option := load_options()["storage"].get(key):
        return option.name
    return key if key in ("is_mountpoint",) else key.replace("_", "-")


def list_legacy_options(target: Any) -> dict[str, str]:
    """Map the obsolete storage options that this Proxmox VE version still honours to the settings that replace them."""
    return {} if target_lacks_feature(target, "4.0", _MAXFILES_GONE) else {"maxfiles": "keep_last"}


def get_content_types(storage: Any) -> tuple[str, ...]:
    """Return a storage's content types as described, or else Proxmox VE's default for it."""
    return storage.content or (_LOCAL_CONTENT if storage.id in OWN else TYPES[storage.type].content)


def expand_content_types(content: Iterable[str]) -> set[str]:
    """Return the content types, with `images` and `rootdir` replaced by the volume types that they include."""
    words = set(content)
    return words.difference(_DISKS) | {name for name, generic in VOLUME_TYPES.items() if generic in words}


def find_download_kind(name: str) -> DownloadKind | None:
    """Return the kind of a file, or None if Proxmox VE would reject or change its name (normalize_content_filename)."""
    if not re.fullmatch("[A-Za-z0-9_][A-Za-z0-9_.-]{0,199}", name):
        return None
    return next((kind for extension, kind in DOWNLOADS.items() if name.endswith(extension)), None)


def get_content_min_version(storage: Any, content: str) -> str:
    """Return the first Proxmox VE version in which a storage can have a content type."""
    kind = TYPES[storage.type]
    return kind.since if content in kind.content else CONTENT.get(content, kind.since)


def get_download_min_version(download: Any) -> str:
    """Return the first Proxmox VE version that supports a [[storage.download]]."""
    name = download.identify()
    # A copy needs no API, and every version lists these files (template_list in PVE::Storage).
    if (download.url or "").startswith("file:") and name.endswith((".iso", ".tar.gz", ".tar.xz")):
        return "4.0"
    kind = find_download_kind(name)
    return kind.since if kind else DOWNLOADS_SINCE


def get_storage_setting_min_version(storage: Any, name: str) -> str:
    """Return the first Proxmox VE version that supports a storage's setting with its given value."""
    kind, value = TYPES[storage.type], getattr(storage, name)
    versions = [kind.takes.get(name, kind.since)]
    if name == "content":
        versions += [get_content_min_version(storage, word) for word in value]
    elif name == "download":
        versions += map(get_download_min_version, value)
    elif name == "smbversion":
        versions.append(SMB_VERSIONS.get(value, "4.0"))
    elif name == "is_mountpoint" and isinstance(value, str):
        versions.append(MOUNTED_ABOVE_SINCE)
    return max(versions, key=parse_version)


def has_secret(storage: Any) -> bool:
    """Return whether a storage needs a password or a keyring."""
    name = TYPES[storage.type].secret
    return name != "" and getattr(storage, name) not in (None, ()) and storage.keyring is not False


def format_backup_retention(table: Any, target: Any) -> list[str]:
    """Return the backup retention settings as a `prune-backups` option, or as `maxfiles` for old Proxmox VE versions.

    The result is a list with one argument for the node script, or [] if no retention is set. If all counts are 0, all
    backups are kept (validate_prune_backups in PVE::Storage::Plugin).
    """
    counts = {name: getattr(table, name) for name in KEEP if getattr(table, name) is not None}
    if not counts:
        return []
    if target_lacks_feature(target, PRUNE_SINCE):
        return [f"maxfiles={counts['keep_last']}"]
    if not any(counts.values()):
        return ["prune-backups=keep-all=1"]
    return [
        "prune-backups+="
        + ",".join(sorted(f"{to_storage_option_name(name)}={count}" for name, count in counts.items()))
    ]


def list_unstorable_retention(described: Mapping[str, Any], stored: Mapping[str, Any]) -> Sequence[str]:
    """Return the `described` retention keys that are 0, if the cluster has `stored` no retention at all.

    Applying only such keys would not leave the retention unset: it would keep all backups.
    """
    return [] if stored.keys() & KEEP else [name for name in KEEP if described.get(name) == 0]


def keeps_fewer_backups(old: object, new: object, key: str) -> bool:
    """Return whether the change of one retention key of a job or storage may delete existing backups.

    If all counts are 0, all backups are kept.
    """
    old_count, new_count = getattr(old, key), getattr(new, key)
    if new_count is None or not any(getattr(new, name) for name in KEEP):
        return False
    if not any(getattr(old, name) for name in KEEP):
        return True
    return bool(new_count < (old_count or 0))


def list_options_that_keep_volumes() -> list[str]:
    """Return the storage options that can be changed without making a volume unreachable."""
    declared = {option.name for option in load_options()["storage"].values() if option.keeps_volumes}
    return sorted(declared.union(_KEEP_VOLUMES))


def list_keys_that_keep_volumes() -> list[str]:
    """Return the keys of [[storage]] that set the options of `list_options_that_keep_volumes`."""
    declared = [key for key, option in load_options()["storage"].items() if option.keeps_volumes]
    own = [name.replace("-", "_") for name in _KEEP_VOLUMES if name not in ("prune-backups", "maxfiles")]
    return [*KEEP, *own, *declared]
