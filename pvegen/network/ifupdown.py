"""The network of a node as ifupdown2, classic ifupdown and PVE's web interface are to read it.

Facts: interfaces(5) of ifupdown2 and "Network: which subsystem owns vmbr0".
"""

from __future__ import annotations

from ipaddress import ip_interface

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.network.common import format_resolv_conf, list_forwarding_sysctls, list_masquerade_rules


def render_interfaces_file(view: View, node: NodeView, *, whole: bool = True) -> list[str]:
    """The described stanzas of /etc/network/interfaces; the method "keep" takes over the address that is there.

    whole: also those that say nothing, of ports without options.
    """
    lines: list[str] = []
    lowers = {lower for interface in node.interfaces for lower in interface.lowers}
    for interface in node.interfaces:
        stanza = _render_stanza(view, node, interface, interface.name in lowers)
        if whole or len(stanza) > 1:
            lines += ["", *stanza] if lines else stanza
    return lines


# Behind a line for an interface that has no stanza yet: what nobody states stays on one that is there.
NEW = " # if new"

# What a pve-common that needs the mirror knows an option by, and by nothing else: an option
# by another name is none of the bridge's or bond's. Nor does it take a length behind an
# address. Its INotify.pm of 2013 has these alone; the names of today came after 5.0-34 of 2018,
# for ifupdown2 (pve-common's changelog).
_LEGACY_OPTION_NAMES = {
    "bridge-ports": "bridge_ports", "bridge-stp": "bridge_stp", "bridge-fd": "bridge_fd", "bond-slaves": "slaves",
    "bond-miimon": "bond_miimon", "bond-mode": "bond_mode", "bond-xmit-hash-policy": "bond_xmit_hash_policy",
}  # fmt: skip


def render_legacy_interfaces_file(view: View, node: NodeView) -> list[str]:
    """/etc/network/interfaces, as a pve-common before 4.0.63 reads it; nobody runs commands of it."""
    lines = ["auto lo", "iface lo inet loopback", "", *render_interfaces_file(view, node)]
    lines = [line.partition(" # ")[0].replace(" inet keep", " inet manual") for line in lines]
    return [line for today in lines if "post-up " not in today for line in convert_to_legacy_syntax(today)]


def convert_to_legacy_syntax(line: str) -> list[str]:
    """One line of today's as the lines that it was then."""
    option, _, value = line.strip().partition(" ")
    if option == "address":
        address = ip_interface(value)
        mask = address.netmask if address.version == 4 else address.network.prefixlen
        return [f"\taddress {address.ip}", f"\tnetmask {mask}"]
    return [line.replace(option, _LEGACY_OPTION_NAMES[option], 1)] if option in _LEGACY_OPTION_NAMES else [line]


def _render_stanza(view: View, node: NodeView, interface: Interface, is_lower: bool) -> list[str]:
    """The stanzas of one interface; is_lower: whether another one stands on it."""
    method = "keep" if interface.keep else "static" if interface.address else "manual"
    # As PVE itself writes it: a NIC without address is brought up by what stands on it, but the MTU of its stanza
    # only with the stanza; nor does classic ifupdown give it to what a VLAN stands on.
    bare = is_lower and interface.kind == "nic" and method == "manual" and not interface.mtu
    commands = _list_post_up_commands(node, interface)
    lines = [] if bare else [f"auto {interface.name}"]
    lines.append(f"iface {interface.name} inet {method}")
    if interface.address and not interface.keep:
        lines.append(f"\taddress {interface.address}")
        if interface.gateway:
            lines.append(f"\tgateway {interface.gateway}")
    lines += [f"\t{option}" for option in _list_link_options(interface)]
    if interface.mtu:
        lines.append(f"\tmtu {interface.mtu}")
    if interface.own:
        lines += _format_dns_options(view)
    lines += commands[4]
    if interface.address6:
        lines += ["", f"iface {interface.name} inet6 static", f"\taddress {interface.address6}"]
        if interface.gateway6:
            lines.append(f"\tgateway {interface.gateway6}")
    return lines + commands[6]


def _list_post_up_commands(node: NodeView, interface: Interface) -> dict[int, list[str]]:
    """What an interface has beyond the options of its stanzas, by IP version: commands, which can be given again.

    The web interface keeps the last `address` of a stanza alone (__read_etc_network_interfaces of
    PVE/Network/Interfaces.pm), and all `post-up` lines.
    """
    name = interface.name
    found: dict[int, list[str]] = {4: [], 6: []}
    for address in interface.addresses:
        found[address.version].append(f"post-up ip address replace {address} dev {name}")
    for way in interface.ways:
        words = [f"via {way.via}"] if way.via else []
        words += [f"dev {name}", *(["onlink"] if way.onlink else []), *([f"metric {way.metric}"] if way.metric else [])]
        ip = "ip" if way.to.version == 4 else "ip -6"
        found[way.to.version].append(f"post-up {ip} route replace {way.to} {' '.join(words)}")
    for path in list_forwarding_sysctls(node, interface):
        found[6 if "ipv6" in path else 4].append(f"post-up echo 1 >/proc/sys/{path}")
    for table, how, rule in list_masquerade_rules(node, interface):
        chain, _, match = rule.partition(" ")
        test = f"iptables -t {table} -C {rule} 2>/dev/null"
        found[4].append(f"post-up {test} || iptables -t {table} {how} {chain} {match}")
    if not interface.address6:
        found = {4: found[4] + found[6], 6: []}
    return {version: [f"\t{command}" for command in commands] for version, commands in found.items()}


def _format_dns_options(view: View) -> list[str]:
    """Name servers as resolvconf's hook of ifupdown2 takes them: one line of all."""
    lines = format_resolv_conf(view)
    if not lines:
        return []
    servers = [line.split(" ", 1)[1] for line in lines[1:]]
    return [
        "\tdns-nameservers " + " ".join(servers),
        f"\tdns-{lines[0]}{_mark_if_default(view.description.network.search)}",
    ]


def _mark_if_default(stated: object) -> str:
    """What stands behind a line whose value is the description's, or only ours for a new interface."""
    return "" if stated else NEW


def _list_link_options(interface: Interface) -> list[str]:
    """What makes the interface a bridge, a bond or a VLAN."""
    stated = interface.stated
    if interface.kind == "bridge":
        ports = " ".join(interface.lowers)
        lines = [f"bridge-ports {ports or 'none'}", f"bridge-stp off{NEW}", f"bridge-fd 0{NEW}"]
        if interface.vlan_aware:
            return [
                *lines,
                "bridge-vlan-aware yes",
                f"bridge-vids {interface.vlans}{_mark_if_default('vlans' in stated)}",
            ]
        return [*lines, "bridge-vlan-aware no"] if "vlan_aware" in stated else lines
    if interface.kind == "bond":
        lines = [
            "bond-slaves " + " ".join(interface.lowers),
            f"bond-miimon {interface.bond_miimon}{_mark_if_default('miimon' in stated)}",
            f"bond-mode {interface.bond_mode}{_mark_if_default('mode' in stated)}",
        ]
        lines += [f"bond-primary {interface.bond_primary}"] if interface.bond_primary else []
        policy = f"bond-xmit-hash-policy {interface.bond_hash}{_mark_if_default('hash_policy' in stated)}"
        return [*lines, policy] if interface.bond_hash else lines
    if interface.kind == "vlan":
        return [f"vlan-raw-device {interface.lowers[0]}{NEW}", f"vlan-id {interface.vlan_id}{NEW}"]
    return []
