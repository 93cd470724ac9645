"""What of a running network is there again after the next boot: no more than that is described.

The rest was made by hand or by a program (Docker, keepalived, the SDN). A description that had it would write it into
the network's files. So an address or route is described where the running network and its files say the same.
"""

from __future__ import annotations

import ipaddress
from dataclasses import replace

from pvegen.probe import import_message
from pvegen.probe.address_location import AddressLocation, locate_address
from pvegen.probe.facts import Address, Facts, Route


def filter_persistent(facts: Facts, address: str, *, is_etcnet: bool) -> tuple[Facts, list[str]]:
    """The facts without what only runs, and a comment for each such thing.

    address: the node's own, which stays in any case. Facts of older probes, which say nothing of the files' addresses,
    stay as they are.
    """
    if "tells" not in facts.one:
        return facts, []
    where = locate_address(facts, address)
    left = _find_excluded_interfaces(facts, _list_main_interface_stack(facts, where) if where else set())
    notes = list(left.values())
    # Of several interfaces with one address the node's own comes first.
    every = sorted(facts.addresses, key=lambda one: where is None or one.link != where.carrier)
    addresses = _filter_persistent_addresses(
        facts, [one for one in every if one.link not in left], address, is_etcnet, notes
    )
    routes = _filter_persistent_routes(
        facts, [route for route in facts.routes if route.link not in left], is_etcnet, notes
    )
    links = {name: link for name, link in facts.links.items() if name not in left or link.get("kind") == "nic"}
    return replace(facts, links=links, addresses=addresses, routes=routes), notes


def _find_excluded_interfaces(facts: Facts, own: set[str]) -> dict[str, str]:
    """The interfaces that are not to be described, each with the reason; own: those that have to be."""
    left = {}
    for name, link in facts.links.items():
        if name not in own and (why := _explain_exclusion(facts, name, link.get("kind", ""))):
            left[name] = why
    for name, link in facts.links.items():
        upper = link.get("master", "")
        if name in left and upper in facts.links and upper not in own:
            left.setdefault(upper, import_message("stands_on", link=upper, lower=name))
    return left


def _filter_persistent_addresses(
    facts: Facts, every: list[Address], own: str, is_etcnet: bool, notes: list[str]
) -> list[Address]:
    """Those that last, each on one interface; notes: what is to be said of the others."""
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
    """Those that last; the way to a router comes with the route that needs it."""
    routers = {route.via for route in facts.routes}
    found = [route for route in every if route.to in routers or _is_route_configured(facts, route, is_etcnet)]
    for route in every:
        if route not in found:
            via = f" via {route.via}" if route.via != "-" else ""
            notes.append(import_message("runs_only", what=f"a route to {route.to}{via} on {route.link}"))
    return found


def _list_main_interface_stack(facts: Facts, where: AddressLocation) -> set[str]:
    """The interface with the node's own address, and all that it stands on."""
    found = [where.carrier, where.main]
    for name in found:
        lowers = [one for one, link in facts.links.items() if link.get("master") == name]
        parent = facts.links.get(name, {}).get("parent", "")
        found += [one for one in (*lowers, parent) if one and one not in found]
    return set(found)


def _explain_exclusion(facts: Facts, name: str, kind: str) -> str:
    """Why an interface is not to be described, "" where it has a stanza or folder of its own, or is only hardware."""
    configured = facts.configured.get(name, {})
    if "in" in configured and (kind != "nic" or "has" in configured):
        return import_message("sourced", link=name, file=configured["in"].split()[0])
    if kind in ("bridge", "bond", "vlan") and not configured.keys() & {"method", "method6"}:
        return import_message("made", link=name, kind=kind)
    return ""


def _get_configured_values(facts: Facts, link: str, key: str, is_etcnet: bool) -> list[str]:
    """What the files give to an interface, also under the name of an alias ("eth0:0")."""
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
    """Whether the files bring a route; a lease has a gateway that they do not name."""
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
