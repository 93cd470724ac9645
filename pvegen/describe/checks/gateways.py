"""Checks that default gateways are reachable from each node's network and are not node addresses.

`node.main` is the interface with a node's main address; with `keep`, that address is not described. `node.node` is the
[[node]] table as written. A path names the key that sets a value, such as ("node", 0, "gateway"), or
("network", "gateway") if the node inherits it. `context.is_valid` is false for a key that already has an error.
"""

from pvegen.describe.checks import static_routes
from pvegen.describe.checks.addresses import explain_unusable_address, iter_primary_addresses, report_unusable_address
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference
from pvegen.support.ip_types import IPAddress, IPNetwork


def check_gateways(context: CheckContext) -> None:
    """Check the default gateways and the static routes of all nodes."""
    owners = _index_node_addresses(context)
    for key, address_key in (("gateway", "address"), ("gateway6", "address6")):
        inside, outside = [], []
        for node in context.view.nodes:
            is_outside = _check_node_gateway(context, node, key, address_key, owners)
            if is_outside:
                outside.append(node)
            elif is_outside is not None:
                inside.append(node)
        _report_gateway_outside_network(context, outside, key, address_key, affects_all_nodes=not inside)

    static_routes.check_static_routes(context)


def _index_node_addresses(context: CheckContext) -> dict[IPAddress, Path]:
    """Map every IP address of every node, including `hosts_address`, to the description key path that sets it."""
    owners: dict[IPAddress, Path] = {}
    for node in context.view.nodes:
        for path, address in iter_primary_addresses(context, node):
            owners.setdefault(address.ip, path)
        path = (*node.path, "hosts_address")
        if node.node.hosts_address is not None and context.is_valid(path):
            owners.setdefault(node.node.hosts_address, path)
    return owners


def _check_node_gateway(
    context: CheckContext, node: NodeView, key: str, address_key: str, owners: dict[IPAddress, Path]
) -> bool | None:
    """Check one default gateway of a node, and return whether the gateway is outside the node's subnet.

    Return None if that cannot be determined.
    """
    gateway = getattr(node.main, key)
    path = context.locate_inherited_key(node, key)
    if gateway is None or not context.is_valid(path, (*node.path, address_key)):
        return None
    if node.main.keep and key == "gateway":
        if getattr(node.node, key) is not None:
            context.report("gateway_with_kept_address", path, value=gateway)
        return None

    reason = explain_unusable_address(gateway)
    if reason == "link_local" and gateway.version == 6:
        reason = None
    address = getattr(node.main, address_key)
    if reason is not None:
        report_unusable_address(context, path, gateway, reason)
    elif address is None:
        context.report("gateway6_without_address6", path, value=gateway, node=node.name)
    elif gateway == address.ip and (path[0] == "node" or len(context.view.nodes) == 1):
        context.report("gateway_is_own_address", path, value=gateway, node=node.name)
    elif gateway in owners:
        context.report("gateway_is_other_node", path, value=gateway, first=LineReference(owners[gateway]))
    elif gateway.is_link_local or gateway in address.network:
        _check_gateway_is_host_address(context, path, gateway, address.network)
        return False
    elif address.network.prefixlen < address.max_prefixlen:
        return True
    return None


def _check_gateway_is_host_address(context: CheckContext, path: Path, gateway: IPAddress, network: IPNetwork) -> None:
    """Check that a gateway is neither the network address nor the broadcast address."""
    if network.max_prefixlen - network.prefixlen < 2:
        return
    if network.version == 4 and gateway in (network.network_address, network.broadcast_address):
        context.report("gateway_is_network_or_broadcast", path, value=gateway, network=network)


def _report_gateway_outside_network(
    context: CheckContext, nodes: list[NodeView], key: str, address_key: str, affects_all_nodes: bool
) -> None:
    """Report a default gateway that is outside a node's subnet.

    The error points to the gateway setting if the node sets it itself, or if it is wrong for all nodes. Otherwise the
    error points to the node's address.
    """
    for node in nodes:
        path = context.locate_inherited_key(node, key)
        address = getattr(node.main, address_key)
        facts = {"value": getattr(node.main, key), "address": address, "network": address.network}
        address_path: Path = (*node.path, address_key)
        if affects_all_nodes or path[0] == "node":
            context.report("gateway_outside_network", path, first=LineReference(address_path), **facts)
        else:
            context.report("node_outside_gateway_network", address_path, first=LineReference(path), **facts)
