"""Checks the interface of each node's main address, and bridges that are routed or masqueraded.

On a routed or masqueraded bridge, the node is the gateway of its guests, without or with NAT. A bridge's `lowers` are
its ports. `keep` stands for `address = "keep"`. `is_table` means that an interface has a table of its own, such as
[[node.vlan]].
"""

from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView


def check_main_address_and_routed_bridges(context: CheckContext) -> None:
    """Check which interface has each node's main IP address, and that each routed bridge can be its guests' gateway."""
    for node in context.view.nodes:
        _check_main_address_interface(context, node)
        for bridge in node.interfaces:
            if bridge.kind == "bridge" and (bridge.masquerade or bridge.routed):
                _check_routed_bridge(context, node, bridge)


def _check_main_address_interface(context: CheckContext, node: NodeView) -> None:
    """Check the interface that has a node's main IP address, and report bridge settings if there is no main bridge."""
    if not node.manages_main_bridge:
        return
    # `base` is the main bridge, or the interface in its place. The address is on it, or on a VLAN on top of it.
    carrier, base = node.main, node.base
    paths = [context.locate_inherited_key(node, key) for key in ("address_on", "address_vlan", "nic")]
    if not context.is_valid(*paths):
        return

    can_keep_address = carrier is base and base.kind in ("bridge", "nic")
    if carrier.keep and not can_keep_address and context.is_valid((*node.path, "address")):
        context.report("kept_address_on_vlan_or_bond", (*node.path, "address"), name=carrier.name)

    if carrier.is_table:
        table = _get_interface_table(context, carrier)
        for key in ("address", "address6", "addresses"):
            if getattr(table, key, None):
                context.report("two_main_addresses", (*carrier.path, key), value=carrier.name, node=node.name)

    if base.kind != "bridge":
        for key in ("ports", "vlan_aware", "vlans", "bridge_name"):
            if getattr(node.node, key) not in (None, ()):
                context.report(
                    "main_bridge_key_without_main_bridge", (*node.path, key), underline="key", key=key, nic=base.name
                )


def _get_interface_table(context: CheckContext, interface: Interface) -> object:
    """Return the description table that defines an interface."""
    table: Any = context.description
    for part in interface.path:
        table = table[part] if isinstance(part, int) else getattr(table, part)
    return table


def _check_routed_bridge(context: CheckContext, node: NodeView, bridge: Interface) -> None:
    """Check that a routed or masqueraded bridge has an address and no port, and a gateway if it routes IPv6."""
    key = "masquerade" if bridge.masquerade else "routed"
    path = context.locate_interface_key(node, bridge, key)
    related = [context.locate_interface_key(node, bridge, name) for name in ("address", "address6", "port", "ports")]
    if not context.is_valid(path, *related):
        return

    if bridge.masquerade and bridge.routed:
        context.report(
            "bridge_masqueraded_and_routed",
            context.locate_interface_key(node, bridge, "routed"),
            underline="key",
            value=bridge.name,
        )
    if bridge.address is None and (bridge.masquerade or bridge.address6 is None):
        context.report("routed_bridge_without_address", path, underline="key", value=bridge.name, key=key)
    if bridge.lowers:
        context.report(
            "routed_bridge_with_port",
            context.locate_lower_interface(node, bridge, bridge.lowers[0]),
            value=bridge.name,
            key=key,
            lower=bridge.lowers[0],
        )
    gateway6 = context.locate_inherited_key(node, "gateway6")
    if bridge.address6 is not None and node.main.gateway6 is None and context.is_valid(gateway6):
        context.report(
            "ipv6_routing_without_gateway",
            context.locate_interface_key(node, bridge, "address6"),
            value=bridge.name,
            node=node.name,
        )
