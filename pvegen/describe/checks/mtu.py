"""Checks that each MTU fits the lower interfaces, and that all nodes in a network use the same MTU.

An upper interface is a bridge, bond or VLAN. Its lowers are its ports, members or parent.
"""

from collections import Counter
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.interface_view import ETHERNET_MTU, Interface
from pvegen.describe.derivation.views import NodeView
from pvegen.messages.diagnostic import LineReference
from pvegen.support.ip_types import IPNetwork

# Maps an interface name to the interface that limits its packet size, and that interface's MTU in bytes.
Limits = dict[str, tuple[Interface, int]]


def check_mtus(context: CheckContext) -> None:
    """Check explicit and derived MTUs against the lower interfaces and against the other nodes."""
    limits = [_compute_mtu_limits(node) for node in context.view.nodes]
    for node, node_limits in zip(context.view.nodes, limits, strict=True):
        for upper in node.interfaces:
            path = context.locate_interface_key(node, upper, "mtu")
            if upper.mtu is None or not context.is_valid(path):
                continue
            for name in upper.lowers:
                if name in node_limits and name != upper.name:
                    limiting, mtu = node_limits[name]
                    _check_mtu_fits_lower_interfaces(context, node, upper, limiting, mtu)

    for network, members in _group_mtus_by_network(context, limits).items():
        _check_mtus_agree(context, network, members)


def _check_mtu_fits_lower_interfaces(
    context: CheckContext, node: NodeView, upper: Interface, limiting: Interface, mtu: int
) -> None:
    if upper.mtu is None or upper.mtu <= mtu:
        return
    limiting_path = context.locate_interface_key(node, limiting, "mtu")
    if not context.is_valid(limiting_path):
        return

    path = context.locate_interface_key(node, upper, "mtu")
    facts: dict[str, Any] = {"value": upper.mtu, "name": upper.name, "lower": limiting.name, "mtu": mtu}
    if limiting.mtu_stated:
        context.report("mtu_above_lower_interface", path, first=LineReference(limiting_path), **facts)
    else:
        context.report("mtu_above_default_of_lower_interface", path, **facts)


def _compute_mtu_limits(node: NodeView) -> Limits:
    """For each interface of a node, find the largest MTU it can carry and the interface that imposes this limit.

    Each interface is visited once, even if the interfaces form a loop.
    """
    limits: Limits = {}
    visited: set[str] = set()
    stack = [*node.interfaces]
    while stack:
        current = stack[-1]
        # An interface with an MTU of its own does not depend on its lowers.
        lowers = [] if current.mtu else list(filter(None, map(node.interface, current.lowers)))
        unvisited = [lower for lower in lowers if lower.name not in visited]

        if unvisited and current.name not in visited:
            # The interface stays on the stack until its lowers have their limits.
            stack += unvisited
        else:
            lower_limits = [limits[lower.name] for lower in lowers if lower.name in limits]
            limits.setdefault(current.name, _compute_mtu_limit(current, lower_limits))
            stack.pop()
        visited.add(current.name)
    return limits


def _compute_mtu_limit(interface: Interface, below: list[tuple[Interface, int]]) -> tuple[Interface, int]:
    """Return (the interface that imposes the limit, the largest possible MTU) for one network interface.

    `below` has the same pair for each of its ports or its parent. A bridge or VLAN without an MTU inherits theirs. If
    no MTU is set at all, the bridge is returned, because that is where the user must set a larger MTU.
    """
    if interface.mtu is not None:
        return interface, interface.mtu
    limiting, mtu = min(below, key=lambda pair: pair[1], default=(interface, ETHERNET_MTU))
    if interface.kind == "bridge" and not limiting.mtu:
        return interface, mtu
    return limiting, mtu


def _group_mtus_by_network(
    context: CheckContext, limits: list[Limits]
) -> dict[IPNetwork, list[tuple[NodeView, Interface, int]]]:
    """Map each network to the nodes and interfaces that have an address in it, with their effective MTUs."""
    members: dict[IPNetwork, list[tuple[NodeView, Interface, int]]] = {}
    for node, node_limits in zip(context.view.nodes, limits, strict=True):
        for interface in node.managed_interfaces:
            for key in ("address", "address6"):
                address = getattr(interface, key)
                if address is None or not context.is_valid(context.locate_interface_key(node, interface, key)):
                    continue
                limiting, mtu = node_limits[interface.name]
                if context.is_valid(context.locate_interface_key(node, limiting, "mtu")):
                    members.setdefault(address.network, []).append((node, interface, mtu))
    return members


def _check_mtus_agree(
    context: CheckContext, network: IPNetwork, members: list[tuple[NodeView, Interface, int]]
) -> None:
    """Warn about each interface whose MTU differs from the most common one in its network."""
    sizes = Counter(mtu for _, _, mtu in members)
    if len(sizes) == 1:
        return
    usual = sizes.most_common(1)[0][0]
    first = next(
        context.locate_interface_key(node, interface, "mtu") for node, interface, mtu in members if mtu == usual
    )
    for node, interface, mtu in members:
        if mtu != usual:
            context.report(
                "inconsistent_mtu_in_network",
                context.locate_interface_key(node, interface, "mtu"),
                value=mtu,
                name=interface.name,
                node=node.name,
                network=network,
                mtu=usual,
                first=LineReference(first),
            )
