"""What the files of every manager of the network have in common."""

from __future__ import annotations

import re
from typing import Any

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.shell import quote


def format_resolv_conf(view: View) -> list[str]:
    """Lines of a resolv.conf; none where the description states no name servers."""
    network = view.description.network
    if not network.nameservers:
        return []
    search = network.search or (view.description.cluster.domain,)
    return ["search " + " ".join(search)] + [f"nameserver {server}" for server in network.nameservers]


def list_forwarding_sysctls(node: NodeView, interface: Interface) -> list[str]:
    """The kernel's settings, below /proc/sys, that have it route between guests on a bridge and the world.

    Guests with addresses of the node's own network are found by others because the node answers for them (proxy_arp;
    PVE's manual, "Routed Configuration").
    """
    if not (interface.masquerade or interface.routed):
        return []
    found = ["net/ipv4/ip_forward"] if interface.address else []
    if interface.routed and interface.address:
        found.append(f"net/ipv4/conf/{node.main.name}/proxy_arp")
    if interface.address6:
        found.append("net/ipv6/conf/all/forwarding")
    return found


def list_masquerade_rules(node: NodeView, interface: Interface) -> list[tuple[str, str, str]]:
    """The rules of iptables that masquerade guests on a bridge: table, how it is added, and the rule.

    The second one lets the guests' own firewall see their connections apart from the masqueraded ones (PVE's manual,
    "Masquerading (NAT) with iptables").
    """
    if not (interface.masquerade and interface.address):
        return []
    return [
        ("nat", "-A", f"POSTROUTING -s {interface.address.network} -o {node.main.name} -j MASQUERADE"),
        ("raw", "-I", "PREROUTING -i fwbr+ -j CT --zone 1"),
    ]


def list_nic_macs(node: NodeView) -> list[str]:
    """The NICs that the description knows by their MAC addresses."""
    return [interface.name for interface in node.interfaces if interface.kind == "nic" and ":" in interface.name]


def replace_macs_with_nic_names(value: Any, known: list[str]) -> Any:
    """A value for a snippet in which the name that a NIC has on the node stands for its MAC address, at any depth."""
    if isinstance(value, str):
        for mac in known:
            value = re.sub(f"(?<![0-9a-f:]){mac}(?![0-9a-f:])", quote.make_nic_placeholder(mac), value)
        return value
    if isinstance(value, dict):
        return {name: replace_macs_with_nic_names(item, known) for name, item in value.items()}
    return [replace_macs_with_nic_names(item, known) for item in value] if isinstance(value, (list, tuple)) else value
