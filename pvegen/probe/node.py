"""Builds the [[node]] table of a running node. Settings that no key can express become comments, called notes.

- `facts`: what probe.sh has read on the node. `facts.links` has the running interfaces, and `facts.configured` their
  settings in the network files, where "further" names the options that are not imported.
- `location`: where the main address is. Its `carrier` has the address, such as vmbr0.20, and its `main` is the bridge
  or NIC, such as vmbr0.

A note with the path () belongs to the [[node]] table itself.
"""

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

_DEFAULT_IPV6_METRIC = 1024  # the kernel's


@dataclass
class ImportedNode:
    """A [[node]] table imported from a running node, with its comments indexed by key path within the table."""

    table: dict[str, Any] = field(default_factory=dict)
    notes: dict[Path, list[str]] = field(default_factory=dict)

    def add_note(self, message_id: str, *, path: Path = (), **values: object) -> None:
        """Attach a comment to the node's table, or to a key path in it. `values` fill the message's placeholders."""
        self.notes.setdefault(path, []).append(import_message(message_id, **values))


def import_node(facts: Facts, host_address: str, *, prefers_default_route: bool = False) -> ImportedNode:
    """Build a [[node]] table from the data collected on a running node whose name resolves to `host_address`.

    The main interface is the one with that address. With `prefers_default_route` it is the one with the default route,
    because no other can have a described gateway. The table may have no `nic` setting.
    """
    node = ImportedNode({"name": facts.node})
    address = find_routed_address(facts, host_address) if prefers_default_route else host_address
    location = find_main_address_interface(facts, address)
    if location is None:
        return node

    _import_main_interface(facts, node, location, address)
    if address != host_address:
        node.table["hosts_address"] = host_address
    _import_other_interfaces(facts, node, location)
    _import_static_routes(facts, node, location)

    for name, configured in facts.configured.items():
        if further := dict.fromkeys(configured.get("further", "").split()):
            node.add_note("further", link=name, options=", ".join(further))
    if on_loopback := facts.list_loopback_addresses():
        node.add_note("loopback", addresses=", ".join(on_loopback))
    _add_nic_comments(facts, node)
    return node


def get_host_address(table: dict[str, Any]) -> str:
    """Return the address of the node's name in an imported [[node]] table, or "" if the table has no address."""
    return str(table.get("hosts_address") or table.get("address", "")).partition("/")[0]


def list_imported_addresses(table: dict[str, Any]) -> list[str]:
    """Return the addresses of all interfaces in an imported [[node]] table, with their prefix lengths."""
    addresses = []
    for interface in (table, *table.get("interface", ()), *table.get("bridge", ()), *table.get("vlan", ())):
        addresses += [interface[key] for key in ("address", "address6") if key in interface]
        addresses += interface.get("addresses", ())
    return addresses


def _import_main_interface(facts: Facts, node: ImportedNode, location: AddressLocation, address: str) -> None:
    """Add the node's main addresses, gateways and DNS servers, and the interface that has them."""
    table, configured = node.table, facts.configured.get(location.carrier, {})
    _import_addresses(facts, table, location.carrier, address)
    has_lease = any(address.dynamic for address in facts.list_addresses(location.carrier, version=4))
    if configured.get("method") == "dhcp" or has_lease:
        table["hosts_address"] = table["address"].partition("/")[0]
        table["address"] = "keep"

    for route in facts.routes:
        key = "gateway6" if ":" in route.via else "gateway"
        if _is_main_default_route(route, location) and table["address"] != "keep":
            table.setdefault(key, route.via)
            if _has_custom_metric(route, is_ipv6=":" in route.via):
                node.add_note("metric", via=route.via, metric=route.metric)

    if facts.links[location.main]["kind"] == "bridge":
        table |= _import_bridge_ports(facts, location.main, first_key="nic")
        table |= links.import_bridge_options(facts, location.main)
    table |= location.keys
    _import_mtu(facts, node, table, path=(), name=location.main)
    _import_dns_servers(facts, node, configured)


def _import_dns_servers(facts: Facts, node: ImportedNode, configured: dict[str, str]) -> None:
    """Import the DNS servers from the network configuration, if they are in effect (which requires resolvconf).

    If it has none, they come from /etc/resolv.conf.
    """
    servers, search = (configured.get(f"dns-{name}", "").split() for name in ("nameservers", "search"))
    # etcnet would need a network restart to take over the servers of /etc/resolv.conf.
    if not servers and "/etc/altlinux-release" not in facts.release:
        import_resolv_conf(facts, node, keeps_other_servers=True)
        return

    if "name-servers" in facts.one and facts.one["name-servers"].split()[: len(servers)] != servers:
        node.add_note("other_servers", key="dns-nameservers", values=" ".join(servers))
        return
    if servers:
        node.table["nameservers"] = servers

    if "search-domains" in facts.one and not {*search} <= {*facts.one["search-domains"].split()}:
        node.add_note("other_search", values=" ".join(search))
        return
    if search:
        node.table["search"] = search


def import_resolv_conf(facts: Facts, node: ImportedNode, *, keeps_other_servers: bool) -> None:
    """Import the DNS servers that respond and the search domains, unless a program generates /etc/resolv.conf.

    Without `keeps_other_servers`, the node's script would rewrite a file that has more than the described servers.
    With it, the script keeps those that follow them.
    """
    servers, search = (facts.one.get(key, "").split() for key in ("name-servers", "search-domains"))
    if facts.one.get("resolver") != "static" or not servers:
        return

    silent = facts.lines["silent-name-server"]
    if silent:
        node.add_note("silent_servers", values=", ".join(silent))
    responding = [server for server in servers if server not in silent]
    if not responding:
        return
    can_omit_silent = keeps_other_servers and servers[: len(responding)] == responding
    if not all(map(_is_canonical_address, responding)) or (silent and not can_omit_silent):
        node.add_note("resolver_kept", values=", ".join(servers))
        return

    node.table["nameservers"] = responding
    # A description would spell a domain with a final dot or capitals differently, which changes the file.
    if search and all(domain == domain.lower().rstrip(".") for domain in search):
        node.table["search"] = search


def _is_canonical_address(text: str) -> bool:
    """Return whether a script would write this IP address in the same way."""
    try:
        return str(ipaddress.ip_address(text)) == text and "%" not in text
    except ValueError:
        return False


def _has_custom_metric(route: Route, *, is_ipv6: bool) -> bool:
    if is_ipv6 and route.metric == _DEFAULT_IPV6_METRIC:
        return False
    return route.metric != 0


def _is_main_default_route(route: Route, location: AddressLocation) -> bool:
    return route.to == "default" and route.link == location.carrier and route.via != "-"


def _import_other_interfaces(facts: Facts, node: ImportedNode, location: AddressLocation) -> None:
    """Add the tables for bonds, VLANs, additional bridges and NICs that have an address."""
    # Keep the order of the network files, which is also the order that scripts use.
    order = [*(name for name in facts.configured if name in facts.links), *facts.links]
    for name in dict.fromkeys(order):
        kind = facts.links[name].get("kind", "")
        # The node's own keys describe the main bridge and its VLAN. A bond or VLAN used instead needs a table.
        is_main = name == location.main or name == location.carrier
        if is_main and (kind in ("bridge", "nic") or name != location.main):
            continue
        if not is_supported_interface_name(facts, name):
            node.add_note("other_link", link=name, kind=kind)
        elif kind == "bond":
            _add_interface_table(facts, node, kind, name, links.import_bond(facts, name), is_main)
        elif kind == "vlan":
            _add_interface_table(facts, node, kind, name, links.import_vlan(facts, name), is_main)
        elif kind == "bridge":
            _add_interface_table(facts, node, kind, name, _import_bridge(facts, name), is_main)
        elif any(not address.dynamic for address in facts.addresses if address.link == name):
            _add_interface_table(facts, node, "interface", name, {"name": name}, is_main)


def _import_bridge_ports(facts: Facts, name: str, *, first_key: str) -> dict[str, Any]:
    """Return the first port of a bridge under `first_key`, and any others under `ports`."""
    ports = links.list_bridge_ports(facts, name)
    table: dict[str, Any] = {}
    if ports:
        table[first_key] = ports[0]
    if len(ports) > 1:
        table["ports"] = ports[1:]
    return table


def _import_bridge(facts: Facts, name: str) -> dict[str, Any]:
    table: dict[str, Any] = {"name": name, **_import_bridge_ports(facts, name, first_key="port")}
    for key in ("masquerade", "routed"):
        if facts.configured.get(name, {}).get(key) and "port" not in table:
            table[key] = True
            break
    return table | links.import_bridge_options(facts, name)


def _add_interface_table(
    facts: Facts, node: ImportedNode, kind: str, name: str, table: dict[str, Any], is_main: bool
) -> None:
    """Add the TOML table for one network interface to an imported node.

    If `is_main` is true, the interface's addresses and MTU are already in the [[node]] table itself.
    """
    tables = node.table.setdefault(kind, [])
    tables.append(table)
    if is_main:
        return

    path = (kind, len(tables) - 1)
    if kind == "bond":
        for address in facts.addresses:
            if address.link == name:
                node.add_note("address_there", path=path, address=address.value, link=name)
    else:
        _import_addresses(facts, table, name, get_host_address(node.table))
    _import_mtu(facts, node, table, path, name)


def _import_mtu(facts: Facts, node: ImportedNode, table: dict[str, Any], path: Path, name: str) -> None:
    """Import an interface's MTU from the network configuration. Any other unusual MTU becomes a comment."""
    configured, running = links.get_configured_mtu(facts, name), facts.links[name].get("mtu", "")
    if configured is not None and (smaller := links.list_ports_with_smaller_mtu(facts, name, configured)):
        node.add_note("mtu_of_ports", path=path, link=name, mtu=configured, ports=", ".join(smaller))
    elif configured is not None and running in ("", str(configured)):
        table["mtu"] = configured
    elif running not in ("", "1500"):
        node.add_note("mtu", path=path, link=name, mtu=running)


def _import_addresses(facts: Facts, table: dict[str, Any], link: str, preferred: str = "") -> None:
    """Import an interface's static IP addresses into its TOML table.

    The first IPv4 and IPv6 addresses become `address` and `address6`, and the rest go to `addresses`. The address
    `preferred` counts as the first.
    """
    further = []
    for version, key in ((4, "address"), (6, "address6")):
        static = sorted(
            _filter_static_addresses(facts.list_addresses(link, version=version)),
            key=lambda address: str(address.value.ip) != preferred,
        )
        addresses = [str(address.value) for address in static]
        if addresses:
            table[key] = addresses[0]
        further += addresses[1:]
    if further:
        table["addresses"] = further


def _filter_static_addresses(addresses: Iterable[Address]) -> list[Address]:
    """Drop the IPv6 addresses that were configured automatically. An IPv4 lease is kept."""
    return [address for address in addresses if address.value.version == 4 or not address.dynamic]


def _import_static_routes(facts: Facts, node: ImportedNode, location: AddressLocation) -> None:
    """Import a node's static routes, except host routes to a gateway, which the generated scripts add themselves."""
    routers = {route.via for route in facts.routes}
    for route in facts.routes:
        if _is_main_default_route(route, location) or route.to in routers:
            continue
        try:
            table: dict[str, Any] = {"to": str(ipaddress.ip_network(route.to))}
        except ValueError:
            node.add_note("route", to=route.to, via=route.via, link=route.link)
            continue
        table["via"] = route.link if route.via == "-" else route.via
        if _has_custom_metric(route, is_ipv6=":" in route.to):
            table["metric"] = route.metric
        node.table.setdefault("route", []).append(table)


def _add_nic_comments(facts: Facts, node: ImportedNode) -> None:
    """Add a comment with the MAC address, driver and link state of each NIC."""
    for name, link in facts.links.items():
        if link.get("kind") == "nic":
            state = "nic_up" if link.get("carrier") == "1" else "nic_down"
            node.add_note(state, nic=name, mac=link.get("mac", "-"), driver=link.get("driver", "-"))
