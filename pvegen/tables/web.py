"""[web]: access rules for the web interface."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.tables.declaration import Declaration, Deletion, Planner, Step, TableKeys

if TYPE_CHECKING:
    from pvegen.describe.checks.context import CheckContext
    from pvegen.describe.derivation.views import NodeView, View
    from pvegen.describe.document.source import Path
    from pvegen.targets import Target

_FILE = "`/etc/default/pveproxy`: "
# Loopback is always allowed, because Proxmox VE's tools and the node scripts use the local API.
_LOOPBACK = ("127.0.0.0/8", "::1/128")
_IPV4_MAPPED = ipaddress.IPv6Network("::ffff:0:0/96")
"""IPv4-mapped addresses. pveproxy does not start if an IPv6 network includes them (normalize_v4_in_v6)."""
_IPV6 = tuple(map(ipaddress.IPv6Network, ("2000::/3", "fc00::/7", "fe80::/10")))
"""The IPv6 unicast ranges that hosts use."""


class Web(Table):
    """Access rules for the web interface and the API. Without this table, they are left unchanged."""

    allow: tuple[Any, ...] = declare_toml_key(
        ListOf(kinds.NETWORK),
        "The networks that are allowed access. The nodes are always included.",
        _FILE + "`ALLOW_FROM`",
        '["10.0.0.0/24"]',
        default=(),
        derived="none",
    )
    deny: tuple[Any, ...] = declare_toml_key(
        ListOf(kinds.NETWORK),
        "The networks that are denied access.",
        _FILE + "`DENY_FROM`",
        '["10.0.5.0/24"]',
        default=(),
        derived="none",
    )
    policy: str | None = declare_toml_key(
        kinds.make_enum_value_type("allow", "deny"),
        "The policy for addresses that are in neither list or in both.",
        _FILE + "`POLICY`",
        '"deny"',
        default=None,
        derived='`"deny"` if `allow` is set, otherwise `"allow"`',
    )

    @property
    def is_restricted(self) -> bool:
        """Whether any access rule is described."""
        return bool(self.allow or self.deny or self.policy)

    @property
    def decides(self) -> str:
        """The web interface's policy for addresses that are on both the allow and deny lists, or on neither."""
        return self.policy or ("deny" if self.allow else "allow")


def check_web_access(context: CheckContext) -> None:
    """Check that no deny rule blocks a node, because the nodes proxy requests to each other."""
    stated = context.description.web
    for number, network in enumerate(stated.deny):
        path: Path = ("web", "deny", number)
        inside = [node for node in context.view.nodes if node.host_address is not None and node.host_address in network]
        if inside and stated.decides == "deny" and context.is_valid(path, ("web", "policy")):
            context.report("web_access_rule_blocks_node", path, value=network, node=inside[0].name)


def plan_web_access(view: View, _: Target, node: NodeView) -> list[Step]:
    """Return the step `web`, if a restriction is described.

    All nodes are always allowed, because each one proxies API requests to the others.
    """
    stated = view.description.web
    if not stated.is_restricted:
        return []
    nodes = [ipaddress.ip_network(one.host_address) for one in view.nodes if one.host_address is not None]
    allow = [*_LOOPBACK, *_normalize_pveproxy_networks([*stated.allow, *nodes])]
    policy, deny = stated.decides, _normalize_pveproxy_networks(stated.deny)
    lines = [f'ALLOW_FROM="{",".join(allow)}"', f'DENY_FROM="{",".join(deny)}"', f'POLICY="{policy}"']
    values = {"allow": " ".join(allow), "deny": " ".join(deny), "policy": policy, "text": "\n".join(lines) + "\n"}
    return [Step("web", "web", values)]


def _normalize_pveproxy_networks(networks: Iterable[Any]) -> list[str]:
    """Convert networks to a form that pveproxy accepts, and remove duplicates."""
    found: dict[str, None] = {}
    for network in networks:
        parts = [network]
        if network.version == 6 and network.overlaps(_IPV4_MAPPED):
            parts = [part for part in _IPV6 if part.subnet_of(network)]
            if network.subnet_of(_IPV4_MAPPED):
                low = int(network.network_address) & 0xFFFFFFFF
                parts = [ipaddress.IPv4Network((low, network.prefixlen - _IPV4_MAPPED.prefixlen))]
        found.update(dict.fromkeys(map(str, parts)))
    return list(found)


class Keys(TableKeys):
    web: Web = declare_table(Web, "Access rules for the web interface.")

    DECLARATION = Declaration(
        deletions=(Deletion("web", "stays"),),
        checks=(check_web_access,),
        planners=(Planner("host", plan_web_access),),
    )
