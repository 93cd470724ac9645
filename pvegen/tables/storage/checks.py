"""Checks that each storage has the right keys for its type and is supported by the target.

In pve/storage.py, a type `needs` its required keys, `takes` optional ones, and `can` hold certain content types.
"""

from collections.abc import Iterable, Iterator
from itertools import chain, product
from typing import Any

from pvegen.describe.checks.context import CheckContext, UnsafeChoice
from pvegen.describe.model.kinds_cluster import split_host_and_port
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import storage as pve_storage
from pvegen.tables.storage.derivation import find_mount_point, list_dataset_mount_points
from pvegen.tables.storage.kinds import split_nvme_portal
from pvegen.tables.storage.model import Storage

# The keys that all storage types accept.
_COMMON = {"id", "type", "content", "nodes", "disable", "unset", *pve_storage.KEEP}
_ISCSI_PORT = 3260
_BACKUP_SERVER_PORT = 8007


def check_storages(context: CheckContext) -> None:
    """Check each storage, and check for duplicate locations."""
    places: dict[tuple[object, ...], Path] = {}
    for number, storage in enumerate(context.description.storage):
        here: Path = ("storage", number)
        if not context.is_valid((*here, "type")):
            continue
        if _is_meant_as_zfspool(storage):
            context.report("synonym_of_choice", (*here, "type"), value="zfs", key="type", right="zfspool")
            continue

        if storage.id in pve_storage.OWN and context.is_valid((*here, "id")):
            _check_built_in_storage(context, here, storage)
        else:
            _check_built_in_paths(context, here, storage)
            _check_storage_keys(context, here, storage)
        _check_version_supports_storage(context, here, storage)
        _check_content_types(context, here, storage)
        _check_mount_point(context, here, storage)
        _check_portals_unique(context, (*here, "portals"), storage)
        if context.is_valid(here, *((*here, name) for name in (*pve_storage.PLACE, "subsysnqn"))):
            _check_storage_location_unique(context, here, storage, places)


def _is_meant_as_zfspool(storage: Storage) -> bool:
    """Return whether a storage of the type zfs, which is ZFS over iSCSI, says nothing about a server."""
    return storage.type == "zfs" and not (storage.portal or storage.target or storage.iscsiprovider)


def _check_built_in_storage(context: CheckContext, here: Path, storage: Storage) -> None:
    """Check that the table of a built-in storage, such as `local`, changes neither its type, path nor nodes."""
    storage_type, path = pve_storage.OWN[storage.id]
    if storage.type != storage_type or storage.path not in (None, path) or storage.nodes:
        context.report("built_in_storage_redefined", (*here, "id"), value=storage.id, type=storage_type, directory=path)


def _check_built_in_paths(context: CheckContext, here: Path, storage: Storage) -> None:
    """Check that a storage does not use the directory of a built-in one."""
    for built_in_id, (_, path) in pve_storage.OWN.items():
        if storage.path == path and context.is_valid((*here, "path")):
            context.report("built_in_storage_redefined", (*here, "path"), value=built_in_id, type="dir", directory=path)


def _check_storage_keys(context: CheckContext, here: Path, storage: Storage) -> None:
    """Check that a storage has the required keys of its type, and no keys of other types."""
    kind = pve_storage.TYPES[storage.type]
    takes = _COMMON | {*kind.needs, *kind.takes}
    for name in storage.list_explicit_keys():
        if name not in takes:
            context.report(
                "key_of_other_storage_type",
                (*here, name),
                underline="key",
                key=name,
                type=storage.type,
                takes=[*kind.needs, *kind.takes],
            )

    needs = list(kind.needs)
    if storage.type == "rbd" and context.target_lacks_feature(pve_storage.OWN_CEPH_SINCE):
        needs.append("monhost")
    if storage.type == "zfs" and storage.iscsiprovider == "LIO":
        needs.append("lio_tpg")
    if storage.type == "zfs" and storage.portal and _has_port(storage.portal):
        # Proxmox VE passes the portal to ssh (zfs_request in PVE::Storage::ZFSPlugin).
        form = "host name or IP address, without a port or brackets"
        context.report("wrong_value_format", (*here, "portal"), value=storage.portal, key="portal", form=form)

    missing = [name for name in needs if name not in storage.list_explicit_keys() and context.is_valid((*here, name))]
    if missing:
        context.report("missing_storage_keys", here, underline="key", type=storage.type, keys=missing)


def _has_port(portal: str) -> bool:
    return portal.startswith("[") or portal.count(":") == 1


def _check_version_supports_storage(context: CheckContext, here: Path, storage: Storage) -> None:
    """Check that the Proxmox VE version supports the storage's type, options and values."""
    kind = pve_storage.TYPES[storage.type]
    if context.target_lacks_feature(kind.since, kind.gone):
        context.report("target_lacks_storage_type", (*here, "type"), value=storage.type, since=kind.since)
        return
    for name in storage.list_explicit_keys():
        # Report a value separately if it is newer than its key. Content types and downloads have their own checks.
        key_since = kind.takes.get(name, kind.since)
        since = pve_storage.get_storage_setting_min_version(storage, name)
        if context.target_lacks_feature(key_since):
            context.report("target_lacks_option", (*here, name), underline="key", key=name, since=key_since)
        elif name not in ("content", "download") and context.target_lacks_feature(since):
            context.report("target_lacks_option", (*here, name), key=getattr(storage, name), since=since)
    check_retention_support(context, here, storage)


def check_retention_support(context: CheckContext, here: Path, table: object) -> None:
    """Check that `keep_last` is the only backup retention setting if Proxmox VE is too old for `prune-backups`."""
    if not context.target_lacks_feature(pve_storage.PRUNE_SINCE):
        return
    for name in pve_storage.KEEP:
        if name != "keep_last" and getattr(table, name) is not None:
            context.report(
                "target_lacks_retention_option", (*here, name), underline="key", key=name, since=pve_storage.PRUNE_SINCE
            )


def _check_content_types(context: CheckContext, here: Path, storage: Storage) -> None:
    """Check that the storage type and the Proxmox VE version support each of the storage's content types."""
    kind = pve_storage.TYPES[storage.type]
    for number, content in enumerate(storage.content):
        path = (*here, "content", number)
        since = pve_storage.get_content_min_version(storage, content)
        if content not in kind.can:
            context.report("content_type_not_for_storage", path, value=content, type=storage.type, can=kind.can)
        elif since != kind.since and context.target_lacks_feature(since):
            context.report("target_lacks_option", path, key=content, since=since)
        elif content == "none" and len(storage.content) > 1:
            context.report("content_none_with_other_content", path, value=content)
        elif (generic := pve_storage.VOLUME_TYPES.get(content)) in storage.content:
            context.report("content_type_already_included", path, value=content, generic=generic)


def _check_portals_unique(context: CheckContext, path: Path, storage: Storage) -> None:
    """Report an NVMe portal that is listed again in another spelling (assert_valid_config in NVMeOFPlugin)."""
    if not storage.portals or not context.is_valid(path):
        return
    addresses = [split_nvme_portal(portal) for portal in storage.portals]
    for number, address in enumerate(addresses):
        if (first := addresses.index(address)) != number:
            context.report(
                "duplicate_portal", (*path, number), value=storage.portals[number], other=storage.portals[first]
            )


def _check_mount_point(context: CheckContext, here: Path, storage: Storage) -> None:
    """Report a directory that is on a described pool or dataset, or looks like a mount, if a node may lack that."""
    keys = [(*here, key) for key in ("path", "is_mountpoint", "nodes")]
    if storage.type != "dir" or storage.is_mountpoint is not None or storage.disable or not context.is_valid(*keys):
        return

    view = context.view
    mount_points = {
        node.name: node.node.pool_mount_points | list_dataset_mount_points(view, node) for node in view.nodes
    }
    pool = find_mount_point(storage, chain(*mount_points.values()))
    lacking = [name for name, paths in mount_points.items() if storage.is_enabled_on(name) and pool not in paths]
    facts: dict[str, Any] = {"id": storage.id, "unsafe_choice": UnsafeChoice((*here, "is_mountpoint"), False)}
    if pool and lacking:
        context.report("storage_directory_on_missing_pool", (*here, "path"), pool=pool, nodes=lacking, **facts)
    elif str(storage.path).startswith(("/mnt/", "/media/")) and not storage.nodes and view.is_cluster:
        context.report("storage_directory_may_be_unmounted", (*here, "path"), value=storage.path, **facts)


def _check_storage_location_unique(
    context: CheckContext, here: Path, storage: Storage, places: dict[tuple[object, ...], Path]
) -> None:
    """Report two storages that keep the same content type in the same location and are used by the same node."""
    nodes = storage.nodes or tuple(node.name for node in context.view.nodes)
    content = sorted(pve_storage.expand_content_types(pve_storage.get_content_types(storage)))
    used: Iterable[tuple[object, ...]] = product(_iter_storage_locations(storage), nodes, content)
    if storage.type == "nvmeof":
        # Each subsystem has one storage, whatever its nodes and content (on_add_hook in NVMeOFPlugin).
        used = [(storage.subsysnqn,)] if storage.subsysnqn else []
    for place in used:
        first = places.setdefault(place, here)
        if first != here:
            other = context.description.storage[int(first[1])].id
            context.report(
                "storages_share_subsystem" if storage.type == "nvmeof" else "storages_share_location",
                here,
                underline="key",
                value=storage.id,
                other=other,
                first=LineReference((*first, "id")),
            )
            return


def _iter_storage_locations(storage: Storage) -> Iterator[tuple[object, ...]]:
    """Yield the places where a storage keeps its data, normalized so that two storages can be compared.

    Each Ceph monitor and the mount point count as separate places.
    """
    if storage.id in pve_storage.OWN:
        yield pve_storage.OWN[storage.id]
        return
    if storage.type == "esxi":  # it is only read
        return
    if storage.type in ("dir", "btrfs"):
        yield "dir", storage.path
        return

    place = {name: getattr(storage, name) for name in pve_storage.PLACE}
    place["server"] = str(storage.server).lower()
    # Share names are not case-sensitive.
    place["share"] = str(storage.share).lower()
    if storage.portal:
        place["portal"] = split_host_and_port(storage.portal.lower(), _ISCSI_PORT)
    place["port"] = storage.port or _BACKUP_SERVER_PORT

    for monitor in storage.monhost or ("",):
        place["monhost"], _port = split_host_and_port(monitor.lower(), 0)
        yield storage.type, *place.values()
    if storage.type in pve_storage.MOUNTED_TYPES:
        yield "dir", f"/mnt/pve/{storage.id}"
