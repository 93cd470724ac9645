"""Checks the QDevice's address and its effect on quorum."""

from pvegen.describe.checks.addresses import explain_unusable_address, iter_all_addresses
from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path

_SINCE = "5.4"
"""The first Proxmox VE version whose pvecm supports a QDevice (pve-cluster 5.0-35)."""


def check_qdevice(context: CheckContext) -> None:
    """Check that the nodes' OS supports a QDevice, and that the QDevice host is not a cluster node.

    Also warn if the number of nodes is odd.
    """
    path: Path = ("qdevice", "address")
    address = context.description.qdevice.address
    if address is None or not context.is_valid(path):
        return
    if context.target_lacks_feature(_SINCE):
        context.report("target_lacks_qdevice", path, underline="key")
        return
    if reason := explain_unusable_address(address):
        context.report("address_not_assignable", path, value=address, reason=reason)
        return
    for node in context.view.nodes:
        addresses = [found.ip for _, _, found in iter_all_addresses(context, node)]
        if address in addresses or address == node.host_address:
            context.report("qdevice_on_cluster_node", path, value=address, node=node.name)
            return
    count = len(context.view.nodes)
    if count > 1 and count % 2 and context.is_valid(("node",)):
        context.report("qdevice_with_odd_node_count", path, underline="key", count=count, votes=count - 1)
