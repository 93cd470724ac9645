"""Decides which cluster members can get a new address in place, without leaving the cluster."""

import re
from collections.abc import Mapping
from typing import NamedTuple

from pvegen.describe.derivation.views import NodeView, View


class AddressChange(NamedTuple):
    """A member's old and new address. `is_managed` says whether its script configures the interface."""

    node: str
    old: str
    new: str
    is_managed: bool


def list_unused_addresses(view: View) -> dict[str, str]:
    """Return the members' addresses that neither corosync nor Ceph uses, according to the description."""
    if not view.is_cluster:
        return {}
    ceph = view.description.ceph
    ceph_networks = [network for network in (ceph.network, ceph.cluster_network) if network]

    unused = {}
    for node in view.nodes:
        address = node.host_address
        if not address:
            continue
        # Without described links, the node's address is link 0.
        is_used_by_corosync = not node.links or any(link.address == address for link in node.links)
        is_used_by_ceph = any(address in network for network in ceph_networks)
        if not is_used_by_corosync and not is_used_by_ceph:
            unused[node.name] = node.host
    return unused


def plan_address_changes(
    unused: Mapping[str, str], links: Mapping[str, Mapping[int, str]], new: View
) -> dict[str, AddressChange]:
    """Return the address changes that are possible in place, by node.

    - `unused`: the members' old addresses that neither corosync nor Ceph uses.
    - `links`: for each member that keeps its machine, the present addresses of its corosync links by number.
    """
    changes = {}
    for node in new.nodes:
        if node.name not in unused or node.name not in links:
            continue
        old_address, new_address = unused[node.name], node.host
        if new_address and new_address != old_address and _keeps_link_addresses(node, links[node.name]):
            changes[node.name] = AddressChange(node.name, old_address, new_address, _is_address_managed(node))
    return changes


def _is_address_managed(node: NodeView) -> bool:
    return any(
        address.ip == node.host_address for interface in node.managed_interfaces for address in interface.all_addresses
    )


def _keeps_link_addresses(node: NodeView, present: Mapping[int, str]) -> bool:
    """Return whether corosync keeps its addresses. The network step changes all addresses of a node at once."""
    described = {str(address.ip) for interface in node.interfaces for address in interface.all_addresses}
    hosts = [present.get(link.number, "") for link in node.links]
    ip_addresses = {host for host in hosts if re.fullmatch(r"[0-9.]+|.*:.*", host)}  # not host names
    return ip_addresses <= described
