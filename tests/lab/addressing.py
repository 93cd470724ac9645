"""The network of a lab before any script runs: each node's NICs and addresses, the gateways, and the workstation."""

import itertools
from collections.abc import Iterator
from ipaddress import IPv4Interface, IPv6Interface, ip_interface
from typing import NamedTuple

from pvegen.describe.derivation.views import NodeView, View

Address = IPv4Interface | IPv6Interface


class Nic(NamedTuple):
    """A NIC of a freshly installed node. switch: the number of its switch; 0 is the main network."""

    switch: int
    addresses: list[str]


def derive_nics(node: NodeView) -> dict[str, Nic]:
    """Returns the node's NICs by name, those on the main network first. Each other NIC has a switch of its own."""
    base = node.base
    described = [one.name for one in node.interfaces if one.kind == "nic"]
    if node.manages_main_bridge:
        names = [name for name in described if name == base.name or name in base.lowers]
    else:
        names = [next(name for number in itertools.count() if node.interface(name := f"eth{number}") is None)]
    nics = {name: Nic(0, [str(address) for address in base.first_addresses]) for name in names}
    others = [name for name in described if name not in nics]
    return nics | {name: Nic(number, []) for number, name in enumerate(others, 1)}


def derive_gateway(view: View, node: NodeView) -> str | None:
    """Returns the gateway that the node is installed with.

    A description without `nic` cannot name one, but the installer always sets one. A free address is used then.
    """
    gateway = node.base.gateway
    if not node.manages_main_bridge and (free := _find_free_address(view, node.base.first_addresses[0])):
        gateway = free.ip
    return str(gateway) if gateway else None


def list_gateways(view: View) -> list[str]:
    """Returns the gateways of all nodes, with prefix lengths. The main switch answers on them."""
    found = [str(gateway) for gateway in _list_described_gateways(view)]
    for node in view.nodes:
        if not node.manages_main_bridge and (free := _find_free_address(view, node.base.first_addresses[0])):
            found.append(str(free))
    return list(dict.fromkeys(found))


def list_workstation_addresses(view: View) -> list[str]:
    """Returns an address in each network of the nodes' main addresses: the gateway's, or else a free one."""
    gateways = {gateway.network: gateway for gateway in map(ip_interface, list_gateways(view))}
    found = (
        gateways.get(address.network) or _find_free_address(view, address)
        for node in view.nodes
        for address in node.main.first_addresses
    )
    return list(dict.fromkeys(str(address) for address in found if address))


def _list_described_gateways(view: View) -> Iterator[Address]:
    for node in view.nodes:
        for one in node.interfaces:
            for gateway, address in ((one.gateway, one.address), (one.gateway6, one.address6)):
                if gateway and address:
                    yield ip_interface(f"{gateway}/{address.network.prefixlen}")


def _find_free_address(view: View, neighbor: Address) -> Address | None:
    """Returns the first address of NEIGHBOR's network if no node has it, or else the last free one, or None."""
    network = neighbor.network
    used = {address.ip for node in view.nodes for one in node.interfaces for address in one.all_addresses}
    last = network.num_addresses - 2
    for offset in itertools.chain([1] if last > 0 else [], range(last, 1, -1)):
        if network[offset] not in used:
            return ip_interface(f"{network[offset]}/{network.prefixlen}")
    return None
