"""Finds the interface that has a node's main address: a bridge, a NIC, or a VLAN on either."""

from __future__ import annotations

from typing import Any, NamedTuple

from pvegen.describe.model import kinds
from pvegen.probe.facts import Facts
from pvegen.pve.versions import ANY_BRIDGE_SINCE, OLD_BRIDGE, parse_version

_NAMES = {"nic": kinds.NIC, "bond": kinds.BOND, "vlan": kinds.VLAN_NAME, "bridge": kinds.BRIDGE}


class AddressLocation(NamedTuple):
    """Where a node's main IP address is configured.

    - `carrier`: the interface that has the address.
    - `main`: the main bridge, or the NIC that is used instead of a bridge.
    - `keys`: the [[node]] settings that describe this layout.
    """

    carrier: str
    main: str
    keys: dict[str, Any]


def find_main_address_interface(facts: Facts, address: str) -> AddressLocation | None:
    """Find the interface that has a node's main IP address. Return None if pvegen cannot describe that layout."""
    carrier = _find_interface_with_address(facts, address)
    link = facts.links.get(carrier, {})
    parent, number = link.get("parent", ""), link.get("id", "")
    on_vlan = link.get("kind") == "vlan" and carrier == f"{parent}.{number}" and number.isdecimal()
    # A parent that has its own address is described as a separate interface.
    if on_vlan and parent in facts.links and not any(one.link == parent for one in facts.addresses):
        main, keys = parent, {"address_vlan": int(number)}
    else:
        main, keys = carrier, {}
    if not is_supported_interface_name(facts, main):
        return None
    if facts.links[main].get("kind") == "bridge":
        return AddressLocation(carrier, main, {**keys, "bridge_name": main})
    return AddressLocation(carrier, main, {**keys, "nic": main, "address_on": "nic"})


def find_routed_address(facts: Facts, host_address: str) -> str:
    """Return the node's address on the interface with the IPv4 default route.

    Return `host_address` if its own interface has such a route, cannot be described, or has a DHCP lease, which only
    the main interface can keep.
    """
    where = find_main_address_interface(facts, host_address)
    if where is None or any(one.dynamic for one in facts.list_addresses(where.carrier, 4)):
        return host_address
    routes = [route for route in facts.routes if route.to == "default" and "." in route.via]
    if not routes or any(route.link == where.carrier for route in routes):
        return host_address
    preferred = min(routes, key=lambda route: route.metric)
    addresses = facts.list_addresses(preferred.link, 4)
    return str(addresses[0].value.ip) if addresses else host_address


def _find_interface_with_address(facts: Facts, address: str) -> str:
    """Return the interface that has this IP address.

    If several have it, prefer the interface with a default route, then the one with the largest subnet.
    """
    outside = {route.link for route in facts.routes if route.to == "default"}
    found = [one for one in facts.addresses if str(one.value.ip) == address]
    found.sort(key=lambda one: (one.link not in outside, one.value.network.prefixlen))
    return found[0].link if found else ""


def is_supported_interface_name(facts: Facts, name: str) -> bool:
    """Return whether a description accepts this name for this kind of interface."""
    try:
        _NAMES[facts.links[name]["kind"]].parse(name)
    except (KeyError, kinds.InvalidValue):
        return False
    is_old = parse_version(facts.one["pve"]) < parse_version(ANY_BRIDGE_SINCE)
    return facts.links[name]["kind"] != "bridge" or not is_old or OLD_BRIDGE.fullmatch(name) is not None
