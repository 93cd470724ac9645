"""Limits the imported network to the parts that survive a reboot.

The rest was set up manually or by a program such as Docker, keepalived or the SDN. Describing it would write it into
the network files. An address or route is therefore imported only if it is both running and configured.
"""

from __future__ import annotations

import ipaddress
from dataclasses import replace

from pvegen.probe import import_message
from pvegen.probe.address_location import AddressLocation, find_main_address_interface
from pvegen.probe.facts import Address, Facts, Route


def filter_persistent_network_state(facts: Facts, address: str, *, is_etcnet: bool) -> tuple[Facts, list[str]]:
    """Remove the network state that would not survive a reboot from the data collected on a node.

    Return the remaining data, and a comment for each removed item. The node's main `address` is always kept. Data from
    older versions of probe.sh lacks the configured addresses, and is not filtered.
    """
    if "tells" not in facts.one:
        return facts, []
    where = find_main_address_interface(facts, address)
    left = _find_excluded_interfaces(facts, _list_main_interface_stack(facts, where) if where else set(), is_etcnet)
    notes = list(left.values())
    # If several interfaces have the same address, the main interface keeps it.
    every = sorted(facts.addresses, key=lambda one: where is None or one.link != where.carrier)
    addresses = _filter_persistent_addresses(
        facts, [one for one in every if one.link not in left], address, is_etcnet, notes
    )
    routes = _filter_persistent_routes(
        facts, [route for route in facts.routes if route.link not in left], is_etcnet, notes
    )
    links = {name: link for name, link in facts.links.items() if name not in left or link.get("kind") == "nic"}
    return replace(facts, links=links, addresses=addresses, routes=routes), notes


def _find_excluded_interfaces(facts: Facts, own: set[str], is_etcnet: bool) -> dict[str, str]:
    """Return {interface: reason} for the interfaces that the import must skip. Those in `own` are never skipped."""
    left = {}
    for name, link in facts.links.items():
        if name not in own and (why := _explain_why_interface_is_skipped(facts, name, link.get("kind", ""), is_etcnet)):
            left[name] = why
    for name, link in facts.links.items():
        upper = link.get("master", "")
        if name in left and upper in facts.links and upper not in own:
            left.setdefault(upper, import_message("stands_on", link=upper, lower=name))
    return left


def _filter_persistent_addresses(
    facts: Facts, every: list[Address], own: str, is_etcnet: bool, notes: list[str]
) -> list[Address]:
    """Return the IP addresses that survive a reboot, each on one interface only.

    A comment about each omitted address is added to `notes`.
    """
    found: dict[str, Address] = {}
    kept = []
    for one in every:
        ip = str(one.value.ip)
        if ip != own and not one.dynamic and not _is_address_configured(facts, one, is_etcnet):
            notes.append(import_message("runs_only", what=f"{one.value} on {one.link}"))
        elif found.setdefault(ip, one).link != one.link:
            notes.append(import_message("same_address", link=one.link, address=one.value, other=found[ip].link))
        else:
            kept.append(one)
    return kept


def _filter_persistent_routes(facts: Facts, every: list[Route], is_etcnet: bool, notes: list[str]) -> list[Route]:
    """Return the routes that are in the network configuration files, and the host routes to gateways.

    A comment about each omitted route is added to `notes`.
    """
    routers = {route.via for route in facts.routes}
    found = [route for route in every if route.to in routers or _is_route_configured(facts, route, is_etcnet)]
    for route in every:
        if route not in found:
            via = f" via {route.via}" if route.via != "-" else ""
            notes.append(import_message("runs_only", what=f"a route to {route.to}{via} on {route.link}"))
    return found


def _list_main_interface_stack(facts: Facts, where: AddressLocation) -> set[str]:
    """Return the interface with the node's main address, and all interfaces below it."""
    found = [where.carrier, where.main]
    for name in found:
        lowers = [one for one, link in facts.links.items() if link.get("master") == name]
        parent = facts.links.get(name, {}).get("parent", "")
        found += [one for one in (*lowers, parent) if one and one not in found]
    return set(found)


def _explain_why_interface_is_skipped(facts: Facts, name: str, kind: str, is_etcnet: bool) -> str:
    """Return why the import must skip a network interface, or "" if the interface can be imported."""
    configured = facts.configured.get(name, {})
    if "in" in configured and (kind != "nic" or "has" in configured):
        return import_message("sourced", link=name, file=configured["in"].split()[0])
    if kind == "vlan" and not is_etcnet and _is_implicit_bridge_port_vlan(facts, name):
        return ""
    if kind in ("bridge", "bond", "vlan") and not configured.keys() & {"method", "method6"}:
        return import_message("made", link=name, kind=kind)
    return ""


def _is_implicit_bridge_port_vlan(facts: Facts, name: str) -> bool:
    """Return whether ifupdown creates this VLAN without a stanza, because a bridge lists it as the port PARENT.ID."""
    link = facts.links[name]
    upper = facts.configured.get(link.get("master", ""), {})
    is_listed = name in upper.get("below", "").split() and "in" not in upper
    return is_listed and name == f"{link.get('parent')}.{link.get('id')}"


def _get_configured_values(facts: Facts, link: str, key: str, is_etcnet: bool) -> list[str]:
    """Return the values of one setting in the network configuration, for an interface and its aliases like "eth0:0"."""
    key = f"net-{key}" if is_etcnet else key
    names = [name for name in facts.configured if name.partition(":")[0] == link]
    return [word for name in names for word in facts.configured[name].get(key, "").split()]


def _is_address_configured(facts: Facts, address: Address, is_etcnet: bool) -> bool:
    for word in _get_configured_values(facts, address.link, "has", is_etcnet):
        try:
            if ipaddress.ip_interface(word) == address.value:
                return True
        except ValueError:
            continue
    return False


def _is_route_configured(facts: Facts, route: Route, is_etcnet: bool) -> bool:
    """Return whether the network files configure the route. A DHCP lease counts as configuring a default route."""
    configured = facts.configured.get(route.link, {})
    methods = {*configured.get("method", "").split(), *configured.get("method6", "").split()}
    if route.to == "default" and methods & {"dhcp", "auto"}:
        return True
    ways = (word.partition("@") for word in _get_configured_values(facts, route.link, "way", is_etcnet))
    return any(_parse_network(to) == _parse_network(route.to) and via.lower() == route.via for to, _, via in ways)


def _parse_network(to: str) -> object:
    try:
        return ipaddress.ip_network(to)
    except ValueError:
        return to
