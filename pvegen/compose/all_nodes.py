"""Template values for all_nodes.sh, which runs the scripts of all nodes from one console."""

from collections.abc import Mapping
from typing import Any

from pvegen.compose.membership import joins_through_api
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.describe.model.description import Limits

ALL_NODES = "all_nodes.sh"


def plan_all_nodes_script(view: View) -> dict[str, dict[str, Any]]:
    """Return {file name: template values} for all_nodes.sh."""
    limits = {name: getattr(view.description.limits, name) for name in Limits.KEYS}
    values = {
        "cluster": view.description.cluster.name,
        "is_cluster": view.is_cluster,
        "nodes": [node.name for node in sort_nodes_in_run_order(view.nodes)],
        "addresses": [f"{node.name}={node.host}" for node in view.nodes],
        "joined_members": [f"{node.name}={node.member}" for node in view.nodes if node.member],
        "host_keys": _list_host_keys(view),
        "qdevice_address": str(view.description.qdevice.address or ""),
        "secret_versions": [f"{name}={number}" for name, number in (view.description.secret_versions or {}).items()],
        "by_api": joins_through_api(view),
        "admits_keys": view.description.ssh.trust == "password",
        "join_minutes": count_join_minutes(limits),
        "apply_minutes": count_apply_minutes(limits),
    }
    return {ALL_NODES: values}


def _list_host_keys(view: View) -> list[str]:
    """Return the described host keys as lines of known_hosts."""
    lines = []
    for node in view.nodes:
        for key in node.node.ssh_host_keys:
            key_type, data = key.split()[:2]
            lines.append(f"{node.name} {key_type} {data}")
    return lines


def count_join_minutes(limits: Mapping[str, int]) -> int:
    """Return the maximum minutes that joining the cluster may take. The node scripts use the same formula."""
    return (limits.get("join", 600) + limits.get("quorum", 120)) // 60 + 1


def count_apply_minutes(limits: Mapping[str, int]) -> int:
    """Return an upper bound for the duration of apply, including a network change and every timeout."""
    return 30 + sum(limits.values()) // 60
