"""Template values for all_nodes.sh, which runs the scripts of all members from one console."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order

ALL_NODES = "all_nodes.sh"


def plan_all_nodes_script(view: View) -> dict[str, dict[str, Any]]:
    """Return {file name: template values} for all_nodes.sh."""
    values = {
        "cluster": view.description.cluster.name,
        "is_cluster": view.is_cluster,
        "nodes": [node.name for node in sort_nodes_in_run_order(view.nodes)],
        "addresses": [f"{node.name}={node.host}" for node in view.nodes],
    }
    return {ALL_NODES: values}
