"""Ceph on the nodes, as the step `ceph` takes it: the first node sets it up, each makes its own services."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import NodeView, View, find_addresses_in_network
from pvegen.pve.versions import get_version_range
from pvegen.targets import Target


def plan_ceph(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """The values of the step; none where the node has no part in it."""
    stated, disks = view.description.ceph, node.node.ceph_disks
    has = {"mon": stated.monitors, "mgr": stated.managers or stated.monitors}
    daemons = [daemon for daemon, nodes in has.items() if node.name in nodes]
    if stated.network is None or not (node.creates or daemons or disks):
        return {}
    used = [stated.network] if daemons or disks else []
    if disks and stated.cluster_network is not None:
        used.append(stated.cluster_network)
    first = "quincy" if get_version_range(target)[0] >= (8, 0) else "nautilus"
    return {
        "maker": view.nodes[0].name,
        "network": str(stated.network),
        "cluster_network": str(stated.cluster_network or ""),
        # An address that is described is there by then.
        "address_in": [str(network) for network in used if not find_addresses_in_network(node, network)],
        "daemons": daemons,
        "disks": list(disks),
        "pools": list(stated.pools) if node.creates else [],
        "by_apt": target.release["package_manager"] == "dpkg",
        # From Proxmox VE 8 on the default is a source for subscribers (PVE/CLI/pveceph.pm, install).
        "install": "pveceph install"
        + (" --repository no-subscription" if get_version_range(target)[0] >= (8, 0) else ""),
        # Before Quincy it is a part of ceph-osd.
        "packages": "ceph ceph-volume" if (view.description.packages.ceph_release or first) >= "quincy" else "ceph",
    }
