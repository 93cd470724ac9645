"""The [ceph] table."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf

_FILE = "`/etc/pve/ceph.conf`: "


class Ceph(Table):
    """Ceph on the cluster's own nodes. The scripts set it up and extend it, but never remove anything."""

    network: Any = declare_toml_key(
        kinds.NETWORK,
        "The Ceph public network. Every node that runs a Ceph service needs an address in it.",
        _FILE + "`public_network`",
        '"10.10.10.0/24"',
        default=None,
    )
    cluster_network: Any = declare_toml_key(
        kinds.NETWORK,
        "The network for replication between OSDs.",
        _FILE + "`cluster_network`",
        '"10.10.20.0/24"',
        default=None,
        unmanaged=True,
        derived="a new Ceph cluster uses `network`",
    )
    monitors: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a monitor. More than half of them must be up, so use at least three.",
        "`pveceph mon create` on each of them",
        '["pve1", "pve2", "pve3"]',
        default=(),
    )
    managers: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.NODE_NAME),
        "The nodes that run a manager. One is active, and the others are on standby.",
        "`pveceph mgr create` on each of them",
        '["pve1", "pve2"]',
        default=(),
        derived="the nodes with a monitor",
    )
    pools: tuple[str, ...] = declare_toml_key(
        ListOf(own.CEPH_POOL),
        "The pools for guest disks. Storages of type `rbd` refer to them.",
        "`pveceph pool create`",
        '["guests"]',
        default=(),
    )
