"""The step `storage`. The first node's script applies it; the other scripts only check it."""

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve import storage as pve_storage
from pvegen.pve.options import format_options, load_options
from pvegen.pve.text import format_option_value
from pvegen.pve.unset import format_unset_words
from pvegen.pve.versions import get_min_version_to_check_on_node, parse_version, target_lacks_feature
from pvegen.script import Step
from pvegen.tables.ceph.plan import find_ceph_maker, find_file_system, is_on_own_ceph
from pvegen.tables.disks.derivation import find_pool_storages
from pvegen.tables.disks.plan import is_provided_by_pool
from pvegen.tables.storage.derivation import derive_initial_options
from pvegen.tables.storage.model import Storage
from pvegen.targets import Target


def plan_storage_step(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step, if the description has a storage."""
    return (
        [Step(name="storage", snippet="storage", values=_plan_storages(view, target, node))]
        if view.description.storage
        else []
    )


def list_storage_secrets(view: View, _: NodeView) -> Iterator[str]:
    """Yield the names of the passwords and keys that are set with the script's `secret` command."""
    for storage in view.description.storage:
        if storage.encrypt:
            yield f"storage-key/{storage.id}"
        if pve_storage.has_secret(storage):
            yield f"storage/{storage.id}"


def _plan_storages(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """Return the values for the step's shell template.

    - `maker`: the node that creates the storages. If `ceph_maker` is set, that node creates the `ceph_storages`.
    - `needs`: the preconditions that this node checks.
    - `pool_storages`: the storages that the step `disks` adds, which must not be reported as undescribed.
    - `here`: the IDs of the storages that are enabled on this node.
    """
    storages = view.description.storage
    node_storages = [storage for storage in storages if storage.is_enabled_on(node.name)]
    maker = view.nodes[0].name
    values: dict[str, Any] = {"maker": maker}

    # Proxmox VE copies Ceph's admin key for a new storage, and that key comes with the first monitor.
    ceph_maker = find_ceph_maker(view)
    ceph_storages = [storage.id for storage in storages if is_on_own_ceph(storage)]
    if ceph_storages and ceph_maker != maker:
        values |= {"ceph_maker": ceph_maker, "ceph_storages": ceph_storages}

    requirements = []
    for storage in node_storages:
        for requirement in _list_storage_requirements(storage, target):
            # For a storage on a described pool, the earlier step `disks` provides everything but the version.
            if requirement["kind"] == "version" or not is_provided_by_pool(storage, view, node):
                requirements.append(requirement)

    values |= {
        "needs": requirements,
        "pool_storages": "".join(f"storage/{name} " for name in find_pool_storages(view)),
        "storages": [
            _build_storage_arguments(storage, target) | {"cephfs": find_file_system(view.description.ceph, storage)}
            for storage in storages
        ],
        "here": [storage.id for storage in node_storages],
    }

    for storage, arguments in zip(storages, values["storages"], strict=True):
        if initial_options := derive_initial_options(view, storage):
            arguments["initial"] = " ".join(initial_options)
        if storage.type == "esxi" and not target_lacks_feature(target, pve_storage.FIXED_ESXI_SERVER_SINCE):
            arguments["esxi_server"] = str(storage.server)

    zfs_servers = {str(storage.portal) for storage in node_storages if storage.type == "zfs"}
    if zfs_servers:
        values["zfs_servers"] = sorted(zfs_servers)
    return values


def _build_storage_arguments(storage: Storage, target: Target) -> dict[str, Any]:
    """Return the arguments for the shell function `want_storage`, which creates or updates one storage."""
    kind = pve_storage.TYPES[storage.type]
    # Proxmox VE manages the path of its built-in storages.
    excluded = {*_NON_OPTION_KEYS, "path"} if storage.id in pve_storage.OWN else _NON_OPTION_KEYS
    keys = [name for name in storage.list_explicit_keys() if name not in excluded]
    words = {name: f"{pve_storage.to_storage_option_name(name)}={format_option_value(storage, name)}" for name in keys}
    if storage.path and storage.is_mountpoint == storage.path:
        # Proxmox VE treats this the same as "yes" (PVE::Storage::DirPlugin, parse_is_mountpoint).
        words["is_mountpoint"] = "is_mountpoint=1"

    # Fixed options cannot be changed once the storage exists.
    fixed = [words[name] for name in kind.fixed if name in words]
    changeable = [word for name, word in words.items() if name not in kind.fixed]
    return {
        "type": storage.type,
        "id": storage.id,
        "secret": pve_storage.has_secret(storage),
        "encrypt": bool(storage.encrypt),
        "fixed": fixed + format_options("storage", storage, fixed=True),
        "words": [
            *changeable,
            *pve_storage.format_backup_retention(storage, target),
            *format_options("storage", storage),
            *format_unset_words("storage", storage, target),
        ],
    }


# Keys of a storage table that do not map directly to a Proxmox VE option, and those of options.toml.
_NON_OPTION_KEYS = {
    "id", "type", "keyring", "encrypt", "download", "unset", *pve_storage.KEEP, *load_options()["storage"],
}  # fmt: skip


def _list_storage_requirements(storage: Storage, target: Target) -> list[dict[str, Any]]:
    """Return the preconditions that a node must meet to use a storage."""
    kind = pve_storage.TYPES[storage.type]
    requirements: list[dict[str, Any]] = []
    if since := get_min_version_to_check_on_node(target, _get_minimum_pve_version(storage, target)):
        requirements.append({"kind": "version", "since": since, "what": storage.type})
    if kind.tool is not None:
        command, packages = kind.tool
        requirements.append({"kind": "tool", "tool": command, "package": packages[target.release["package_manager"]]})

    # A shared volume group may appear only once its underlying SAN storage has been added.
    if storage.type == "lvm" and not storage.shared:
        requirements.append({"kind": "volume_group", "group": str(storage.vgname)})
    elif storage.type == "lvmthin":
        requirements.append({"kind": "thin_pool", "group": str(storage.vgname), "pool": str(storage.thinpool)})
    elif storage.type == "zfspool":
        requirements.append({"kind": "zfs", "pool": str(storage.pool)})
    elif storage.is_mountpoint:
        mounted = storage.path if storage.is_mountpoint is True else storage.is_mountpoint
        requirements.append({"kind": "mounted", "path": str(mounted)})

    if storage.type == "btrfs":
        requirements.append({"kind": "btrfs", "path": str(storage.path)})
    if storage.keyring is False and storage.monhost:
        requirements.append({"kind": "no_key"})
    return [{"id": storage.id, **need} for need in requirements]


def _get_minimum_pve_version(storage: Storage, target: Target) -> str:
    """Return the first Proxmox VE version that supports all specified options of a storage."""
    keys = storage.list_explicit_keys()
    versions = [pve_storage.get_storage_setting_min_version(storage, name) for name in keys]
    if any(name in keys for name in pve_storage.KEEP) and not target_lacks_feature(target, pve_storage.PRUNE_SINCE):
        versions.append(pve_storage.PRUNE_SINCE)
    if storage.type == "rbd" and not storage.monhost:
        versions.append(pve_storage.OWN_CEPH_SINCE)
    return max(versions, key=parse_version)
