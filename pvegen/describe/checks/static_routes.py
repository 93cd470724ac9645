"""Checks that static routes are unique and have a reachable router."""

from typing import Any

from pvegen.describe.checks.addresses import explain_unusable_address, report_unusable_address
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.network import list_static_routes
from pvegen.describe.derivation.views import NodeView
from pvegen.describe.model.network import Route
from pvegen.document.source import Path


def check_static_routes(context: CheckContext) -> None:
    """Check the static routes of each node."""
    for node in context.view.nodes:
        first: dict[Any, Path] = {}
        for path, route in list_static_routes(context.description, node.index, node.interfaces):
            if not context.is_valid((*path, "to"), (*path, "via"), (*path, "metric")):
                continue
            is_unique = context.check_unique(
                first, (route.to, route.metric), (*path, "to"), "duplicate_route", value=route.to
            )
            if not is_unique:
                continue
            has_valid_destination = _check_route_destination(context, node, path, route)
            if has_valid_destination:
                _check_route_next_hop(context, node, path, route)


def _check_route_destination(context: CheckContext, node: NodeView, path: Path, route: Route) -> bool:
    """Report a default route or a route to a connected network, and return whether the destination is valid."""
    here: Path = (*path, "to")
    if route.to.prefixlen == 0:
        context.report(
            "static_route_is_default_route",
            here,
            value=route.to,
            key="gateway" if route.to.version == 4 else "gateway6",
        )
        return False

    for interface in node.interfaces:
        if any(route.to == address.network for address in interface.all_addresses):
            context.report("route_to_connected_network", here, value=route.to, name=interface.name, node=node.name)
            return False
    return True


def _check_route_next_hop(context: CheckContext, node: NodeView, path: Path, route: Route) -> None:
    """Check that a route's router is reachable, or that its interface exists."""
    here: Path = (*path, "via")
    if isinstance(route.via, str):
        if node.interface(route.via) is None:
            context.report(
                "route_over_unknown_interface",
                here,
                value=route.via,
                node=node.name,
                known=[interface.name for interface in node.managed_interfaces] or "none",
            )
        return

    reason = explain_unusable_address(route.via)
    if route.via.version != route.to.version:
        context.report("route_mixes_ip_versions", here, value=route.via, to=route.to)
    elif reason is not None and not (reason == "link_local" and route.via.version == 6):
        report_unusable_address(context, here, route.via, reason)
    elif any(address.ip == route.via for interface in node.interfaces for address in interface.all_addresses):
        context.report("route_through_own_address", here, value=route.via, node=node.name)
    elif not _is_router_reachable(node, route):
        context.report("unreachable_router", here, value=route.via, node=node.name)


def _is_router_reachable(node: NodeView, route: Route) -> bool:
    """Return whether the next hop of a static route may be directly reachable from the node.

    Any next hop may be reachable if the node's main address is a /32 or /128, or is "keep" (its subnet is then
    unknown).
    """
    assert not isinstance(route.via, str)
    return (
        route.via.is_link_local
        or node.main.has_only_single_host_networks(route.via.version)
        or (node.main.keep and route.via.version == 4)
        or any(interface.reaches(route.via) for interface in node.interfaces)
    )
