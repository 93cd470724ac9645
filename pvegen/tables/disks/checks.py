"""Checks of pools on a node's own disks: their names, their number of disks, and that each disk has only one use."""

from typing import NamedTuple

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.pve import disks
from pvegen.pve.storage import OWN
from pvegen.tables.disks.derivation import LocalPool, list_local_pools
from pvegen.tables.disks.model import Zfs
from pvegen.tables.install.derivation import derive_installation, get_slot_tag, locate_install_key


class _DiskUse(NamedTuple):
    """A disk of a pool or an OSD, with its node and its position in the description."""

    identity: disks.DiskIdentity
    node: str
    path: Path


def check_local_disks(context: CheckContext) -> None:
    """Checks each node's pools, and that their storages agree across the cluster."""
    storages: dict[str, LocalPool] = {}
    uses: list[_DiskUse] = []
    for node in context.view.nodes:
        pools = list_local_pools(context.view, node)
        if context.target_lacks_feature(disks.SINCE):
            for pool in pools:
                context.report("target_lacks_local_pools", pool.path, underline="key", since=disks.SINCE)
            continue

        names: set[tuple[str, str]] = set()
        for pool in pools:
            if context.is_valid((*pool.path, "name")):
                _check_name(context, pool, names, storages)
            if isinstance(pool.table, Zfs):
                _check_zfs_options(context, pool.path, pool.table)
        _check_disk_uses(context, node, pools, uses)
        _check_installer_disks(context, node, pools)


def _check_name(
    context: CheckContext, pool: LocalPool, names: set[tuple[str, str]], storages: dict[str, LocalPool]
) -> None:
    """Reports a name that is reserved, or taken by a storage.

    `names` collects the kind and name of the node's pools, and `storages` the cluster's first pool of each name.
    """
    reserved = disks.RESERVED_NAMES.get(pool.kind)
    if reserved and reserved.fullmatch(pool.name):
        program = "ZFS" if pool.kind == "zfs" else "LVM"
        context.report("reserved_local_pool_name", (*pool.path, "name"), value=pool.name, program=program)
    elif (pool.kind, pool.name) not in names:  # a duplicate has its own error
        names.add((pool.kind, pool.name))
        _check_storage_id(context, pool, storages)


def _check_storage_id(context: CheckContext, pool: LocalPool, storages: dict[str, LocalPool]) -> None:
    """Reports a pool whose storage would get the ID of a storage that lies somewhere else."""
    if pool.storage is None or not context.is_valid((*pool.path, "add_storage")):
        return
    path = (*pool.path, "name")
    storage_numbers = [number for number, storage in enumerate(context.description.storage) if storage.id == pool.name]
    first_pool = storages.setdefault(pool.name, pool)
    if pool.name in OWN:  # a built-in storage
        context.report("reserved_local_pool_name", path, value=pool.name, program="Proxmox VE")
    elif storage_numbers:
        here: Path = ("storage", storage_numbers[0])
        if context.is_valid(*((*here, key) for key in ("type", "nodes", *pool.storage.location))):
            context.report("local_pool_storage_id_taken", path, value=pool.name, first=LineReference((*here, "id")))
    elif first_pool.kind != pool.kind:
        context.report(
            "local_pool_storage_id_taken", path, value=pool.name, first=LineReference((*first_pool.path, "name"))
        )


def _check_zfs_options(context: CheckContext, path: Path, zfs: Zfs) -> None:
    """Reports a number of disks that the RAID level cannot use, and keys that the target or a root pool cannot have."""
    for key in disks.VDEV_CLASSES:
        if zfs.name == disks.ROOT_POOL and getattr(zfs, key):
            context.report("extra_device_in_root_pool", (*path, key), underline="key", pool=zfs.name, key=key)
    if zfs.compression == "zstd" and context.target_lacks_feature(disks.ZSTD_SINCE):
        context.report("target_lacks_option", (*path, "compression"), key="zstd", since=disks.ZSTD_SINCE)
    if not context.is_valid((*path, "raidlevel"), (*path, "devices")):
        return

    count, least = len(zfs.devices), disks.MINIMUM_DISKS[zfs.raidlevel]
    if count < least or (zfs.raidlevel == "single" and count > 1) or (zfs.raidlevel == "raid10" and count % 2):
        context.report("wrong_pool_disk_count", (*path, "devices"), raidlevel=zfs.raidlevel, count=count)
        return

    # ZFS requires the same number of tolerated failures (check_replication in zpool_vdev.c).
    needed = {"raid10": 2, "raidz": 2, "raidz2": 3, "raidz3": 4}.get(zfs.raidlevel, count)
    if context.is_valid((*path, "special")) and len(zfs.special) not in (0, needed):
        context.report("wrong_special_disk_count", (*path, "special"), needed=needed, count=len(zfs.special))


def _check_disk_uses(context: CheckContext, node: NodeView, pools: list[LocalPool], uses: list[_DiskUse]) -> None:
    """Reports each disk with an unreliable name, or among the earlier USES of any node. Adds the new ones to USES."""
    node_disks = _list_valid_ceph_disks(context, node) | _list_valid_disks(context, pools)
    for path, disk in node_disks.items():
        if not disks.is_reliable_disk_name(disk):
            context.report("disk_path_not_local", path, value=disk)
        identity = disks.identify_disk(disk)
        # Another node's disk of the same name is the same disk only if that name is globally unique.
        comparable = (use for use in uses if use.node == node.name or identity.is_unique)
        first = next((use for use in comparable if use.identity.overlaps(identity)), None)
        if first is None:
            uses.append(_DiskUse(identity, node.name, path))
        elif first.node == node.name:
            context.report("disk_used_twice", path, value=disk, first=LineReference(first.path))
        else:
            context.report("pool_disk_on_two_nodes", path, value=disk, node=first.node, first=LineReference(first.path))


def _list_valid_ceph_disks(context: CheckContext, node: NodeView) -> dict[Path, str]:
    """Returns the disks of the node's OSDs by their positions, except those of a key that has an error."""
    by_path: dict[Path, str] = {}
    if context.is_valid((*node.path, "ceph_disks")):
        by_path = {(*node.path, "ceph_disks", number): disk for number, disk in enumerate(node.node.ceph_disks)}

    shared_devices: set[str] = set()
    for number, osd in enumerate(node.node.osd):
        here = (*node.path, "osd", number)
        if context.is_valid((*here, "dev")):
            by_path[*here, "dev"] = osd.dev
        # OSDs may share a DB or WAL device, so only its first use counts.
        for key, device in osd.get_devices().items():
            if context.is_valid((*here, key)) and device not in shared_devices:
                by_path[*here, key] = device
                shared_devices.add(device)
    return by_path


def _list_valid_disks(context: CheckContext, pools: list[LocalPool]) -> dict[Path, str]:
    """Returns the disks of the pools by their positions, except those of a key that has an error."""
    return {
        path: disk
        for pool in pools
        for path, disk in pool.disks.items()
        if context.is_valid(path[: len(pool.path) + 1])
    }


def _check_installer_disks(context: CheckContext, node: NodeView, pools: list[LocalPool]) -> None:
    """Reports a disk of a pool that is among the installer's disks."""
    system_disks = derive_installation(context.view, node).disks if pools else ()
    for path, disk in _list_valid_disks(context, pools).items():
        if any(_is_installer_disk(disk, selector) for selector in system_disks):
            first = LineReference(locate_install_key(context.view, node, "disks"))
            context.report("pool_on_system_disk", path, value=disk, first=first)


def _is_installer_disk(disk: str, selector: str) -> bool:
    """Returns whether udev derives this name from a selector like ID_SERIAL=X (60-persistent-storage.rules)."""
    if disk.startswith(disks.BY_PATH):
        slot = disks.identify_disk(disk).disk.removeprefix(disks.BY_PATH)
        return get_slot_tag(selector) == disks.convert_to_path_tag(slot)
    key, _, value = selector.partition("=")
    bus, _, name = disk.rpartition("/")[2].partition("-")
    # An NVMe disk has a second name that ends with its namespace.
    names = {name.removesuffix("_1"), name.removesuffix("_1") + "_1"} if bus == "nvme" else {name}
    if key == "ID_SERIAL_SHORT":
        return any(candidate == value or candidate.endswith(f"_{value}") for candidate in names)
    return key in ("ID_SERIAL", "ID_WWN_WITH_EXTENSION") and value in names
