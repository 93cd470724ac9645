"""Renders a node's network as configuration files for etcnet, the ALT Linux network manager."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, list_forwarding_sysctls
from pvegen.network.common import list_masquerade_rules

if TYPE_CHECKING:
    from pvegen.describe.model.network import Network
    from pvegen.targets import sections

# The kernel's numbers for the bonding modes (Documentation/networking/bonding).
BOND_MODES = {
    "balance-rr": 0, "active-backup": 1, "balance-xor": 2, "broadcast": 3, "802.3ad": 4, "balance-tlb": 5,
    "balance-alb": 6,
}  # fmt: skip
# The shell function for each separator of `render_etcnet_lines`. A default precedes the line that modifies it.
_LINE_FUNCTIONS = {
    "?": "network_lines_if_new",
    "~": "network_lines_if_new_or_different",
    ":": "network_lines",
    "+": "network_lines_if_unset",
}


def render_etcnet_lines(node: NodeView, network: Network, domain: str, facts: sections.Network) -> list[str]:
    """Return a node's network configuration for etcnet (ALT Linux) as lines for the files in /etc/net/ifaces.

    Upper interfaces come first. The separator in each entry says when the line is written:

    - FILE:LINE is always written.
    - FILE?LINE is a default, written only into a new file.
    - FILE+LINE is a default that is also added to an existing file.
    - FILE~LINE is etcnet's own default, written only into a new file or to replace another value.
    """
    return [
        f"{interface.name}/{line}"
        for interface in reversed(node.interfaces)
        for line in _render_interface_files(interface, node, network, domain, facts)
    ]


def group_etcnet_lines(lines: list[str]) -> list[dict[str, str]]:
    """Return the result of `render_etcnet_lines` as one shell call for each file and separator.

    Each call has a `function`, a `path` and a `text`. On the node, `sort_options` restores the order of the lines.
    """
    files: dict[str, dict[str, str]] = {}
    for line in lines:
        file, separator, text = re.split(r"([:?+~])", line.partition("/")[2], maxsplit=1)
        texts = files.setdefault(f"/etc/net/ifaces/{line.partition('/')[0]}/{file}", {})
        texts[separator] = f"{texts.get(separator, '')}{text}\n"
    return [
        {"function": function, "path": path, "text": texts[separator]}
        for path, texts in files.items()
        for separator, function in _LINE_FUNCTIONS.items()
        if separator in texts
    ]


def render_masquerade_hook(node: NodeView, interface: Interface) -> list[str]:
    """Return the lines of the ifup-post script that sets up NAT for a bridge's guests, or [] if there is no NAT.

    etcnet (ALT Linux) has no other place for the rules of one interface: its own firewall, CONFIG_FW, applies to all
    interfaces (config-fw).
    """
    rules = list_masquerade_rules(node, interface)
    if not rules:
        return []
    lines = [
        "#!/bin/sh",
        # A stored marker, not wording: snippets/probe/etcnet.awk recognizes the hook by this line.
        f"# Guests on {interface.name} reach the world under the node's own address.",
        "PATH=/usr/sbin:/sbin:/usr/bin:/bin",
    ]
    for table, how, rule in rules:
        chain, _, match = rule.partition(" ")
        lines += [f"iptables -t {table} -C {rule} 2>/dev/null ||", f"    iptables -t {table} {how} {chain} {match}"]
    return lines


def _render_interface_files(
    interface: Interface, node: NodeView, network: Network, domain: str, facts: sections.Network
) -> list[str]:
    """Return the lines of one interface's configuration files for etcnet (ALT Linux).

    The file `options` comes last, because etcnet skips an interface until that file exists.
    """
    lines = []
    if interface.kind == "bridge":
        if facts["bridge_options"] == "brctl":
            lines += ["brctl?stp AUTO off", "brctl?setfd AUTO 0"]
        # process_sysctl_conf takes a key with a dot literally, and sysctl accepts both spellings.
        lines += [f"sysctl.conf:{format_sysctl_name(path)}=1" for path in list_forwarding_sysctls(node, interface)]
    if interface.mtu:
        lines.append(f"iplink:mtu {interface.mtu}")
    lines += [f"ipv4address:{line}" for line in format_ipv4address_lines(interface)]
    lines += [f"ipv6address:{address}" for address in interface.all_addresses if address.version == 6]
    for version in (4, 6):
        lines += [f"ipv{version}route:{line}" for line in format_route_lines(interface, version)]
    if interface.own and network.nameservers:
        lines.append("resolv.conf" + (f":search {' '.join(network.search)}" if network.search else f"?search {domain}"))
        lines += [f"resolv.conf:nameserver {server}" for server in network.nameservers]
    return lines + [f"options{line}" for line in format_options_lines(interface, facts)]


def format_sysctl_name(path: str) -> str:
    """Convert a path below /proc/sys to a sysctl name, keeping the slashes if an interface name has a dot."""
    return path if "." in path else path.replace("/", ".")


def format_ipv4address_lines(interface: Interface) -> list[str]:
    """Return the lines of the file `ipv4address`. A /31 or /32 network has no broadcast address.

    "broadcast" is spelled out, or etcnet would add it a second time on Ethernet interfaces. On other types it adds
    none.
    """
    return [
        f"{address} broadcast +" if address.network.prefixlen < 31 else str(address)
        for address in interface.all_addresses
        if address.version == 4
    ]


def format_route_lines(interface: Interface, version: int) -> list[str]:
    """Return the lines of the file `ipv4route` or `ipv6route`.

    A router outside the interface's subnets first gets a host route, because `onlink` works for IPv6 only from
    Linux 4.16 on.
    """
    gateway = interface.gateway if version == 4 else interface.gateway6
    ways = [way for way in interface.ways if way.to.version == version]
    outside = [way.via for way in ways if way.onlink]
    lines = []
    if gateway and not (interface.keep and version == 4):
        lines.append(f"default via {gateway}")
        if interface.has_only_single_host_networks(version) and not gateway.is_link_local:
            outside.insert(0, gateway)
    for way in ways:
        line = f"{way.to} via {way.via}" if way.via else str(way.to)
        lines.append(line + (f" metric {way.metric}" if way.metric else ""))
    return [*map(str, dict.fromkeys(outside)), *lines]


def format_options_lines(interface: Interface, facts: sections.Network) -> list[str]:
    """Return the lines of an interface's `options` file for etcnet (ALT Linux).

    Each line has a marker that says when it is written; see `render_etcnet_lines`.
    """
    versions = {one.version for one in [*interface.all_addresses, *(way.to for way in interface.ways)]}
    lines = [":BOOTPROTO=keep" if interface.keep else "~BOOTPROTO=static", "?CONFIG_WIRELESS=no"]
    lines.append(f"{'~' if interface.keep or 4 in versions else '?'}CONFIG_IPV4=yes")
    if interface.gateway6 or 6 in versions:
        lines.append(":CONFIG_IPV6=yes")
    if interface.lowers or interface.kind == "bridge":
        lines.append(f"{':' if interface.lowers else '~'}HOST='{' '.join(interface.lowers)}'")
    kind = {"nic": "eth", "bond": "bond", "vlan": "vlan", "bridge": "bri"}[interface.kind]
    # etcnet derives the type from a name like this (name2type in its functions).
    mark = "~" if re.fullmatch(f"{kind}[0-9].*", interface.name) else ":"
    # An interface that keeps its address may be of any type.
    lines += ["~ONBOOT=yes", f"{'?' if interface.keep and kind == 'eth' else mark}TYPE={kind}"]
    if interface.kind == "bond":
        lines += _format_bond_options(interface)
    if interface.kind == "vlan":
        lines.append(f":VID={interface.vlan_id}")
    if interface.kind == "bridge" and facts["bridge_options"] == "options":
        # An existing bridge without ports is left unchanged: nothing waits for a port to forward.
        lines.append(f"{'+' if interface.lowers else '?'}BRIDGE_OPTIONS='stp_state 0 forward_delay 0'")
    return lines


def _format_bond_options(interface: Interface) -> list[str]:
    """Return a bond's mode and options for etcnet, whose setup-bond sets a primary NIC only if the mode is a name."""
    policy, primary = interface.bond_hash, interface.bond_primary
    options = {"miimon": interface.bond_miimon, "xmit_hash_policy": policy, "primary": primary}
    words = {key: f"{key}={value}" for key, value in options.items() if value}
    # Options that the description does not specify are written only for a new bond.
    stated = [word for key, word in words.items() if key == "primary" or key.removeprefix("xmit_") in interface.stated]
    mode = interface.bond_mode if primary else BOND_MODES[interface.bond_mode]
    mark = ":" if "mode" in interface.stated else "?"
    lines = [f"{mark}BONDMODE={mode}", f"?BONDOPTIONS='{' '.join(words.values())}'"]
    return [*lines, f":BONDOPTIONS='{' '.join(stated)}'"] if stated else lines
