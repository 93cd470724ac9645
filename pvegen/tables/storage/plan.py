"""The step `storage`. The first node's script applies it; the other scripts only check it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve import storage as known
from pvegen.pve.options import format_options, load_options
from pvegen.pve.text import format_option_value
from pvegen.pve.versions import get_min_version_to_check_on_node, parse_version, target_lacks_feature
from pvegen.script import Step
from pvegen.tables.ceph.plan import find_ceph_maker, find_file_system, is_on_own_ceph
from pvegen.tables.disks.derivation import find_pool_storages
from pvegen.tables.disks.plan import is_provided_by_pool
from pvegen.tables.storage.model import Storage
from pvegen.targets import Target


def plan_storage_step(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step, if the description has a storage."""
    return [Step("storage", "storage", _plan_storages(view, target, node))] if view.description.storage else []


def list_storage_secrets(view: View, _: NodeView) -> Iterator[str]:
    """Yield the names of the passwords and keys that are set with the script's `secret` command."""
    for storage in view.description.storage:
        if storage.encrypt:
            yield f"storage-key/{storage.id}"
        if known.has_secret(storage):
            yield f"storage/{storage.id}"


def _plan_storages(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    storages = view.description.storage
    here = [one for one in storages if one.is_enabled_on(node.name)]
    maker, ceph_maker = view.nodes[0].name, find_ceph_maker(view)
    # Proxmox VE copies Ceph's admin key for a new storage, and that key comes with the first monitor.
    later = [one.id for one in storages if ceph_maker != maker and is_on_own_ceph(one)]
    zfs_servers = sorted({str(one.portal) for one in here if one.type == "zfs"})
    return {
        "maker": maker,
        **({"ceph_maker": ceph_maker, "ceph_storages": later} if later else {}),
        "needs": [
            need
            for storage in here
            for need in _list_storage_requirements(storage, target)
            if need["kind"] == "version" or not is_provided_by_pool(storage, view, node)
        ],
        "pool_storages": "".join(f"storage/{name} " for name in find_pool_storages(view)),
        "storages": [
            _build_storage_arguments(storage, target) | {"cephfs": find_file_system(view.description.ceph, storage)}
            for storage in storages
        ],
        "here": [storage.id for storage in here],
        **({"zfs_servers": zfs_servers} if zfs_servers else {}),
    }


def _build_storage_arguments(storage: Storage, target: Target) -> dict[str, Any]:
    """Return the arguments for the shell function `want_storage`, which creates or updates one storage."""
    kind = known.TYPES[storage.type]
    # Proxmox VE manages the path of its built-in storages.
    excluded = _NON_OPTION_KEYS | {"path"} if storage.id in known.OWN else _NON_OPTION_KEYS
    stated = [name for name in storage.list_explicit_keys() if name not in excluded]
    words = {name: f"{known.to_storage_option_name(name)}={format_option_value(storage, name)}" for name in stated}
    if storage.path and storage.is_mountpoint == storage.path:
        # Proxmox VE treats this the same as "yes" (PVE::Storage::DirPlugin, parse_is_mountpoint).
        words["is_mountpoint"] = "is_mountpoint=1"
    fixed = [words.pop(name) for name in kind.fixed if name in words]
    return {
        "type": storage.type,
        "id": storage.id,
        "secret": known.has_secret(storage),
        "encrypt": bool(storage.encrypt),
        "fixed": fixed + format_options("storage", storage, fixed=True),
        "words": [
            *words.values(),
            *known.format_backup_retention(storage, target),
            *format_options("storage", storage),
        ],
    }


# Keys of a storage table that do not map directly to a Proxmox VE option, and those of options.toml.
_NON_OPTION_KEYS = {"id", "type", "keyring", "encrypt", "download", *known.KEEP, *load_options()["storage"]}


def _list_storage_requirements(storage: Storage, target: Target) -> list[dict[str, Any]]:
    """Return the preconditions that a node must meet to use a storage."""
    kind = known.TYPES[storage.type]
    found: list[dict[str, Any]] = []
    if since := get_min_version_to_check_on_node(target, _get_minimum_pve_version(storage, target)):
        found.append({"kind": "version", "since": since, "what": storage.type})
    if kind.tool is not None:
        command, packages = kind.tool
        found.append({"kind": "tool", "tool": command, "package": packages[target.release["package_manager"]]})
    # A shared volume group may appear only once its underlying SAN storage has been added.
    if storage.type == "lvm" and not storage.shared:
        found.append({"kind": "volume_group", "group": str(storage.vgname)})
    elif storage.type == "lvmthin":
        found.append({"kind": "thin_pool", "group": str(storage.vgname), "pool": str(storage.thinpool)})
    elif storage.type == "zfspool":
        found.append({"kind": "zfs", "pool": str(storage.pool)})
    elif storage.is_mountpoint:
        mounted = storage.path if storage.is_mountpoint is True else storage.is_mountpoint
        found.append({"kind": "mounted", "path": str(mounted)})
    if storage.type == "btrfs":
        found.append({"kind": "btrfs", "path": str(storage.path)})
    if storage.keyring is False and storage.monhost:
        found.append({"kind": "no_key"})
    return [{"id": storage.id, **need} for need in found]


def _get_minimum_pve_version(storage: Storage, target: Target) -> str:
    """Return the first Proxmox VE version that supports all specified options of a storage."""
    stated = storage.list_explicit_keys()
    found = [known.get_storage_setting_min_version(storage, name) for name in stated]
    if any(name in stated for name in known.KEEP) and not target_lacks_feature(target, known.PRUNE_SINCE):
        found.append(known.PRUNE_SINCE)
    if storage.type == "rbd" and not storage.monhost:
        found.append(known.OWN_CEPH_SINCE)
    return max(found, key=parse_version)
