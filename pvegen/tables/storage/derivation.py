"""Values that follow from a [[storage]]."""

import re
from collections.abc import Iterable

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.kinds_cluster import split_host_and_port
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.storage import PORTS
from pvegen.tables.ceph.model import name_erasure_pools
from pvegen.tables.storage.model import Storage


def get_storage_server(storage: Storage) -> tuple[str, int] | None:
    """Return the host and port of a storage's server, or None if it has no single server."""
    if storage.type not in PORTS:
        return None
    port_option = re.search(r"(?:^|,)port=(?P<port>\d+)", storage.options or "") if storage.type == "nfs" else None
    default_port = storage.port or int(port_option["port"] if port_option else PORTS[storage.type])
    return split_host_and_port(storage.portal, default_port) if storage.portal else (str(storage.server), default_port)


def list_dataset_mount_points(view: View, node: NodeView) -> set[str]:
    """Return the directories of a node's described datasets, other than the top dataset of a pool."""
    datasets = select_node_entries(view.description.dataset, node.name, "name")
    return {f"/{dataset.name}" for dataset in datasets if "/" in str(dataset.name)}


def find_mount_point(storage: Storage, mount_points: Iterable[str]) -> str:
    """Return the innermost of these directories that contains the path of a storage, or ""."""
    above = [path for path in mount_points if f"{storage.path}/".startswith(f"{path}/")]
    return max(above, key=len, default="")


def derive_initial_options(view: View, storage: Storage) -> list[str]:
    """Return the arguments that only "pvesm add" gets. They never change an existing storage.

    Without is_mountpoint, Proxmox VE would create the directory on the nodes that do not have the dataset yet. Without
    data-pool, it would store full copies in the metadata pool of an erasure-coded pool.
    """
    if storage.type == "dir" and storage.is_mountpoint is None and "is_mountpoint" not in storage.unset:
        nodes = [node for node in view.nodes if storage.is_enabled_on(node.name)]
        dataset = find_mount_point(storage, (path for node in nodes for path in list_dataset_mount_points(view, node)))
        return ["--is_mountpoint", dataset] if dataset else []

    if storage.type == "rbd" and not storage.monhost and storage.data_pool is None and "data_pool" not in storage.unset:
        for pool in view.description.ceph.pool:
            data_pool, metadata_pool = name_erasure_pools(pool.name)
            if pool.is_erasure_coded and storage.pool == metadata_pool:
                return ["--data-pool", data_pool]
    return []
