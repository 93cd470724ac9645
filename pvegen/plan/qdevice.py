"""Template values for the `qdevice` step."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order


def plan_qdevice_step(view: View) -> dict[str, Any]:
    """Return the template values for the script step that sets up the QDevice, or nothing if there is no QDevice.

    `maker` is the node that runs the setup: the last to join, because all nodes must be cluster members by then.
    """
    address = view.description.qdevice.address
    if address is None or not view.is_cluster:
        return {}
    # pvecm requires --force for an odd number of nodes (PVE::CLI::pvecm, setup_qdevice).
    options = ["--force"] if len(view.nodes) % 2 else []
    return {"maker": sort_nodes_in_run_order(view.nodes)[-1].name, "address": address, "options": options}
