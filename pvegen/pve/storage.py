"""Storages as Proxmox VE has them in /etc/pve/storage.cfg: types, their options, since which version.

A key of `[[storage]]` is called as PVE's option, with "_" for "-"; the exceptions are keep_last and its
like, which are one option, `prune-backups`, and `maxfiles` before. Read in PVE::Storage::*Plugin of
pve-storage, all stable branches; versions are those of Proxmox VE that brought them.
"""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.pve.versions import parse_version, target_lacks_feature


class StorageType(NamedTuple):
    """One type of storage.

    since, gone: the versions that brought and dropped it; needs: keys that PVE demands; fixed: those that
    cannot be changed later; takes: further keys of the type alone, with the version that brought each;
    content: what is kept there where nothing is said; can: what can be; tool: the command that a node
    needs for it, and the package that has it, by the system's packages; secret: the key whose presence
    means that there is a password (or a key) beside the description.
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


_FILES = ("images", "rootdir", "vztmpl", "iso", "backup", "snippets", "import")
_DISKS = ("images", "rootdir")

TYPES: dict[str, StorageType] = {
    "dir": StorageType(
        "4.0", ("path",), ("path",), {"is_mountpoint": "4.0", "shared": "4.0"}, _DISKS, (*_FILES, "none")
    ),
    "lvm": StorageType("4.0", ("vgname",), ("vgname",), {"shared": "4.0", "saferemove": "4.0"}, ("images",), _DISKS),
    "lvmthin": StorageType("4.0", ("vgname", "thinpool"), ("vgname", "thinpool"), {}, _DISKS, _DISKS),
    "zfspool": StorageType("4.0", ("pool",), ("pool",), {"sparse": "4.0", "blocksize": "4.0"}, _DISKS, _DISKS),
    "nfs": StorageType(
        "4.0",
        ("server", "export"),
        ("server", "export"),
        {"options": "4.0"},
        ("images",),
        _FILES,
        ("mount.nfs", {"dpkg": "nfs-common", "rpm": "nfs-clients"}),
    ),
    "cifs": StorageType(
        "5.2",
        ("server", "share"),
        ("server", "share"),
        {"username": "5.2", "domain": "5.2", "smbversion": "5.2", "subdir": "7.4", "options": "8.0"},
        ("images",),
        _FILES,
        ("mount.cifs", {"dpkg": "cifs-utils", "rpm": "cifs-utils"}),
        "username",
    ),
    "iscsi": StorageType(
        "4.0",
        ("portal", "target"),
        ("portal", "target"),
        {},
        ("images",),
        ("images", "none"),
        ("iscsiadm", {"dpkg": "open-iscsi", "rpm": "open-iscsi"}),
    ),
    "rbd": StorageType(
        "4.0",
        ("pool",),
        (),
        {"monhost": "4.0", "username": "4.0", "keyring": "4.0", "krbd": "4.0", "namespace": "6.4", "data_pool": "7.2"},
        ("images",),
        _DISKS,
        ("rbd", {"dpkg": "ceph-common", "rpm": "ceph-common"}),
        "monhost",
    ),
    "cephfs": StorageType(
        "5.3",
        (),
        (),
        {"monhost": "5.3", "username": "5.3", "keyring": "5.3", "subdir": "5.3", "fuse": "5.3", "fs_name": "7.1"},
        ("backup",),
        ("backup", "iso", "vztmpl", "snippets", "import"),
        ("mount.ceph", {"dpkg": "ceph-common", "rpm": "ceph-common"}),
        "monhost",
    ),
    "pbs": StorageType(
        "6.2",
        ("server", "datastore", "username"),
        ("server", "datastore"),
        {"fingerprint": "6.2", "port": "6.3", "namespace": "7.3"},
        ("backup",),
        ("backup", "none"),
        ("proxmox-backup-client", {"dpkg": "proxmox-backup-client", "rpm": "proxmox-backup-client"}),
        "username",
    ),
}

# Kinds of content that not every version has.
CONTENT = {"snippets": "5.4", "import": "8.3"}

# Values of smbversion that came later than the option.
SMB_VERSIONS = dict.fromkeys(("3", "3.11", "default"), "7.1")

# A path as is_mountpoint; rbd without monhost, which is the nodes' own Ceph.
MOUNTED_ABOVE_SINCE = "5.1"
OWN_CEPH_SINCE = "5.1"
# `pveceph mon create` and the like, and disks by ceph-volume.
CEPH_MADE_SINCE = "6.0"
# The size of a new pool (PVE/API2/Ceph.pm, init). Ceph's default CRUSH rule puts each copy on another host.
CEPH_COPIES = 3

# Keys that tell where a storage's data is: two storages that are alike in them are one place under two names.
PLACE = ("server", "export", "share", "path", "vgname", "thinpool", "portal", "target", "monhost", "pool",
         "datastore", "namespace", "subdir", "fs_name", "port")  # fmt: skip

# Which backups are kept: `prune-backups` since this version, before that `maxfiles`, which is keep_last alone.
KEEP = ("keep_last", "keep_hourly", "keep_daily", "keep_weekly", "keep_monthly", "keep_yearly")
PRUNE_SINCE = "6.3"
# From this version on `maxfiles` is passed over, so that all backups stay (libpve-storage-perl 9.0).
_MAXFILES_GONE = "9.0"

# Storages that PVE has by itself; of those only content and what is kept can be wanted.
OWN = {"local": ("dir", "/var/lib/vz")}
_INSTALLED = ("backup", "iso", "vztmpl")


def to_storage_option_name(key: str) -> str:
    """What PVE calls a key of the description."""
    return key if key in ("is_mountpoint",) else key.replace("_", "-")


def list_legacy_options(target: Any) -> dict[str, str]:
    """Options of earlier versions that the target's PVE still obeys, with the keys that say them."""
    return {} if target_lacks_feature(target, "4.0", _MAXFILES_GONE) else {"maxfiles": "keep_last"}


def get_content_types(storage: Any) -> tuple[str, ...]:
    """What a storage keeps: as it is stated, else what PVE takes for its type, or has installed it with."""
    return storage.content or (_INSTALLED if storage.id in OWN else TYPES[storage.type].content)


def get_storage_key_min_version(storage: Any, name: str) -> str:
    """The version that has a key of a storage with what is stated there."""
    kind, value = TYPES[storage.type], getattr(storage, name)
    came = [kind.takes.get(name, kind.since)]
    if name == "content":
        came += [CONTENT[word] for word in value if word in CONTENT]
    elif name == "smbversion":
        came.append(SMB_VERSIONS.get(value, "4.0"))
    elif name == "is_mountpoint" and isinstance(value, str):
        came.append(MOUNTED_ABOVE_SINCE)
    return max(came, key=parse_version)


def has_secret(storage: Any) -> bool:
    """Whether a storage has a password or key of its own."""
    name = TYPES[storage.type].secret
    return name != "" and getattr(storage, name) not in (None, ()) and storage.keyring is not False


def format_retention(table: Any, target: Any) -> list[str]:
    """Which backups are kept, as the target's PVE has it: a word for the step; none where it is not said.

    Counts of 0 alone mean that all are kept (validate_prune_backups of PVE::Storage::Plugin).
    """
    kept = {name: getattr(table, name) for name in KEEP if getattr(table, name) is not None}
    if not kept:
        return []
    if target_lacks_feature(target, PRUNE_SINCE):
        return [f"maxfiles={kept['keep_last']}"]
    if not any(kept.values()):
        return ["prune-backups=keep-all=1"]
    return [
        "prune-backups+=" + ",".join(sorted(f"{to_storage_option_name(name)}={count}" for name, count in kept.items()))
    ]
