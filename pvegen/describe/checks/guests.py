"""What carries the node's own address, and bridges whose guests the node routes for."""

from __future__ import annotations

from typing import Any

from pvegen.describe.checks.context import Context
from pvegen.describe.derive import NodeView
from pvegen.describe.wired import Interface


def check(context: Context) -> None:
    """Whether the own address can stand where it is to, and each routed bridge can be a gateway."""
    for node in context.view.nodes:
        _own(context, node)
        for bridge in node.interfaces:
            if bridge.kind == "bridge" and (bridge.masquerade or bridge.routed):
                _gateway(context, node, bridge)


def _own(context: Context, node: NodeView) -> None:
    """The place of the node's own address, and keys that have no use where there is no main bridge."""
    own, main = node.main, node.base
    address_on, vlan = context.inherited(node, "address_on"), context.inherited(node, "address_vlan")
    if not context.sound(address_on, vlan, context.inherited(node, "nic")):
        return
    if own.keep and context.sound((*node.path, "address")) and (own is not main or main.kind not in ("bridge", "nic")):
        context.say("PVE341", (*node.path, "address"), name=own.name)
    if own.is_table:
        table = _table(context, own)
        for key in ("address", "address6", "addresses"):
            if getattr(table, key, None):
                context.say("PVE342", (*own.path, key), value=own.name, node=node.name)
    if main.kind != "bridge":
        for key in ("ports", "vlan_aware", "vlans", "bridge_name"):
            if getattr(node.node, key) not in (None, ()):
                context.say("PVE343", (*node.path, key), "key", key=key, nic=main.name)


def _table(context: Context, interface: Interface) -> object:
    """The table of the description that an interface comes from."""
    found: Any = context.description
    for part in interface.path:
        found = found[part] if isinstance(part, int) else getattr(found, part)
    return found


def _gateway(context: Context, node: NodeView, bridge: Interface) -> None:
    """A bridge between whose guests and the world the node routes."""
    key = "masquerade" if bridge.masquerade else "routed"
    path = context.key(node, bridge, key)
    if not context.sound(path, *(context.key(node, bridge, name) for name in ("address", "address6", "port", "ports"))):
        return
    if bridge.masquerade and bridge.routed:
        context.say("PVE344", context.key(node, bridge, "routed"), "key", value=bridge.name)
    if bridge.address is None and (bridge.masquerade or bridge.address6 is None):
        context.say("PVE345", path, "key", value=bridge.name, key=key)
    if bridge.lowers:
        context.say(
            "PVE346", context.lower(node, bridge, bridge.lowers[0]), value=bridge.name, key=key, lower=bridge.lowers[0]
        )
    gateway6 = context.inherited(node, "gateway6")
    if bridge.address6 is not None and node.main.gateway6 is None and context.sound(gateway6):
        context.say("PVE347", context.key(node, bridge, "address6"), value=bridge.name, node=node.name)
