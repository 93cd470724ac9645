"""A node's ZFS pools, thin pools and directories as one list, with the storage that each of them adds."""

from typing import NamedTuple

from pvegen.describe.derivation.views import NodeView, View
from pvegen.document.source import Path
from pvegen.pve.disks import POOL_KINDS, VDEV_CLASSES, PoolStorage, describe_pool_storage, is_storage_on_pool
from pvegen.tables.disks.model import Directory, LvmThin, Zfs


class LocalPool(NamedTuple):
    """A pool on a node's own disks.

    `disks` maps the position of each disk in the description to its name. `storage` is None if the pool adds none,
    because `add_storage` is false or a `[[storage]]` lies on the pool.
    """

    kind: str
    name: str
    path: Path
    table: Zfs | LvmThin | Directory
    disks: dict[Path, str]
    storage: PoolStorage | None


def list_local_pools(view: View, node: NodeView) -> list[LocalPool]:
    """Returns the pools of a node, in the order in which its script creates them."""
    pools = []
    for kind in POOL_KINDS:
        for number, table in enumerate(getattr(node.node, kind)):
            path: Path = (*node.path, kind, number)
            is_used = any(
                is_storage_on_pool(vars(entry), kind, table.name, node.name) for entry in view.description.storage
            )
            storage = describe_pool_storage(kind, table.name) if table.add_storage and not is_used else None
            pools.append(LocalPool(kind, table.name, path, table, _locate_disks(table, path), storage))
    return pools


def _locate_disks(table: Zfs | LvmThin | Directory, path: Path) -> dict[Path, str]:
    if not isinstance(table, Zfs):
        return {(*path, "device"): table.device}

    disks: dict[Path, str] = {}
    for key in ("devices", *VDEV_CLASSES):
        for index, disk in enumerate(getattr(table, key)):
            disks[*path, key, index] = disk
    return disks


def find_pool_storages(view: View) -> dict[str, dict[str, LocalPool]]:
    """Returns the storages that pools add, as {storage ID: {node name: pool}}."""
    storages: dict[str, dict[str, LocalPool]] = {}
    for node in view.nodes:
        for pool in list_local_pools(view, node):
            if pool.storage:
                storages.setdefault(pool.name, {})[node.name] = pool
    return storages
