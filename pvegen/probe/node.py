"""Converts one node's facts into its [[node]] table. Settings that no key can express become comments."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from pvegen.document.source import Path
from pvegen.probe import import_message, links
from pvegen.probe.address_location import (
    AddressLocation,
    find_main_address_interface,
    find_routed_address,
    is_supported_interface_name,
)
from pvegen.probe.facts import Address, Facts, Route


@dataclass
class ImportedNode:
    """A [[node]] table imported from a running node, with its comments indexed by key path within the table."""

    table: dict[str, Any] = field(default_factory=dict)
    notes: dict[Path, list[str]] = field(default_factory=dict)

    def add_note(self, path: Path, text: str, **facts: object) -> None:
        """Attach a comment to a key path in the imported [[node]] table. `text` is the ID of the message."""
        self.notes.setdefault(path, []).append(import_message(text, **facts))


def import_node(facts: Facts, host_address: str, *, prefers_default_route: bool = False) -> ImportedNode:
    """Build a [[node]] table from the data collected on a running node whose name resolves to `host_address`.

    The main interface is the one with that address. With `prefers_default_route` it is the one with the default route,
    because no other can have a described gateway. The table may have no `nic` setting.
    """
    made = ImportedNode({"name": facts.node})
    address = find_routed_address(facts, host_address) if prefers_default_route else host_address
    where = find_main_address_interface(facts, address)
    if where is None:
        return made
    _import_main_interface(facts, made, where, address)
    if address != host_address:
        made.table["hosts_address"] = host_address
    _import_other_interfaces(facts, made, where)
    _import_static_routes(facts, made, where)
    for name, configured in facts.configured.items():
        if further := dict.fromkeys(configured.get("further", "").split()):
            made.add_note((), "further", link=name, options=", ".join(further))
    if on_loopback := facts.list_loopback_addresses():
        made.add_note((), "loopback", addresses=", ".join(on_loopback))
    _add_nic_comments(facts, made)
    return made


def get_host_address(table: dict[str, Any]) -> str:
    """Return the address of the node's name in an imported [[node]] table, or "" if the table has no address."""
    return str(table.get("hosts_address") or table.get("address", "")).partition("/")[0]


def _import_main_interface(facts: Facts, made: ImportedNode, where: AddressLocation, address: str) -> None:
    """Add the node's main addresses, gateways and DNS servers, and the interface that has them."""
    table, configured = made.table, facts.configured.get(where.carrier, {})
    _import_addresses(facts, table, where.carrier, address)
    if configured.get("method") == "dhcp" or any(one.dynamic for one in facts.list_addresses(where.carrier, 4)):
        table["hosts_address"] = table["address"].partition("/")[0]
        table["address"] = "keep"
    for route in facts.routes:
        key = "gateway6" if ":" in route.via else "gateway"
        if _is_main_default_route(route, where) and table["address"] != "keep":
            table.setdefault(key, route.via)
            # 1024 is the kernel's default metric for IPv6.
            if route.metric not in (0, 1024 if ":" in route.via else 0):
                made.add_note((), "metric", via=route.via, metric=route.metric)
    if facts.links[where.main]["kind"] == "bridge":
        nic, *further = [*links.list_bridge_ports(facts, where.main), ""]
        table |= {"nic": nic} if nic else {}
        table |= {"ports": further[:-1]} if further[:-1] else {}
        table |= links.import_bridge_options(facts, where.main)
    table |= where.keys
    _import_mtu(facts, made, table, (), where.main)
    _import_dns_servers(facts, made, configured)


def _import_dns_servers(facts: Facts, made: ImportedNode, configured: dict[str, str]) -> None:
    """Import the DNS servers from the network configuration, if they are in effect (which requires resolvconf).

    If it has none, they come from /etc/resolv.conf.
    """
    servers, search = (configured.get(f"dns-{name}", "").split() for name in ("nameservers", "search"))
    # etcnet would need a network restart to take over the servers of /etc/resolv.conf.
    if not servers and "/etc/altlinux-release" not in facts.release:
        import_resolv_conf(facts, made, keeps_other_servers=True)
        return
    if "name-servers" in facts.one and facts.one["name-servers"].split()[: len(servers)] != servers:
        made.add_note((), "other_servers", key="dns-nameservers", values=" ".join(servers))
        return
    made.table |= {"nameservers": servers} if servers else {}
    if "search-domains" in facts.one and not {*search} <= {*facts.one["search-domains"].split()}:
        made.add_note((), "other_search", values=" ".join(search))
        return
    made.table |= {"search": search} if search else {}


def import_resolv_conf(facts: Facts, made: ImportedNode, *, keeps_other_servers: bool) -> None:
    """Import the DNS servers that respond and the search domains, unless a program generates /etc/resolv.conf.

    Without `keeps_other_servers`, the node's script would rewrite a file that has more than the described servers.
    With it, the script keeps those that follow them.
    """
    servers, search = (facts.one.get(key, "").split() for key in ("name-servers", "search-domains"))
    if facts.one.get("resolver") != "static" or not servers:
        return
    silent = facts.lines["silent-name-server"]
    if silent:
        made.add_note((), "silent_servers", values=", ".join(silent))
    responding = [server for server in servers if server not in silent]
    if not responding:
        return
    can_omit_silent = keeps_other_servers and servers[: len(responding)] == responding
    if not all(map(_is_canonical_address, responding)) or (silent and not can_omit_silent):
        made.add_note((), "resolver_kept", values=", ".join(servers))
        return
    made.table["nameservers"] = responding
    # A description would spell a domain with a final dot or capitals differently, which changes the file.
    if search and all(domain == domain.lower().rstrip(".") for domain in search):
        made.table["search"] = search


def _is_canonical_address(text: str) -> bool:
    """Return whether a script would write this IP address in the same way."""
    try:
        return str(ipaddress.ip_address(text)) == text and "%" not in text
    except ValueError:
        return False


def _is_main_default_route(route: Route, where: AddressLocation) -> bool:
    return route.to == "default" and route.link == where.carrier and route.via != "-"


def _import_other_interfaces(facts: Facts, made: ImportedNode, where: AddressLocation) -> None:
    """Add the tables for bonds, VLANs, additional bridges and NICs that have an address."""
    # Keep the order of the network files, which is also the order that scripts use.
    order = [*(name for name in facts.configured if name in facts.links), *facts.links]
    for name in dict.fromkeys(order):
        kind = facts.links[name].get("kind", "")
        # The node's own keys describe the main bridge and its VLAN. A bond or VLAN used instead needs a table.
        own = name == where.main or name == where.carrier
        if own and (kind in ("bridge", "nic") or name != where.main):
            continue
        if not is_supported_interface_name(facts, name):
            made.add_note((), "other_link", link=name, kind=kind)
        elif kind == "bond":
            _add_interface_table(facts, made, kind, name, links.import_bond(facts, name), own)
        elif kind == "vlan":
            _add_interface_table(facts, made, kind, name, links.import_vlan(facts, name), own)
        elif kind == "bridge":
            _add_interface_table(facts, made, kind, name, _import_bridge(facts, name), own)
        elif any(not one.dynamic for one in facts.addresses if one.link == name):
            _add_interface_table(facts, made, "interface", name, {"name": name}, own)


def _import_bridge(facts: Facts, name: str) -> dict[str, Any]:
    port, *further = [*links.list_bridge_ports(facts, name), ""]
    table: dict[str, Any] = {"name": name, **({"port": port} if port else {})}
    table |= {"ports": further[:-1]} if further[:-1] else {}
    for key in ("masquerade", "routed"):
        if facts.configured.get(name, {}).get(key) and not port:
            table[key] = True
            break
    return table | links.import_bridge_options(facts, name)


def _add_interface_table(
    facts: Facts, made: ImportedNode, kind: str, name: str, table: dict[str, Any], own: bool
) -> None:
    """Add the TOML table for one network interface to an imported node.

    If `own` is true, the interface's addresses and MTU are already in the [[node]] table itself.
    """
    tables = made.table.setdefault(kind, [])
    tables.append(table)
    path = (kind, len(tables) - 1)
    if kind == "bond" and not own:
        for one in (one for one in facts.addresses if one.link == name):
            made.add_note(path, "address_there", address=one.value, link=name)
    elif not own:
        _import_addresses(facts, table, name, get_host_address(made.table))
    if not own:
        _import_mtu(facts, made, table, path, name)


def _import_mtu(facts: Facts, made: ImportedNode, table: dict[str, Any], path: Path, name: str) -> None:
    """Import an interface's MTU from the network configuration. Any other unusual MTU becomes a comment."""
    given, has = links.get_configured_mtu(facts, name), facts.links[name].get("mtu", "")
    if given is not None and (smaller := links.list_ports_with_smaller_mtu(facts, name, given)):
        made.add_note(path, "mtu_of_ports", link=name, mtu=given, ports=", ".join(smaller))
    elif given is not None and has in ("", str(given)):
        table["mtu"] = given
    elif has not in ("", "1500"):
        made.add_note(path, "mtu", link=name, mtu=has)


def _import_addresses(facts: Facts, table: dict[str, Any], link: str, known_as: str = "") -> None:
    """Import an interface's static IP addresses into its TOML table.

    The first IPv4 and IPv6 addresses become `address` and `address6`, and the rest go to `addresses`. The address
    `known_as` counts as the first.
    """
    further = []
    for version, key in ((4, "address"), (6, "address6")):
        static = sorted(
            _filter_static_addresses(facts.list_addresses(link, version)), key=lambda one: str(one.value.ip) != known_as
        )
        found = [str(one.value) for one in static]
        if found:
            table[key] = found[0]
        further += found[1:]
    if further:
        table["addresses"] = further


def _filter_static_addresses(addresses: Iterable[Address]) -> list[Address]:
    """Drop the IPv6 addresses that were configured automatically. An IPv4 lease is kept."""
    return [one for one in addresses if one.value.version == 4 or not one.dynamic]


def _import_static_routes(facts: Facts, made: ImportedNode, where: AddressLocation) -> None:
    """Import a node's static routes, except host routes to a gateway, which the generated scripts add themselves."""
    routers = {route.via for route in facts.routes}
    for route in facts.routes:
        if _is_main_default_route(route, where) or route.to in routers:
            continue
        try:
            table: dict[str, Any] = {"to": str(ipaddress.ip_network(route.to))}
        except ValueError:
            made.add_note((), "route", to=route.to, via=route.via, link=route.link)
            continue
        table["via"] = route.link if route.via == "-" else route.via
        # 1024 is the kernel's default metric for IPv6.
        if route.metric and not (":" in route.to and route.metric == 1024):
            table["metric"] = route.metric
        made.table.setdefault("route", []).append(table)


def _add_nic_comments(facts: Facts, made: ImportedNode) -> None:
    """Add a comment with the MAC address, driver and link state of each NIC."""
    for name, link in facts.links.items():
        if link.get("kind") == "nic":
            state = "nic_up" if link.get("carrier") == "1" else "nic_down"
            made.add_note((), state, nic=name, mac=link.get("mac", "-"), driver=link.get("driver", "-"))
