"""Derives the complete settings of each node from a description.

This also runs on invalid descriptions, because the checks inspect the derived values that the scripts would use. Each
object keeps the path of its table, so that messages can point to it.
"""

import ipaddress
from dataclasses import dataclass, field
from functools import cached_property
from itertools import count

from pvegen.describe.derivation.interface_view import EXISTING, Interface
from pvegen.describe.derivation.network import derive_interfaces
from pvegen.describe.model.description import Description
from pvegen.describe.model.node import Node
from pvegen.document.source import Path
from pvegen.support.ip_types import IPAddress, IPNetwork
from pvegen.tables import list_used_tables
from pvegen.tables.keys import TableKeys

# Corosync supports links 0 to 7. Higher numbers are reported by the target checks.
MOST_LINKS = 8


@dataclass(eq=False, repr=False)
class Link:
    """A node's end of a corosync link: the link number, the node's address and an optional priority."""

    number: int
    address: IPAddress
    priority: int | None


@dataclass(eq=False, repr=False)
class NodeView:
    """One node with all its settings, including those derived from the rest of the description.

    - `node`, `path`: its [[node]] table as written, and the key path of that table.
    - `interfaces`: its network interfaces, with ports and parents before the interfaces on top of them.
    - `creates`: whether this node creates the cluster.
    - `member`: the name of the node through which it joins the cluster, or None.
    - `joined_by`: the names of the nodes that join through this node.
    - `host_address`: the IP address that its name resolves to, or None if only DNS has that address.
    - `links`: its corosync links; empty if the main address is the only link.
    """

    index: int
    name: str
    fqdn: str
    node: Node
    path: Path
    interfaces: list[Interface]
    creates: bool
    member: str | None
    host_address: ipaddress.IPv4Address | None
    links: list[Link] = field(default_factory=list)
    joined_by: list[str] = field(default_factory=list)

    @property
    def base(self) -> Interface:
        """The node's main bridge, or the interface used instead if `address_on` is "nic" or `nic` is omitted."""
        return next(interface for interface in self.interfaces if interface.main)

    @property
    def main(self) -> Interface:
        """The interface that carries the node's main address; by default the main bridge.

        This is the interface with the flag `own`. The flag `main` marks `base`, which differs if the address is on a
        VLAN on top of it.
        """
        return next(interface for interface in self.interfaces if interface.own)

    @property
    def manages_main_bridge(self) -> bool:
        """Whether the node's script configures its main IP address. If `nic` is omitted, the address must exist."""
        return self.main.kind != EXISTING

    @property
    def managed_interfaces(self) -> list[Interface]:
        """The interfaces that the script sets up. If there are none, the script contains no network code."""
        return [interface for interface in self.interfaces if interface.kind != EXISTING]

    @cached_property
    def host(self) -> str:
        """The IP address that the node's name resolves to, as a string, or "" if only DNS has that address.

        The value is cached because every node's script contains it.
        """
        return "" if self.host_address is None else str(self.host_address)

    @cached_property
    def sibling_addresses(self) -> list[str]:
        """The node's other described addresses in the network of `host_address`."""
        addresses = [*interface.all_addresses for interface in self.interfaces]
        host_networks = [address.network for address in addresses if address.ip == self.host_address]
        others = [address.ip for address in addresses if address.ip != self.host_address]
        return [str(other) for other in others if any(other in network for network in host_networks)]

    @cached_property
    def ipv6_addresses(self) -> list[IPAddress]:
        """The node's described IPv6 addresses.

        If its name resolves to one of them first, Proxmox VE uses that instead of `host_address` (lookup_node_ip in
        pmxcfs.c).
        """
        addresses = [address.ip for interface in self.interfaces for address in interface.all_addresses]
        return [address for address in addresses if address.version == 6]

    def interface(self, name: str) -> Interface | None:
        """Return the interface with this name, or None."""
        return self._by_name.get(name)

    @cached_property
    def _by_name(self) -> dict[str, Interface]:
        return {interface.name: interface for interface in reversed(self.interfaces)}


@dataclass(eq=False, repr=False)
class View:
    """A description with all derived settings, from which the scripts and `pvegen show` are generated."""

    description: Description
    nodes: list[NodeView]

    @property
    def is_cluster(self) -> bool:
        """Whether the nodes form a cluster. A single node is a standalone installation."""
        return len(self.nodes) > 1

    @cached_property
    def tables(self) -> list[type[TableKeys]]:
        """The tables that the description uses, in the order of their steps."""
        # The steps of these tables undo deletions, even if the description no longer has them.
        return list_used_tables(self.description, ["datacenter", "exclusive"])

    def list_member_addresses(self) -> list[IPAddress]:
        """Return the addresses under which Proxmox VE can know the nodes, and connects to them."""
        addresses: list[IPAddress] = [node.host_address for node in self.nodes if node.host_address is not None]
        if self.is_cluster:
            addresses += [*node.ipv6_addresses for node in self.nodes]
        return addresses

    def node(self, name: str) -> NodeView | None:
        """Return the node with this name, or None."""
        return next((n for n in self.nodes if n.name == name), None)


def derive_cluster_settings(description: Description) -> View:
    """Derive the complete settings of every node in a description."""
    first = description.node[0].name if description.node else ""
    numbers = assign_link_numbers(description)
    nodes = []
    for index, node in enumerate(description.node):
        creates = index == 0
        host = node.hosts_address
        if host is None and node.address != "keep":
            host = node.address.ip
        view = NodeView(
            index=index,
            name=node.name,
            fqdn=f"{node.name}.{description.cluster.domain}",
            node=node,
            path=("node", index),
            interfaces=derive_interfaces(description, index, node),
            creates=creates,
            member=None if creates else (node.joins or first),
            host_address=host,
        )
        view.links = _derive_node_corosync_links(description, numbers, view)
        nodes.append(view)

    joined: dict[str | None, list[str]] = {}
    for view in nodes:
        joined.setdefault(view.member, []).append(view.name)
    for view in nodes:
        view.joined_by = joined.get(view.name, [])
    return View(description, nodes)


def sort_nodes_in_run_order(nodes: list[NodeView]) -> list[NodeView]:
    """Sort the nodes so that each comes after the node through which it joins the cluster.

    Nodes that cannot join come last.
    """
    joiners: dict[str | None, list[NodeView]] = {}
    for node in nodes:
        joiners.setdefault(None if node.creates else node.member, []).append(node)

    # The list grows during the loop, which makes this a breadth-first search from the creating node.
    order = joiners.pop(None, [])
    for node in order:
        order += joiners.pop(node.name, [])
    return [*order, *(node for waiting in joiners.values() for node in waiting)]


def assign_link_numbers(description: Description) -> list[int]:
    """Return the number of each `[[link]]`: its explicit number, or else the next free one from 1."""
    taken = {link.number for link in description.link}
    free = (number for number in count(1) if number not in taken)
    return [next(free) if link.number is None else link.number for link in description.link]


def find_addresses_in_network(view: NodeView, network: IPNetwork) -> list[IPAddress]:
    """Return the node's primary addresses in a network, or else its additional ones, without prefix lengths."""
    primary = [address.ip for interface in view.interfaces for address in interface.first_addresses]
    additional = [address.ip for interface in view.interfaces for address in interface.addresses]
    return [ip for ip in primary if ip in network] or [ip for ip in additional if ip in network]


def _derive_node_corosync_links(description: Description, numbers: list[int], view: NodeView) -> list[Link]:
    """Return the node's end of each corosync link, or an empty list if there are no [[link]] tables."""
    if not description.link:
        return []
    links = []
    if 0 not in numbers and view.host_address is not None:
        links.append(Link(0, view.host_address, None))
    for number, link in zip(numbers[:MOST_LINKS], description.link, strict=False):
        for address in find_addresses_in_network(view, link.network)[:1]:
            links.append(Link(number, address, link.priority))
    return sorted(links, key=lambda link: link.number)


def list_forwarding_sysctls(node: NodeView, interface: Interface) -> list[str]:
    """Return the paths below /proc/sys that must be 1 so that the node routes for the guests on this bridge.

    Guests with addresses in the node's own subnet also need proxy ARP (Proxmox VE manual, "Routed Configuration").
    """
    if not (interface.masquerade or interface.routed):
        return []
    paths = ["net/ipv4/ip_forward"] if interface.address else []
    if interface.routed and interface.address:
        paths.append(f"net/ipv4/conf/{node.main.name}/proxy_arp")
    if interface.address6:
        paths.append("net/ipv6/conf/all/forwarding")
    return paths
