"""A site's packet filters, as rules of iptables for incoming packets."""

from __future__ import annotations

import subprocess
from collections.abc import Collection, Sequence

from .description import GATEWAY, MIRROR
from .spec import SiteSpec

BEFORE_SERVERS = {
    "gateway.no-ping": f"-d {GATEWAY} -p icmp",
    "dns.silent": f"-d {GATEWAY} -p udp --dport 53",
    "packages.silent": f"-d {MIRROR}",
}
BETWEEN_NODES = {
    "filter.ping": "-p icmp",
    "filter.udp": "-p udp --dport 5404:5412",
    "filter.ssh": "-p tcp --dport 22",
    "filter.web": "-p tcp --dport 8006",
    "filter.ntp": "-p udp --dport 123",
    "cable.filtered": "-p udp --dport 5404:5412",
    "mtu.jumbo-dropped": "-m length --length 1501:",
    "mtu.tunnel": "-m length --length 1401:",
}
"""{condition: the packets that are lost between the last node and the others}"""


def list_server_rules(spec: SiteSpec) -> list[str]:
    return [f"{match} -j DROP" for condition, match in BEFORE_SERVERS.items() if spec.has(condition)]


def list_node_rules(spec: SiteSpec, name: str, conditions: Collection[str]) -> list[str]:
    """Returns one node's rules for these conditions. Only those of the dimension "filter" reject, or are one-way."""
    *others, last = spec.addresses
    peers, incoming = (others, "to-last") if name == last else ([last], "from-last")
    rules = []
    for condition in conditions:
        match, target = BETWEEN_NODES[condition], "DROP"
        if condition.startswith("filter."):
            if spec["direction"] not in ("both", incoming):
                continue
            target = _get_target(spec["action"], match)
        addresses = spec.link_addresses if condition == "cable.filtered" else spec.addresses
        rules += [f"-s {addresses[peer]} {match} -j {target}" for peer in peers]
    return rules


def _get_target(action: str, match: str) -> str:
    if action == "drop":
        return "DROP"
    if action == "prohibit":
        return "REJECT --reject-with icmp-admin-prohibited"
    return "REJECT --reject-with tcp-reset" if "tcp" in match else "REJECT --reject-with icmp-port-unreachable"


def load_rules(enter: Sequence[str], rules: Sequence[str]) -> None:
    """Gives a network namespace exactly these rules. Only the raw table sees fragments, and it cannot reject."""
    dropping = [f"-A PREROUTING {rule}" for rule in rules if rule.endswith("DROP")]
    rejecting = [f"-A INPUT {rule}" for rule in rules if not rule.endswith("DROP")]
    lines = ["*raw", *dropping, "COMMIT", "*filter", *rejecting, "COMMIT\n"]
    subprocess.run([*enter, "iptables-restore"], input="\n".join(lines), text=True, check=True)
