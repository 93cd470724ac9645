"""Decides which cluster members can get a new address in place, without leaving the cluster."""

from __future__ import annotations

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
    ceph_networks = [one for one in (view.description.ceph.network, view.description.ceph.cluster_network) if one]
    return {
        node.name: node.host
        for node in view.nodes
        if view.is_cluster
        and node.host_address
        and node.links
        and all(link.address != node.host_address for link in node.links)
        and all(node.host_address not in network for network in ceph_networks)
    }


def plan_address_changes(
    unused: Mapping[str, str], links: Mapping[str, Mapping[int, str]], new: View
) -> dict[str, AddressChange]:
    """Return the address changes that are possible in place, by node.

    - `unused`: the members' old addresses that neither corosync nor Ceph uses.
    - `links`: for each member that keeps its machine, the present addresses of its corosync links by number.
    """
    return {
        node.name: AddressChange(node.name, unused[node.name], node.host, _is_address_managed(node))
        for node in new.nodes
        if node.name in unused.keys() & links.keys()
        and node.host not in ("", unused[node.name])
        and _keeps_link_addresses(node, links[node.name])
    }


def _is_address_managed(node: NodeView) -> bool:
    return any(one.ip == node.host_address for interface in node.managed_interfaces for one in interface.all_addresses)


def _keeps_link_addresses(node: NodeView, present: Mapping[int, str]) -> bool:
    """Return whether corosync keeps its addresses. The network step changes all addresses of a node at once."""
    described = {str(one.ip) for interface in node.interfaces for one in interface.all_addresses}
    hosts = [present.get(link.number, "") for link in node.links]
    return all(host in described for host in hosts if re.fullmatch(r"[0-9.]+|.*:.*", host))
