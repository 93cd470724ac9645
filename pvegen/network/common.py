"""Network settings that are the same for etcnet and ifupdown."""

import re
from typing import Any

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView, View
from pvegen.shell import quote


def format_resolv_conf(view: View) -> list[str]:
    """Return the lines of resolv.conf, or none if the description specifies no DNS servers."""
    network = view.description.network
    if not network.nameservers:
        return []
    search = network.search or (view.description.cluster.domain,)
    return ["search " + " ".join(search)] + [f"nameserver {server}" for server in network.nameservers]


def list_masquerade_rules(node: NodeView, interface: Interface) -> list[tuple[str, str, str]]:
    """Return the iptables rules that masquerade the guests on this bridge, as (table, -A or -I, rule).

    The second rule gives the guests' firewall its own conntrack zone (Proxmox VE manual, "Masquerading (NAT) with
    iptables").
    """
    if not (interface.masquerade and interface.address):
        return []
    return [
        ("nat", "-A", f"POSTROUTING -s {interface.address.network} -o {node.main.name} -j MASQUERADE"),
        ("raw", "-I", "PREROUTING -i fwbr+ -j CT --zone 1"),
    ]


def list_nic_macs(node: NodeView) -> list[str]:
    """Return the MAC addresses of the NICs that the description identifies by MAC address instead of by name."""
    return [interface.name for interface in node.interfaces if interface.kind == "nic" and ":" in interface.name]


def replace_macs_with_nic_names(value: Any, macs: list[str]) -> Any:
    """Replace these MAC addresses anywhere in a nested value with placeholders, which become NIC names on the node."""
    if isinstance(value, str):
        for mac in macs:
            value = re.sub(f"(?<![0-9a-f:]){mac}(?![0-9a-f:])", quote.make_nic_placeholder(mac), value)
        return value
    if isinstance(value, dict):
        return {name: replace_macs_with_nic_names(item, macs) for name, item in value.items()}
    return [replace_macs_with_nic_names(item, macs) for item in value] if isinstance(value, (list, tuple)) else value
