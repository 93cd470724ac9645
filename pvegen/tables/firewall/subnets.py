"""Keeps a node's public subnet out, which Proxmox VE admits to SSH and the web interface without any rule.

It trusts the first route that contains the address of the node's name, unless the alias `local_network` exists
(local_network and compile in PVE::Firewall). The script tests the nodes for which the description lacks that subnet.
"""

import ipaddress
from collections.abc import Iterable
from typing import Any

from pvegen.describe.checks.context import CheckContext, UnsafeChoice
from pvegen.describe.derivation.views import NodeView, View
from pvegen.messages.diagnostic import VerbatimText
from pvegen.pve.firewall import LOCAL_NETWORK
from pvegen.support.ip_types import IPNetwork
from pvegen.tables.firewall.model import Firewall

# Python's is_private also counts the documentation ranges, among others.
_PRIVATE_NETWORKS = tuple(
    ipaddress.ip_network(network)
    for network in (
        "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "127.0.0.0/8",
        "fc00::/7", "fe80::/10",
    )
)  # fmt: skip
# Proxmox VE ignores wider routes.
_SHORTEST_PREFIX = 8


def is_public_subnet(network: IPNetwork) -> bool:
    """Return whether strangers can have addresses in a network. A single address is no subnet."""
    return network.num_addresses > 1 and not _is_within(network, _PRIVATE_NETWORKS)


def _is_within(network: Any, others: Iterable[IPNetwork]) -> bool:
    return any(other.version == network.version and network.subnet_of(other) for other in others)


def _merge_networks(networks: Iterable[Any]) -> list[IPNetwork]:
    """Return the same addresses as the fewest networks, so that two halves count as the whole."""
    networks = list(networks)
    merged: list[IPNetwork] = []
    for version in (4, 6):
        merged += ipaddress.collapse_addresses(network for network in networks if network.version == version)
    return merged


def _trusts_node_subnets(firewall: Firewall) -> bool:
    has_alias = any(alias.name.lower() == LOCAL_NETWORK for alias in firewall.alias)
    return bool(firewall.management) and firewall.enable is not False and not has_alias


def _list_described_subnets(node: NodeView) -> list[IPNetwork]:
    """Return the described networks and routes that contain the address of the node's name."""
    networks: list[IPNetwork] = []
    for interface in node.interfaces:
        networks += [address.network for address in interface.all_addresses]
        networks += [route.to for route in interface.ways]
    if node.host_address is None:
        return []
    return [network for network in networks if node.host_address in network and network.prefixlen >= _SHORTEST_PREFIX]


def check_public_subnets(context: CheckContext) -> None:
    """Report the public subnets of the nodes that the description neither trusts nor keeps out."""
    firewall, path = context.description.firewall, ("firewall", "management")
    alias_names = [("firewall", "alias", number, "name") for number in range(len(firewall.alias))]
    if not _trusts_node_subnets(firewall) or not context.is_valid(path, ("firewall", "alias"), *alias_names):
        return

    trusted = _merge_networks(firewall.management)
    nodes_by_subnet: dict[IPNetwork, NodeView] = {}
    for node in context.view.nodes:
        if not context.is_valid((*node.path, "address"), (*node.path, "hosts_address")):
            continue
        for subnet in _list_described_subnets(node):
            if is_public_subnet(subnet) and not _is_within(subnet, trusted):
                nodes_by_subnet.setdefault(subnet, node)
    if not nodes_by_subnet:
        return

    # A single address is written without its prefix length.
    management = [str(network).removesuffix(f"/{network.max_prefixlen}") for network in firewall.management]
    management += map(str, nodes_by_subnet)
    context.report(
        "public_subnet_trusted",
        path,
        underline="key",
        subnets=list(nodes_by_subnet),
        address=next(iter(nodes_by_subnet.values())).host,
        management=VerbatimText(", ".join(f'"{network}"' for network in management)),
        unsafe_choice=UnsafeChoice(path, management),
    )


def plan_subnet_test(view: View) -> dict[str, list[str]] | None:
    """Return the values of the script's own test, or None if Proxmox VE trusts no node's subnet.

    - `trusted`: the networks that are private, or within the management networks.
    - `unknown`: the nodes whose IPv4 subnet only they know. The others' scripts may be about to change it.
    """
    firewall = view.description.firewall
    if not _trusts_node_subnets(firewall):
        return None
    public = [network for network in _merge_networks(firewall.management) if is_public_subnet(network)]
    unknown = [node.name for node in view.nodes if not node.manages_main_bridge or not _list_described_subnets(node)]
    return {"trusted": [str(network) for network in (*_PRIVATE_NETWORKS, *public)], "unknown": unknown}
