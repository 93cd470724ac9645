"""Renders a node's network as configuration files for etcnet, the ALT Linux network manager.

An interface's lowers are its ports, or the parent of a VLAN. With `keep`, it keeps the address that it has on the node.
`stated` has the keys that the description sets explicitly. `facts` describes the target's version of etcnet.
`own` marks the interface with the node's main address, and `ways` are static routes.
"""

import re

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, list_forwarding_sysctls
from pvegen.network.common import list_masquerade_rules
lazy from pvegen.describe.model.network import Network
lazy from pvegen.targets import sections

# The kernel's numbers for the bonding modes (Documentation/networking/bonding).
BOND_MODES = {
    "balance-rr": 0, "active-backup": 1, "balance-xor": 2, "broadcast": 3, "802.3ad": 4, "balance-tlb": 5,
    "balance-alb": 6,
}  # fmt: skip

# Each line is rendered as FILE, a separator, and TEXT. The separator says when the node writes the text into the file.
_ALWAYS = ":"
_IF_NEW = "?"  # a default, only for a new file
_IF_UNSET = "+"  # a default that is also added to an existing file
_IF_NEW_OR_DIFFERENT = "~"  # etcnet's own default, only for a new file or to replace another value
# The shell function for each separator. A default precedes the line that modifies it.
_LINE_FUNCTIONS = {
    _IF_NEW: "network_lines_if_new",
    _IF_NEW_OR_DIFFERENT: "network_lines_if_new_or_different",
    _ALWAYS: "network_lines",
    _IF_UNSET: "network_lines_if_unset",
}


def render_etcnet_lines(node: NodeView, network: Network, domain: str, facts: sections.Network) -> list[str]:
    """Return a node's network configuration for etcnet (ALT Linux) as lines for the files in /etc/net/ifaces.

    An example is "vmbr0/options:TYPE=bri". Upper interfaces come first.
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
        interface_name, _, file_line = line.partition("/")
        file, separator, text = re.split(r"([:?+~])", file_line, maxsplit=1)
        texts = files.setdefault(f"/etc/net/ifaces/{interface_name}/{file}", {})
        texts[separator] = texts.get(separator, "") + text + "\n"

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
    for table, action, rule in rules:
        lines += [f"iptables -t {table} -C {rule} 2>/dev/null ||", f"    iptables -t {table} {action} {rule}"]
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
        if network.search:
            lines.append(f"resolv.conf:search {' '.join(network.search)}")
        else:
            lines.append(f"resolv.conf?search {domain}")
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
    routes = [route for route in interface.ways if route.to.version == version]
    outside_routers = [route.via for route in routes if route.onlink]
    lines = []
    if gateway and not (interface.keep and version == 4):
        lines.append(f"default via {gateway}")
        if interface.has_only_single_host_networks(version) and not gateway.is_link_local:
            outside_routers.insert(0, gateway)
    for route in routes:
        line = f"{route.to} via {route.via}" if route.via else str(route.to)
        lines.append(line + (f" metric {route.metric}" if route.metric else ""))
    return [*map(str, dict.fromkeys(outside_routers)), *lines]


def format_options_lines(interface: Interface, facts: sections.Network) -> list[str]:
    """Return the lines of an interface's `options` file for etcnet (ALT Linux).

    Each line starts with its separator.
    """
    ip_versions = {address.version for address in interface.all_addresses}
    ip_versions |= {route.to.version for route in interface.ways}
    uses_ipv4 = interface.keep or 4 in ip_versions
    lines = [
        (_ALWAYS, "BOOTPROTO=keep") if interface.keep else (_IF_NEW_OR_DIFFERENT, "BOOTPROTO=static"),
        (_IF_NEW, "CONFIG_WIRELESS=no"),
        (_IF_NEW_OR_DIFFERENT if uses_ipv4 else _IF_NEW, "CONFIG_IPV4=yes"),
    ]
    if interface.gateway6 or 6 in ip_versions:
        lines.append((_ALWAYS, "CONFIG_IPV6=yes"))

    if interface.lowers:
        lines.append((_ALWAYS, f"HOST='{' '.join(interface.lowers)}'"))
    elif interface.kind == "bridge":
        lines.append((_IF_NEW_OR_DIFFERENT, "HOST=''"))
    lines.append((_IF_NEW_OR_DIFFERENT, "ONBOOT=yes"))
    lines.append(_format_type_option(interface))

    if interface.kind == "bond":
        lines += _format_bond_options(interface)
    if interface.kind == "vlan":
        lines.append((_ALWAYS, f"VID={interface.vlan_id}"))
    if interface.kind == "bridge" and facts["bridge_options"] == "options":
        # An existing bridge without ports is left unchanged: nothing waits for a port to forward.
        lines.append((_IF_UNSET if interface.lowers else _IF_NEW, "BRIDGE_OPTIONS='stp_state 0 forward_delay 0'"))
    return [separator + text for separator, text in lines]


def _format_type_option(interface: Interface) -> tuple[str, str]:
    etcnet_type = {"nic": "eth", "bond": "bond", "vlan": "vlan", "bridge": "bri"}[interface.kind]
    text = f"TYPE={etcnet_type}"
    # An interface that keeps its address may be of any type.
    if interface.keep and interface.kind == "nic":
        return _IF_NEW, text
    # etcnet derives the type from a name like this (name2type in its functions).
    if re.fullmatch(f"{etcnet_type}[0-9].*", interface.name):
        return _IF_NEW_OR_DIFFERENT, text
    return _ALWAYS, text


def _format_bond_options(interface: Interface) -> list[tuple[str, str]]:
    """Return a bond's mode and options for etcnet, whose setup-bond sets a primary NIC only if the mode is a name."""
    policy, primary = interface.bond_hash, interface.bond_primary
    mode = interface.bond_mode if primary else BOND_MODES[interface.bond_mode]
    lines = [(_ALWAYS if "mode" in interface.stated else _IF_NEW, f"BONDMODE={mode}")]

    # Options that the description does not specify are written only for a new bond.
    options = {"miimon": interface.bond_miimon, "xmit_hash_policy": policy, "primary": primary}
    words = {key: f"{key}={value}" for key, value in options.items() if value}
    stated = [word for key, word in words.items() if key == "primary" or key.removeprefix("xmit_") in interface.stated]
    lines.append((_IF_NEW, f"BONDOPTIONS='{' '.join(words.values())}'"))
    if stated:
        lines.append((_ALWAYS, f"BONDOPTIONS='{' '.join(stated)}'"))
    return lines
