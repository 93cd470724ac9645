"""Limits the imported network to the parts that survive a reboot.

The rest was set up manually or by a program such as Docker, keepalived or the SDN. Describing it would write it into
the network files. An address or route is therefore imported only if it is both running and configured.

`facts` is what probe.sh has read on the node. Its `links` (interfaces), `addresses` and `routes` are the running state,
and `configured` has the settings in the network files: those of ifupdown, or of etcnet on ALT Linux.
"""

import ipaddress
from dataclasses import replace

from pvegen.probe import import_message
from pvegen.probe.address_location import AddressLocation, find_main_address_interface
from pvegen.probe.facts import Address, Facts, Route

# The probe's keywords for the settings of an interface in the network files.
_INCLUDED_FILE = "in"
_PORTS = "below"
_ADDRESSES = "has"
_ROUTES = "way"  # each as DESTINATION@ROUTER


def filter_persistent_network_state(facts: Facts, address: str, *, is_etcnet: bool) -> tuple[Facts, list[str]]:
    """Remove the network state that would not survive a reboot from the data collected on a node.

    Return the remaining data, and a comment for each removed item. The node's main `address` is always kept. Data from
    older versions of probe.sh lacks the configured addresses, and is not filtered.
    """
    has_configured_addresses = "tells" in facts.one
    if not has_configured_addresses:
        return facts, []

    location = find_main_address_interface(facts, address)
    main_stack = _list_main_interface_stack(facts, location) if location else set()
    excluded = _find_excluded_interfaces(facts, main_stack, is_etcnet)
    notes = list(excluded.values())

    addresses = [item for item in facts.addresses if item.link not in excluded]
    if location:
        # If several interfaces have the same address, the main interface keeps it.
        addresses.sort(key=lambda item: item.link != location.carrier)
    addresses = _filter_persistent_addresses(facts, addresses, address, is_etcnet, notes)

    routes = [route for route in facts.routes if route.link not in excluded]
    routes = _filter_persistent_routes(facts, routes, is_etcnet, notes)
    links = {name: link for name, link in facts.links.items() if name not in excluded or link.get("kind") == "nic"}
    return replace(facts, links=links, addresses=addresses, routes=routes), notes


def _find_excluded_interfaces(facts: Facts, main_stack: set[str], is_etcnet: bool) -> dict[str, str]:
    """Return {interface: reason} for the interfaces that the import must skip. It never skips `main_stack`."""
    excluded = {}
    for name, link in facts.links.items():
        if name not in main_stack and (
            why := _explain_why_interface_is_skipped(facts, name, link.get("kind", ""), is_etcnet)
        ):
            excluded[name] = why

    # A bridge or bond is skipped together with its port.
    for name, link in facts.links.items():
        upper = link.get("master", "")
        if name in excluded and upper in facts.links and upper not in main_stack:
            excluded.setdefault(upper, import_message("stands_on", link=upper, lower=name))
    return excluded


def _filter_persistent_addresses(
    facts: Facts, addresses: list[Address], main_ip: str, is_etcnet: bool, notes: list[str]
) -> list[Address]:
    """Return the IP addresses that survive a reboot, each on one interface only.

    A comment about each omitted address is added to `notes`.
    """
    first_by_ip: dict[str, Address] = {}
    kept = []
    for address in addresses:
        ip = str(address.value.ip)
        if ip != main_ip and not address.dynamic and not _is_address_configured(facts, address, is_etcnet):
            notes.append(import_message("runs_only", what=f"{address.value} on {address.link}"))
        elif ip in first_by_ip and first_by_ip[ip].link != address.link:
            notes.append(
                import_message("same_address", link=address.link, address=address.value, other=first_by_ip[ip].link)
            )
        else:
            first_by_ip.setdefault(ip, address)
            kept.append(address)
    return kept


def _filter_persistent_routes(facts: Facts, routes: list[Route], is_etcnet: bool, notes: list[str]) -> list[Route]:
    """Return the routes that are in the network configuration files, and the host routes to gateways.

    A comment about each omitted route is added to `notes`.
    """
    routers = {route.via for route in facts.routes}
    kept = [route for route in routes if route.to in routers or _is_route_configured(facts, route, is_etcnet)]
    for route in routes:
        if route not in kept:
            via = f" via {route.via}" if route.via != "-" else ""
            notes.append(import_message("runs_only", what=f"a route to {route.to}{via} on {route.link}"))
    return kept


def _list_main_interface_stack(facts: Facts, location: AddressLocation) -> set[str]:
    """Return the interface with the node's main address, and all interfaces below it."""
    stack = [location.carrier, location.main]
    for name in stack:  # the list grows while it is read
        ports = [lower for lower, link in facts.links.items() if link.get("master") == name]
        parent = facts.links.get(name, {}).get("parent", "")
        stack += [lower for lower in (*ports, parent) if lower and lower not in stack]
    return set(stack)


def _explain_why_interface_is_skipped(facts: Facts, name: str, kind: str, is_etcnet: bool) -> str:
    """Return why the import must skip a network interface, or "" if the interface can be imported."""
    configured = facts.configured.get(name, {})
    if _INCLUDED_FILE in configured and (kind != "nic" or _ADDRESSES in configured):
        return import_message("sourced", link=name, file=configured[_INCLUDED_FILE].split()[0])
    if kind == "vlan" and not is_etcnet and _is_implicit_bridge_port_vlan(facts, name):
        return ""
    if kind in ("bridge", "bond", "vlan") and not configured.keys() & {"method", "method6"}:
        return import_message("made", link=name, kind=kind)
    return ""


def _is_implicit_bridge_port_vlan(facts: Facts, name: str) -> bool:
    """Return whether ifupdown creates this VLAN without a stanza, because a bridge lists it as the port PARENT.ID."""
    link = facts.links[name]
    upper = facts.configured.get(link.get("master", ""), {})
    is_listed = name in upper.get(_PORTS, "").split() and _INCLUDED_FILE not in upper
    return is_listed and name == f"{link.get('parent')}.{link.get('id')}"


def _get_configured_values(facts: Facts, link: str, key: str, is_etcnet: bool) -> list[str]:
    """Return the values of one setting in the network configuration, for an interface and its aliases like "eth0:0"."""
    key = f"net-{key}" if is_etcnet else key
    names = [name for name in facts.configured if name.partition(":")[0] == link]
    return [*facts.configured[name].get(key, "").split() for name in names]


def _is_address_configured(facts: Facts, address: Address, is_etcnet: bool) -> bool:
    for word in _get_configured_values(facts, address.link, _ADDRESSES, is_etcnet):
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
    routes = (word.partition("@") for word in _get_configured_values(facts, route.link, _ROUTES, is_etcnet))
    return any(_parse_network(to) == _parse_network(route.to) and via.lower() == route.via for to, _, via in routes)


def _parse_network(to: str) -> object:
    try:
        return ipaddress.ip_network(to)
    except ValueError:
        return to
