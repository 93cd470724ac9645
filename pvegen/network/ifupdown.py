"""Renders a node's network as stanzas for ifupdown2, classic ifupdown and the Proxmox VE web interface.

The format is that of interfaces(5). snippets/network/README.md explains how a script merges them into the node's file.
An interface's lowers are its ports, or the parent of a VLAN. `stated` has the keys that the description sets.
`own` marks the interface with the node's main address, and `ways` are static routes.
"""

from ipaddress import ip_interface

from pvegen.describe.derivation.interface_view import Interface, InterfaceRoute
from pvegen.describe.derivation.views import NodeView, View, list_forwarding_sysctls
from pvegen.network.common import format_resolv_conf, list_masquerade_rules


def render_interfaces_file(view: View, node: NodeView, *, whole: bool = True) -> list[str]:
    """Return the stanzas of /etc/network/interfaces for a node's described interfaces.

    The pseudo-method "keep" means that the interface keeps its existing address. If `whole` is false, the empty stanzas
    of ports are left out.
    """
    lines: list[str] = []
    lowers = {*interface.lowers for interface in node.interfaces}
    for interface in node.interfaces:
        stanza = _render_stanza(view, node, interface, interface.name in lowers)
        if whole or len(stanza) > 1:
            lines += ["", *stanza] if lines else stanza
    return lines


# Marks a default: a line that is written only for a new interface, and never replaces an existing one.
IF_NEW = " # if new"

# The only option names that an old pve-common recognizes (INotify.pm of 2013). It does not accept a prefix length
# either. The current names came for ifupdown2, after 5.0-34 of 2018 (pve-common's changelog).
_LEGACY_OPTION_NAMES = {
    "bridge-ports": "bridge_ports", "bridge-stp": "bridge_stp", "bridge-fd": "bridge_fd", "bond-slaves": "slaves",
    "bond-miimon": "bond_miimon", "bond-mode": "bond_mode", "bond-xmit-hash-policy": "bond_xmit_hash_policy",
}  # fmt: skip


def render_legacy_interfaces_file(view: View, node: NodeView) -> list[str]:
    """Return /etc/network/interfaces in the form that Proxmox VE reads with pve-common before 4.0.63.

    Those versions only read the file and run none of its commands.
    """
    lines = ["auto lo", "iface lo inet loopback", "", *render_interfaces_file(view, node)]
    lines = [line.partition(" # ")[0].replace(" inet keep", " inet manual") for line in lines]
    return [*convert_to_legacy_syntax(line) for line in lines if "post-up " not in line]


def convert_to_legacy_syntax(line: str) -> list[str]:
    """Convert one line for pve-common before 4.0.63: old option names, and a netmask instead of a prefix length."""
    option, _, value = line.strip().partition(" ")
    if option == "address":
        address = ip_interface(value)
        mask = address.netmask if address.version == 4 else address.network.prefixlen
        return [f"\taddress {address.ip}", f"\tnetmask {mask}"]
    return [line.replace(option, _LEGACY_OPTION_NAMES[option], 1)] if option in _LEGACY_OPTION_NAMES else [line]


def _render_stanza(view: View, node: NodeView, interface: Interface, is_lower: bool) -> list[str]:
    """Return the stanzas of one interface. `is_lower` says whether it is a port or the parent of a VLAN."""
    if interface.keep:
        method = "keep"
    elif interface.address:
        method = "static"
    else:
        method = "manual"

    # Like Proxmox VE, omit `auto` for a NIC without an address: its bridge, bond or VLAN brings it up. An MTU needs
    # `auto`, because it is applied only with the stanza, and classic ifupdown does not pass it down from a VLAN.
    is_started_by_upper = is_lower and interface.kind == "nic" and method == "manual" and not interface.mtu
    post_up_by_ip_version = _list_post_up_commands(node, interface)
    lines = [] if is_started_by_upper else [f"auto {interface.name}"]
    lines.append(f"iface {interface.name} inet {method}")
    if interface.address and not interface.keep:
        lines.append(f"\taddress {interface.address}")
        if interface.gateway:
            lines.append(f"\tgateway {interface.gateway}")
    lines += [f"\t{option}" for option in _list_bridge_bond_or_vlan_options(interface)]
    if interface.mtu:
        lines.append(f"\tmtu {interface.mtu}")
    if interface.own:
        lines += _format_dns_options(view)
    lines += post_up_by_ip_version[4]

    if interface.address6:
        lines += ["", f"iface {interface.name} inet6 static", f"\taddress {interface.address6}"]
        if interface.gateway6:
            lines.append(f"\tgateway {interface.gateway6}")
    return lines + post_up_by_ip_version[6]


def _list_post_up_commands(node: NodeView, interface: Interface) -> dict[int, list[str]]:
    """Return the post-up lines of an interface by IP version. Each command can safely run twice.

    Additional addresses are commands too, because the web interface keeps only the last `address` of a stanza, but all
    `post-up` lines (__read_etc_network_interfaces in PVE/Network/Interfaces.pm).
    """
    name = interface.name
    lines: dict[int, list[str]] = {4: [], 6: []}

    def add_command(ip_version: int, command: str) -> None:
        lines[ip_version].append(f"\tpost-up {command}")

    for address in interface.addresses:
        add_command(address.version, f"ip address replace {address} dev {name}")
    for route in interface.ways:
        add_command(route.to.version, _format_route_command(name, route))
    for path in list_forwarding_sysctls(node, interface):
        add_command(6 if "ipv6" in path else 4, f"echo 1 >/proc/sys/{path}")
    for table, action, rule in list_masquerade_rules(node, interface):
        add_command(4, f"iptables -t {table} -C {rule} 2>/dev/null || iptables -t {table} {action} {rule}")

    if not interface.address6:  # there is no inet6 stanza
        return {4: lines[4] + lines[6], 6: []}
    return lines


def _format_route_command(interface_name: str, route: InterfaceRoute) -> str:
    words = ["ip" if route.to.version == 4 else "ip -6", f"route replace {route.to}"]
    if route.via:
        words.append(f"via {route.via}")
    words.append(f"dev {interface_name}")
    if route.onlink:
        words.append("onlink")
    if route.metric:
        words.append(f"metric {route.metric}")
    return " ".join(words)


def _format_dns_options(view: View) -> list[str]:
    """Return the dns- options that resolvconf's hook reads, with all servers on one line."""
    lines = format_resolv_conf(view)
    if not lines:
        return []
    search_line, *server_lines = lines
    servers = [line.removeprefix("nameserver ") for line in server_lines]
    return [
        "\tdns-nameservers " + " ".join(servers),
        f"\tdns-{search_line}{_get_default_line_marker(view.description.network.search)}",
    ]


def _get_default_line_marker(stated: object) -> str:
    """Return the suffix that marks a configuration line as only a default, or "" if the user set the value."""
    return "" if stated else IF_NEW


def _list_bridge_bond_or_vlan_options(interface: Interface) -> list[str]:
    """Return the options that make the interface a bridge, a bond or a VLAN."""
    stated = interface.stated
    if interface.kind == "bridge":
        ports = " ".join(interface.lowers)
        lines = [f"bridge-ports {ports or 'none'}", f"bridge-stp off{IF_NEW}", f"bridge-fd 0{IF_NEW}"]
        if interface.vlan_aware:
            lines.append("bridge-vlan-aware yes")
            lines.append(f"bridge-vids {interface.vlans}{_get_default_line_marker('vlans' in stated)}")
        elif "vlan_aware" in stated:
            lines.append("bridge-vlan-aware no")
        return lines

    if interface.kind == "bond":
        lines = [
            "bond-slaves " + " ".join(interface.lowers),
            f"bond-miimon {interface.bond_miimon}{_get_default_line_marker('miimon' in stated)}",
            f"bond-mode {interface.bond_mode}{_get_default_line_marker('mode' in stated)}",
        ]
        if interface.bond_primary:
            lines.append(f"bond-primary {interface.bond_primary}")
        if interface.bond_hash:
            marker = _get_default_line_marker("hash_policy" in stated)
            lines.append(f"bond-xmit-hash-policy {interface.bond_hash}{marker}")
        return lines

    if interface.kind == "vlan":
        return [f"vlan-raw-device {interface.lowers[0]}{IF_NEW}", f"vlan-id {interface.vlan_id}{IF_NEW}"]
    return []
