"""Template values for the step that restricts access to the web interface."""

import ipaddress
from collections.abc import Iterable
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.targets import Target

# Loopback is always allowed, because Proxmox VE's tools and the node scripts use the local API.
_LOOPBACK = ("127.0.0.0/8", "::1/128")
_IPV4_MAPPED = ipaddress.IPv6Network("::ffff:0:0/96")
"""IPv4-mapped addresses. pveproxy does not start if an IPv6 network includes them (normalize_v4_in_v6)."""
_IPV6 = tuple(map(ipaddress.IPv6Network, ("2000::/3", "fc00::/7", "fe80::/10")))
"""The IPv6 unicast ranges that hosts use."""


def plan_web_access(view: View, _: Target, node: NodeView) -> list[Step]:
    """Return the step `web`, if a restriction is described.

    All nodes are always allowed, because each one proxies API requests to the others.
    """
    web = view.description.web
    if not web.is_restricted:
        return []

    nodes = [ipaddress.ip_network(address) for address in view.list_member_addresses()]
    allow = [*_LOOPBACK, *normalize_pveproxy_networks([*web.allow, *nodes])]
    policy, deny = web.effective_policy, normalize_pveproxy_networks(web.deny)

    lines = [f'ALLOW_FROM="{",".join(allow)}"', f'DENY_FROM="{",".join(deny)}"', f'POLICY="{policy}"']
    values: dict[str, Any] = {"allow": " ".join(allow), "deny": " ".join(deny), "policy": policy}
    values["text"] = "\n".join(lines) + "\n"
    # The build cannot check an address that only DNS has.
    values["has_unknown_address"] = view.is_cluster and node.host_address is None
    return [Step(name="web", snippet="web", values=values)]


def normalize_pveproxy_networks(networks: Iterable[Any]) -> list[str]:
    """Convert networks to a form that pveproxy accepts, and remove duplicates."""
    texts = [str(part) for network in networks for part in _avoid_mapped_addresses(network)]
    return list(dict.fromkeys(texts))


def _avoid_mapped_addresses(network: Any) -> list[Any]:
    """Return the networks that replace one with IPv4-mapped addresses. Any other network stays as it is."""
    if network.version != 6 or not network.overlaps(_IPV4_MAPPED):
        return [network]
    if network.subnet_of(_IPV4_MAPPED):
        prefix_length = network.prefixlen - _IPV4_MAPPED.prefixlen
        return [ipaddress.IPv4Network((network.network_address.ipv4_mapped, prefix_length))]
    return [unicast_range for unicast_range in _IPV6 if unicast_range.subnet_of(network)]
