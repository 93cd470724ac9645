"""The values of the step `disks`: a node's ZFS pools, thin pools and directories, and its ZFS ARC limit."""

from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.disks import MIRRORED_CLASSES, VDEV_CLASSES, describe_pool_storage, is_storage_on_pool
from pvegen.script import Step
from pvegen.tables.disks.derivation import LocalPool, list_local_pools
from pvegen.tables.disks.model import Directory, Zfs
from pvegen.tables.storage.model import Storage
from pvegen.targets import Target


def plan_disks_step(view: View, _: Target, node: NodeView) -> list[Step]:
    """Returns the step, if the node has a pool or a limit for the ARC.

    `distinct` lists the names that must all be different disks. `maker` is the node that applies cluster-wide settings.
    """
    pools = list_local_pools(view, node)
    if not pools and node.node.zfs_arc_max is None:
        return []

    disks = [*pool.disks.values() for pool in pools]
    values = {
        "maker": view.nodes[0].name,
        "arc_max": node.node.zfs_arc_max,
        "pools": [_plan_pool(pool) for pool in pools],
        "distinct": [*disks, *node.node.osd_disks, *node.node.osd_devices] if disks else [],
        "storages": [pool.name for pool in pools if pool.storage],
    }
    return [Step(name="disks", snippet="disks", values=values)]


def is_provided_by_pool(storage: Storage, view: View, node: NodeView) -> bool:
    """Returns whether the step `disks` creates the place where this storage keeps its data on the node."""
    for pool in list_local_pools(view, node):
        if is_storage_on_pool(vars(storage), pool.kind, pool.name, node.name):
            location = describe_pool_storage(pool.kind, pool.name).location
            # The step creates no further ZFS dataset, and mounts nothing below a directory.
            if pool.kind == "directory" and isinstance(storage.is_mountpoint, str):
                return storage.is_mountpoint == location["path"]
            return all(getattr(storage, key) == value for key, value in location.items())
    return False


def _plan_pool(pool: LocalPool) -> dict[str, Any]:
    values: dict[str, Any] = {"kind": pool.kind, "name": pool.name, "disks": list(pool.disks.values()), "options": []}
    if isinstance(pool.table, Zfs):
        stated = {"ashift": pool.table.ashift, "compression": pool.table.compression}
        values["options"] = [pool.table.raidlevel, *(f"{key}={value}" for key, value in stated.items() if value)]
        values["disks"] = list(pool.table.devices)
        values["vdevs"] = _list_extra_vdevs(pool.table)
    elif isinstance(pool.table, Directory) and pool.table.filesystem:
        values["options"] = [pool.table.filesystem]
    values["storage"] = _plan_pool_storage(pool)
    return values


def _plan_pool_storage(pool: LocalPool) -> dict[str, Any] | None:
    if pool.storage is None:
        return None

    location = [f"{key}={value}" for key, value in pool.storage.location.items()]
    options = [f"content={','.join(pool.storage.content)}"]
    if pool.kind == "directory":
        options.append("is_mountpoint=1")
    return {"type": pool.storage.type, "location": location, "options": options}


def _list_extra_vdevs(zfs: Zfs) -> list[dict[str, Any]]:
    """Returns the pool's special and log devices as one vdev each, and each cache and spare disk as its own."""
    vdevs = []
    for key in VDEV_CLASSES:
        disks = list(getattr(zfs, key))
        if disks and key in MIRRORED_CLASSES:
            vdevs.append({"role": key, "disks": disks})
        else:
            vdevs += [{"role": key, "disks": [disk]} for disk in disks]
    return vdevs
