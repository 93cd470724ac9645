"""The [firewall] and [node.firewall] tables."""

from typing import Any

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import (
    REQUIRED,
    Table,
    declare_optional_key,
    declare_table_array,
    declare_toml_key,
)
from pvegen.describe.model.kinds import Kind, ListOf, make_enum_value_type, make_integer_value_type
from pvegen.describe.model.options import declare_unset
from pvegen.pve.firewall import HELPERS, SINCE
from pvegen.support.ip_types import IPNetwork
from pvegen.tables.firewall import kinds as kinds_firewall
from pvegen.tables.firewall.kinds import LOG_LEVEL, POLICY

_FILE = "`/etc/pve/firewall/cluster.fw`: "
_LARGEST = 2**31 - 1


def _declare_field(kind: Kind, doc: str, *, example: str, applied_to: str, default: Any = None) -> Any:
    """Declare a key that is part of a rule's line."""
    return declare_toml_key(kind, doc, applied_to=f"the rule's line: {applied_to}", example=example, default=default)


def _declare_comment() -> Any:
    return declare_optional_key(kinds_cluster.TEXT, "A comment.", example='"monitoring"', applied_to="after `#`")


def _add_versions(table: type[Table]) -> None:
    """Add the version that introduced it to the documentation of each key."""
    for name in table.KEYS.keys() & SINCE.keys():
        key = table.KEYS[name]
        table.KEYS[name] = key._replace(doc=f"{key.doc} Since Proxmox VE {SINCE[name]}.")


class FirewallRule(Table):
    """A rule. The first rule that matches a new connection decides."""

    type: str = _declare_field(
        make_enum_value_type("in", "out", "forward", "group"),
        "The direction, or `group` to use a security group. `forward` needs Proxmox VE 8.3 and `nftables`.",
        example='"in"',
        applied_to="the first word",
        default=REQUIRED,
    )
    action: str = _declare_field(
        kinds_firewall.ACTION,
        "The verdict, or the name of the group.",
        example='"ACCEPT"',
        applied_to="the second word",
        default=REQUIRED,
    )
    macro: str | None = _declare_field(
        kinds_firewall.MACRO,
        "A predefined service, in place of `proto` and ports.",
        example='"Ping"',
        applied_to="`MACRO(ACTION)`",
    )
    iface: str | None = _declare_field(
        kinds_firewall.INTERFACE, "The interface; not in a group.", example='"vmbr0"', applied_to="`-i`"
    )
    source: str | None = _declare_field(
        kinds_firewall.ADDRESSES, "The source.", example='"10.0.5.0/24"', applied_to="`-source`"
    )
    dest: str | None = _declare_field(
        kinds_firewall.ADDRESSES, "The destination.", example='"10.0.0.0/24"', applied_to="`-dest`"
    )
    proto: str | None = _declare_field(
        kinds_firewall.PROTOCOL, 'The protocol, such as "tcp", "udp" or "icmp".', example='"tcp"', applied_to="`-p`"
    )
    dport: str | None = _declare_field(
        kinds_firewall.PORTS, "The destination ports.", example='"80,443"', applied_to="`-dport`"
    )
    sport: str | None = _declare_field(
        kinds_firewall.PORTS, "The source ports.", example='"1024:65535"', applied_to="`-sport`"
    )
    log: str | None = _declare_field(
        LOG_LEVEL, "The level at which matches are logged.", example='"info"', applied_to="`-log`"
    )
    icmp_type: str | None = _declare_field(
        kinds_firewall.ICMP_TYPE,
        "The type of ICMP or ICMPv6 messages.",
        example='"echo-request"',
        applied_to="`-icmp-type`",
    )
    enable: bool = _declare_field(
        kinds.BOOLEAN, "Whether the rule is in effect.", example="false", applied_to="a leading bar", default=True
    )
    comment: str | None = _declare_comment()


class FirewallAlias(Table):
    """A name for a network or an address. The alias `local_network` always has management access."""

    DUPLICATE_ERROR = None  # names ignore case

    name: str = declare_toml_key(kinds_firewall.NAME, "The name.", applied_to=_FILE + "`[ALIASES]`", example='"office"')
    cidr: IPNetwork = declare_toml_key(
        kinds_cluster.NETWORK_OR_HOST,
        "The network or address.",
        applied_to=_FILE + "`[ALIASES]`",
        example='"10.0.5.0/24"',
    )
    comment: str | None = _declare_comment()


class FirewallIpset(Table):
    """A set of networks and addresses. Rules refer to it as `+NAME`."""

    DUPLICATE_ERROR = None  # names ignore case

    name: str = declare_toml_key(
        kinds_firewall.NAME, "The name.", applied_to=_FILE + "`[IPSET NAME]`", example='"monitors"'
    )
    cidr: tuple[str, ...] | None = declare_optional_key(
        ListOf(kinds_firewall.MEMBER),
        "All members. Any other member is removed.",
        example='["10.0.6.0/24", "!10.0.6.9"]',
        applied_to=_FILE + "`[IPSET NAME]`",
    )
    comment: str | None = _declare_comment()


class FirewallGroup(Table):
    """A security group: rules that the cluster, nodes and guests can use together."""

    DUPLICATE_ERROR = None  # names ignore case

    name: str = declare_toml_key(
        kinds_firewall.GROUP_NAME, "The name.", applied_to=_FILE + "`[group NAME]`", example='"web"'
    )
    comment: str | None = _declare_comment()
    rule: tuple[FirewallRule, ...] = declare_table_array(FirewallRule, "The rules of this group, in order.")


class Firewall(Table):
    """The host firewall of the nodes. It allows only the listed ports and those that the cluster needs."""

    management: tuple[IPNetwork, ...] = declare_toml_key(
        ListOf(kinds_cluster.NETWORK_OR_HOST),
        "The networks that can use SSH, the web interface and consoles. Proxmox VE adds the alias `local_network`, "
        "or without it the node's subnet. A public subnet must then be listed here.",
        applied_to=_FILE + "`[IPSET management]`",
        example='["10.0.0.0/24"]',
        default=(),
        unmanaged=True,
    )
    allow: tuple[kinds_cluster.Port, ...] | None = declare_toml_key(
        ListOf(kinds_cluster.PORT),
        "Additional open ports on the nodes, for all sources or for one network or host. The rules take effect "
        "first. Without this key, there are none.",
        applied_to=_FILE + "`[group pvegen-allow]`",
        example='["9100/tcp from 10.0.5.0/24"]',
        default=None,
        derived="the ports that the cluster needs are always open",
    )
    enable: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the firewall is enabled.",
        applied_to=_FILE + "`enable`",
        example="false",
        default=None,
        unmanaged=True,
        derived="a firewall that was never configured is enabled",
    )
    policy_in: str | None = declare_optional_key(
        POLICY,
        "The verdict on incoming connections that match no rule.",
        example='"DROP"',
        applied_to=_FILE + "`policy_in`",
    )
    policy_out: str | None = declare_optional_key(
        POLICY,
        "The verdict on outgoing connections that match no rule.",
        example='"ACCEPT"',
        applied_to=_FILE + "`policy_out`",
    )
    policy_forward: str | None = declare_optional_key(
        make_enum_value_type("ACCEPT", "DROP"),
        "The verdict on forwarded connections that match no rule; only with `nftables`.",
        example='"ACCEPT"',
        applied_to=_FILE + "`policy_forward`",
    )
    log_ratelimit: str | None = declare_optional_key(
        kinds_firewall.RATE_LIMIT,
        "The limit on logged packets.",
        example='"enable=1,rate=5/second,burst=10"',
        applied_to=_FILE + "`log_ratelimit`",
    )
    ebtables: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether guests are also filtered on layer 2.", example="true", applied_to=_FILE + "`ebtables`"
    )
    unset: tuple[str, ...] = declare_unset("policy_out", _FILE)
    alias: tuple[FirewallAlias, ...] = declare_table_array(FirewallAlias, "Names for networks and addresses.")
    ipset: tuple[FirewallIpset, ...] = declare_table_array(FirewallIpset, "IP sets.")
    group: tuple[FirewallGroup, ...] = declare_table_array(FirewallGroup, "Security groups.")
    rule: tuple[FirewallRule, ...] = declare_table_array(FirewallRule, "The rules of all nodes, in order.")


class NodeFirewall(Table):
    """The firewall of one node. It needs `management` in `[firewall]`."""

    FILE = "`/etc/pve/nodes/NODE/host.fw`: "

    enable: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether this node's own traffic is filtered.", example="true"
    )
    nftables: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether proxmox-firewall, a preview, filters in place of iptables.", example="false"
    )
    log_level_in: str | None = declare_optional_key(
        LOG_LEVEL, "The log level of incoming packets that the policy blocks.", example='"info"'
    )
    log_level_out: str | None = declare_optional_key(
        LOG_LEVEL, "The log level of outgoing packets that the policy blocks.", example='"info"'
    )
    log_level_forward: str | None = declare_optional_key(
        LOG_LEVEL, "The log level of forwarded packets that the policy blocks.", example='"info"'
    )
    ndp: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether IPv6 neighbour discovery is allowed.", example="true"
    )
    nosmurfs: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether packets from broadcast addresses are dropped.", example="true"
    )
    smurf_log_level: str | None = declare_optional_key(LOG_LEVEL, "The log level of `nosmurfs`.", example='"info"')
    tcpflags: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether packets with illegal TCP flags are dropped.", example="true"
    )
    tcp_flags_log_level: str | None = declare_optional_key(LOG_LEVEL, "The log level of `tcpflags`.", example='"info"')
    protection_synflood: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether new TCP connections are limited for each source.", example="true"
    )
    protection_synflood_rate: int | None = declare_optional_key(
        make_integer_value_type(1, _LARGEST), "That limit, per second.", example="200"
    )
    protection_synflood_burst: int | None = declare_optional_key(
        make_integer_value_type(1, _LARGEST), "The burst that may exceed it.", example="1000"
    )
    log_nf_conntrack: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether tracked connections are logged.", example="false"
    )
    nf_conntrack_allow_invalid: bool | None = declare_optional_key(
        kinds.BOOLEAN, "Whether invalid packets are forwarded.", example="false"
    )
    nf_conntrack_helpers: tuple[str, ...] | None = declare_optional_key(
        ListOf(make_enum_value_type(*HELPERS), at_least=1),
        "The protocols whose related connections are tracked.",
        example='["ftp"]',
    )
    nf_conntrack_max: int | None = declare_optional_key(
        make_integer_value_type(32768, _LARGEST), "The maximum number of tracked connections.", example="262144"
    )
    nf_conntrack_tcp_timeout_established: int | None = declare_optional_key(
        make_integer_value_type(7875, _LARGEST, unit="seconds"),
        "How long an idle connection is tracked.",
        example="432000",
    )
    nf_conntrack_tcp_timeout_syn_recv: int | None = declare_optional_key(
        make_integer_value_type(30, 60, unit="seconds"), "How long a half-open connection is tracked.", example="60"
    )
    unset: tuple[str, ...] = declare_unset("nftables")
    rule: tuple[FirewallRule, ...] = declare_table_array(
        FirewallRule, "The rules of this node, in order. They precede the cluster's."
    )


for _table in (FirewallRule, Firewall, NodeFirewall):
    _add_versions(_table)
