"""The description's table of Ceph on the nodes themselves."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_key
from pvegen.describe.model.kinds import ListOf

_FILE = "`/etc/pve/ceph.conf`: "


class Ceph(Table):
    """Ceph on the nodes themselves: it is set up and grows as described, and nothing of it is ever removed."""

    network: Any = declare_key(
        kinds.NETWORK,
        "Network in which Ceph's services are reached. Each node with one of them has an address there.",
        _FILE + "`public_network`",
        '"10.10.10.0/24"',
        default=None,
    )
    cluster_network: Any = declare_key(
        kinds.NETWORK,
        "Network over which disks copy their data to one another.",
        _FILE + "`cluster_network`",
        '"10.10.20.0/24"',
        default=None,
        unmanaged=True,
        derived="`network` where Ceph is new",
    )
    monitors: tuple[str, ...] = declare_key(
        ListOf(kinds.NODE_NAME),
        "Nodes with a monitor: more than half of them have to be up, so take three.",
        "`pveceph mon create` on each of them",
        '["pve1", "pve2", "pve3"]',
        default=(),
    )
    managers: tuple[str, ...] = declare_key(
        ListOf(kinds.NODE_NAME),
        "Nodes with a manager: one works, the others stand by.",
        "`pveceph mgr create` on each of them",
        '["pve1", "pve2"]',
        default=(),
        derived="the nodes with a monitor",
    )
    pools: tuple[str, ...] = declare_key(
        ListOf(own.CEPH_POOL),
        "Pools for guests' disks, which storages of type `rbd` name.",
        "`pveceph pool create`",
        '["guests"]',
        default=(),
    )
