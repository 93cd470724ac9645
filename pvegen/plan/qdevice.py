"""Template values for the `qdevice` step."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order


def plan_qdevice(view: View) -> dict[str, Any]:
    """Return the template values of the `qdevice` step, or nothing if no QDevice is described.

    "maker" is the last node to join, because a QDevice can be set up only when all nodes are members.
    """
    address = view.description.qdevice.address
    if address is None or not view.is_cluster:
        return {}
    # pvecm requires --force for an odd number of nodes (PVE::CLI::pvecm, setup_qdevice).
    options = ["--force"] if len(view.nodes) % 2 else []
    return {"maker": sort_nodes_in_run_order(view.nodes)[-1].name, "address": address, "options": options}
