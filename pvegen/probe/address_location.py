"""Finds the interface that has a node's main address: a bridge, a NIC, or a VLAN on either.

`facts` is what probe.sh has read on the node. A link is a network interface, and `facts.links` has the attributes of
each, such as {"vmbr0.20": {"kind": "vlan", "parent": "vmbr0", "id": "20"}}.
"""

from typing import Any, NamedTuple

from pvegen.describe.model import kinds
from pvegen.probe.facts import Facts
from pvegen.pve.versions import ANY_BRIDGE_SINCE, OLD_BRIDGE, parse_version

_NAME_RULES = {"nic": kinds.NIC, "bond": kinds.BOND, "vlan": kinds.VLAN_NAME, "bridge": kinds.BRIDGE}


class AddressLocation(NamedTuple):
    """Where a node's main IP address is configured.

    - `carrier`: the interface that has the address.
    - `main`: the main bridge, or the NIC that is used instead of a bridge.
    - `keys`: the [[node]] settings that describe this layout.

    For an address on vmbr0.20, these are "vmbr0.20", "vmbr0" and {"address_vlan": 20, "bridge_name": "vmbr0"}.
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
    if on_vlan and parent in facts.links and not any(other.link == parent for other in facts.addresses):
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
    location = find_main_address_interface(facts, host_address)
    if location is None or any(address.dynamic for address in facts.list_addresses(location.carrier, version=4)):
        return host_address

    routes = [route for route in facts.routes if route.to == "default" and "." in route.via]
    if not routes or any(route.link == location.carrier for route in routes):
        return host_address
    preferred = min(routes, key=lambda route: route.metric)
    addresses = facts.list_addresses(preferred.link, version=4)
    return str(addresses[0].value.ip) if addresses else host_address


def _find_interface_with_address(facts: Facts, address: str) -> str:
    """Return the interface that has this IP address.

    If several have it, prefer the interface with a default route, then the one with the largest subnet.
    """
    routed_links = {route.link for route in facts.routes if route.to == "default"}
    matches = [match for match in facts.addresses if str(match.value.ip) == address]
    matches.sort(key=lambda match: (match.link not in routed_links, match.value.network.prefixlen))
    return matches[0].link if matches else ""


def is_supported_interface_name(facts: Facts, name: str) -> bool:
    """Return whether a description accepts this name for this kind of interface."""
    try:
        _NAME_RULES[facts.links[name]["kind"]].parse(name)
    except KeyError, kinds.InvalidValue:
        return False
    is_old = parse_version(facts.one["pve"]) < parse_version(ANY_BRIDGE_SINCE)
    if is_old and facts.links[name]["kind"] == "bridge":
        return OLD_BRIDGE.fullmatch(name) is not None
    return True
