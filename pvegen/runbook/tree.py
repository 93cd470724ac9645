"""Arranges a node's interfaces as a tree, and lists the networks that the nodes share.

The `lowers` of an interface are its ports, bond members or VLAN parent. `alone` means a standalone node, which has no
corosync links.

An interface is marked as `main` if it is the main bridge (`node.base`), and as `own` if it has the node's main address.
Its `ways` are its static routes.
"""

from typing import Any, NamedTuple

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.messages import catalogue


class Row(NamedTuple):
    """One line in the tree view of a node's network interfaces.

    - `depth`: its indentation level.
    - `details`: a short description of the interface.
    - `addresses`: tuples of (address or a label, the corosync links that use it, its network or None).
    - `is_repeated`: whether the interface and its children are already listed further up.
    """

    depth: int
    name: str
    kind: str
    details: str
    addresses: list[tuple[str, str, Any]]
    is_repeated: bool = False


class Network(NamedTuple):
    """An IP network in which nodes have addresses.

    - `links`: the numbers of the corosync links that use it.
    - `endpoints`: tuples of (node, interface, address).
    """

    network: Any
    links: list[int]
    endpoints: list[tuple[str, str, str]]


def build_interface_tree(node: NodeView, *, alone: bool) -> list[Row]:
    """Return the node's interfaces, the main one first. Each is followed by its ports, bond members or VLAN parent."""
    lower_names = {*interface.lowers for interface in node.interfaces}
    tops = [interface for interface in node.interfaces if interface.name not in lower_names]
    # VLANs on the main bridge are listed together with it.
    tops.sort(key=lambda top: not (top.own or top.main or node.base.name in top.lowers))

    rows: list[Row] = []
    seen: set[str] = set()
    todo = [(top, 0) for top in reversed(tops)]
    while todo:
        interface, depth = todo.pop()
        is_repeated = interface.name in seen
        seen.add(interface.name)
        addresses = [] if is_repeated else _list_interface_addresses(node, interface, alone=alone)
        rows.append(
            Row(
                depth,
                interface.name,
                interface.kind,
                _describe_interface(interface, is_repeated),
                addresses,
                is_repeated,
            )
        )
        if not is_repeated:
            lowers = [lower for name in interface.lowers if (lower := node.interface(name))]
            todo += [(lower, depth + 1) for lower in reversed(lowers)]
    return rows


def format_interface_tree(rows: list[Row]) -> list[str]:
    """Format the tree of a node's network interfaces as indented lines of text."""
    lines = []
    for row in rows:
        line = f"{'  ' * row.depth}{row.name}: {row.details}"
        for address, links, _ in row.addresses:
            line += f", {address}, {links}" if links else f", {address}"
        lines.append(line)
    return lines


def load_diagram_labels() -> dict[str, str]:
    """Return the labels of the diagram. They are English, like the scripts, whatever the workstation's locale is."""
    return catalogue.load_catalogue("en").get_message_section("runbook")


def _describe_interface(interface: Interface, is_repeated: bool) -> str:
    labels = load_diagram_labels()
    details = [labels[interface.kind].format(id=interface.vlan_id, mode=interface.bond_mode)]
    if is_repeated:
        return f"{details[0]}, {labels['again']}"
    if interface.bond_hash:
        details.append(interface.bond_hash)
    if interface.kind == "bridge" and not interface.lowers:
        details.append(labels["no_port"])
    if interface.vlan_aware:
        details.append(labels["aware"].format(vlans=interface.vlans))
    if interface.mtu:
        details.append(labels["mtu"].format(mtu=interface.mtu))
    details += [labels[key] for key in ("masquerade", "routed") if getattr(interface, key)]
    details += [
        labels["gateway"].format(gateway=gateway) for gateway in (interface.gateway, interface.gateway6) if gateway
    ]
    details += [labels["way"].format(to=route.to, via=route.via or interface.name) for route in interface.ways]
    return ", ".join(details)


def _list_interface_addresses(node: NodeView, interface: Interface, *, alone: bool) -> list[tuple[str, str, Any]]:
    """Return the addresses of an interface, each with its corosync links and its network."""
    labels = load_diagram_labels()
    addresses: list[tuple[str, str, Any]] = []
    if interface.keep:  # address = "keep"
        shown = labels["keep_known"].format(address=node.host_address) if node.host_address else labels["keep"]
        addresses.append((shown, _describe_corosync_links(node, node.host_address, interface, alone=alone), None))
    for address in interface.all_addresses:
        addresses.append(
            (str(address), _describe_corosync_links(node, address.ip, interface, alone=alone), address.network)
        )
    return addresses


def list_link_endpoints(node: NodeView, *, alone: bool) -> list[tuple[int, Any, int | None]]:
    """Return the number, address and priority of each of the node's corosync links.

    If no link is described, the node's own address is link 0.
    """
    if alone:
        return []
    if not node.links:
        return [(0, node.host_address, None)]
    return [(link.number, link.address, link.priority) for link in node.links]


def _describe_corosync_links(node: NodeView, address: Any, interface: Interface, *, alone: bool) -> str:
    """Return a label for the corosync links that use this address."""
    if address is None and not interface.own:  # only the node's own address can be an unknown link address
        return ""

    labels = load_diagram_labels()
    texts = []
    for number, link_address, priority in list_link_endpoints(node, alone=alone):
        if link_address == address:
            text = labels["link"].format(number=number)
            if priority is not None:
                text += labels["priority"].format(priority=priority)
            texts.append(text)
    return ", ".join(texts)


def list_node_networks(view: View) -> list[Network]:
    """Return the networks in which the nodes have addresses, in order of first appearance."""
    networks: dict[Any, Network] = {}
    for node in view.nodes:
        link_ips = {link.address for link in node.links}
        for interface in sorted(node.interfaces, key=lambda interface: not interface.main):
            on_links = [address for address in interface.addresses if address.ip in link_ips]
            for address in dict.fromkeys([*interface.first_addresses, *on_links]):
                network = networks.setdefault(address.network, Network(address.network, links=[], endpoints=[]))
                network.endpoints.append((node.name, interface.name, str(address.ip)))

        for number, link_ip, _ in list_link_endpoints(node, alone=not view.is_cluster):
            for network in networks.values():
                is_inside = (
                    link_ip is not None and link_ip.version == network.network.version and link_ip in network.network
                )
                if is_inside and number not in network.links:
                    network.links.append(number)
    return list(networks.values())
