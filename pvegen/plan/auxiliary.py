"""Scripts that are no node's, and stand by themselves beside those: their names, and the values of each."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import NodeView, View

# No node can have such a name.
QDEVICE_HOST, DEAD_CLUSTER = "qdevice_host.sh", "dead_cluster.sh"


def plan_auxiliary_scripts(view: View) -> dict[str, dict[str, Any]]:
    """Those of a cluster: one for the day on which it is dead, and one for the host of its quorum device."""
    if not view.is_cluster:
        return {}
    cluster, device = view.description.cluster.name, view.description.qdevice.address
    found = {DEAD_CLUSTER: {"cluster": cluster, "nodes": _format_node_addresses(view, _join_all_addresses)}}
    if device is not None:
        found[QDEVICE_HOST] = {
            "cluster": cluster,
            "address": device,
            "nodes": _format_node_addresses(view, _get_host_address),
        }
    return found


def _format_node_addresses(view: View, address: Any) -> str:
    return " ".join(f"{node.name}={address(node)}" for node in view.nodes)


def _get_host_address(node: NodeView) -> str:
    """What the others know a node by."""
    return str(node.host_address or node.name)


def _join_all_addresses(node: NodeView) -> str:
    """All by which a node may answer: where one network is down, another may not be."""
    return ",".join(dict.fromkeys([_get_host_address(node), *(str(link.address) for link in node.links)]))
