"""Template values for the `qdevice` step."""

from typing import Any

from pvegen.describe.derivation.views import NodeView, View, sort_nodes_in_run_order
from pvegen.script import Step
from pvegen.targets import Target


def plan_qdevice_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the step `qdevice`, if the cluster has a QDevice."""
    values = plan_qdevice_step(view)
    return [Step(name="qdevice", snippet="qdevice", values=values)] if values else []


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
