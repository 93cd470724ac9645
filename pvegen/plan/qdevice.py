"""The quorum device, as the step `qdevice` takes it."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order


def plan_qdevice(view: View) -> dict[str, Any]:
    """Its values; nothing where no device is described.

    maker: the last node to join, for a device is set up when all are there.
    """
    address = view.description.qdevice.address
    if address is None or not view.is_cluster:
        return {}
    # PVE::CLI::pvecm, setup_qdevice: an odd number of nodes needs it.
    options = ["--force"] if len(view.nodes) % 2 else []
    return {"maker": sort_nodes_in_run_order(view.nodes)[-1].name, "address": address, "options": options}
