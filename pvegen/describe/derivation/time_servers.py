"""Finds the nodes that `[time] servers` names, and the addresses from which the cluster asks them for the time.

With `servers = ["pve1", "ntp.example.org"]`, pve1 is a serving node: pvegen configures it to answer the other nodes.
The other server is external.
"""

import ipaddress

from pvegen.describe.derivation.views import NodeView, View
from pvegen.support.ip_types import IPAddress, IPInterface


def list_serving_nodes(view: View) -> list[NodeView]:
    """Return the nodes that are among the time servers, by a name or by an address."""
    named = [find_server_node(view, server) for server in view.description.time.servers]
    return [node for node in view.nodes if node in named]


def list_configured_servers(view: View) -> list[str]:
    """Return the servers for the time service, with each serving node as its address.

    The service starts before /etc/hosts has the nodes. With a silent DNS server, chrony would need minutes to retry.
    """
    configured = []
    for server in view.description.time.servers:
        node = find_server_node(view, server)
        if node:
            configured.append(str(_resolve(view, server) or node.host or server))
        else:
            configured.append(server)
    return list(dict.fromkeys(configured))


def has_external_server(view: View) -> bool:
    """Return whether one of the time servers is not a node."""
    return any(find_server_node(view, server) is None for server in view.description.time.servers)


def find_server_node(view: View, server: str) -> NodeView | None:
    """Return the node that an entry of `servers` names, or None."""
    address = _resolve(view, server)
    for node in view.nodes:
        if server.lower() in (node.name.lower(), node.fqdn.lower()) or address in _list_addresses(node):
            return node
    return None


def list_client_addresses(view: View) -> list[IPAddress]:
    """Return the described addresses that a node's query to a serving node can come from.

    They are sorted, so that another order of the nodes does not restart the time service.
    """
    clients: list[IPAddress] = []
    for server in view.description.time.servers:
        if serving_node := find_server_node(view, server):
            destination = _resolve(view, server) or serving_node.host_address
            for node in view.nodes:
                clients += _list_source_addresses(node, destination)
    return sorted(set(clients), key=lambda address: (address.version, address))


def _list_source_addresses(node: NodeView, destination: IPAddress | None) -> list[IPAddress]:
    """Return the node's addresses in the network of the destination. Without one, a route may select any address."""
    assigned = _list_interface_addresses(node)
    in_network = [address.ip for address in assigned if destination and destination in address.network]
    return in_network or _list_addresses(node)


def _resolve(view: View, server: str) -> IPAddress | None:
    """Return the address of a server that is given as one, or that `extra_hosts` lists."""
    for line in view.description.network.extra_hosts:
        address, *names = line.lower().split()
        if server.lower() in names:
            return ipaddress.ip_address(address)
    try:
        return ipaddress.ip_address(server)
    except ValueError:
        return None


def _list_addresses(node: NodeView) -> list[IPAddress]:
    addresses = [address.ip for address in _list_interface_addresses(node)]
    return [node.host_address, *addresses] if node.host_address else addresses


def _list_interface_addresses(node: NodeView) -> list[IPInterface]:
    return [*interface.all_addresses for interface in node.interfaces]
