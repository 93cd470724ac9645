"""Checks that Proxmox VE can use the firewall settings, and that they do not lock out the administrators.

Proxmox VE skips a rule with an error (verify_rule in PVE::Firewall), and only logs that.
"""

import ipaddress
from collections.abc import Iterator
from typing import Any, NamedTuple

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import find_addresses_in_network
from pvegen.describe.model.declarations import Table
from pvegen.document.source import Path
from pvegen.pve import firewall as pve_firewall
from pvegen.tables.firewall.kinds import get_ip_version, is_reference, is_usable_rate_limit
from pvegen.tables.firewall.model import FirewallRule

_VERDICTS = ("ACCEPT", "DROP", "REJECT")
_FORWARD_VERDICTS = ("ACCEPT", "DROP")
_BLOCKING_VERDICTS = ("DROP", "REJECT")
_MAX_SYN_LIMIT = 1000000
_GROUP_RULE_KEYS = ("type", "action", "iface", "enable", "comment")


class _Member(NamedTuple):
    """A member of an IP set. `text` is as written: a network or an alias, after "!" if it is an exception."""

    network: Any
    text: str
    path: Path


def check_firewall(context: CheckContext) -> None:
    """Check the management networks, the objects, and the options and rules of the cluster and its nodes."""
    _check_management(context)
    _check_names(context)
    _check_ipsets(context)
    description = context.description
    _check_versions(context, ("firewall",), description.firewall)
    for number, node in enumerate(description.node):
        _check_versions(context, ("node", number, "firewall"), node.firewall)
        _check_logins_pass(context, number)
    _check_limits(context)

    for path, rules in _list_rule_lists(context):
        seen: dict[object, Path] = {}
        for number, rule in enumerate(rules):
            here = (*path, "rule", number)
            if context.is_valid(*((*here, key) for key in rule.KEYS)):
                _check_rule(context, here, rule)
                context.check_unique(seen, _identify_rule(rule), here, "duplicate_firewall_entry")


def _check_management(context: CheckContext) -> None:
    """Check that management networks are set, and do not allow everyone."""
    firewall = context.description.firewall
    if not firewall.management:
        dependent_paths = _list_settings_that_need_management(context)
        if dependent_paths and context.is_valid(("firewall",), ("firewall", "management")):
            context.report("firewall_without_management", dependent_paths[0], underline="key")
        return

    for number, network in enumerate(firewall.management):
        path = ("firewall", "management", number)
        if network.prefixlen == 0 and context.is_valid(path):
            context.report("management_from_anywhere", path, value=network)


def _list_settings_that_need_management(context: CheckContext) -> list[Path]:
    description = context.description
    firewall = description.firewall
    paths: list[Path] = []
    if firewall.allow or set(firewall.list_explicit_keys()) - {"enable", "allow"}:
        paths.append(("firewall",))
    for number, node in enumerate(description.node):
        if node.firewall.list_explicit_keys():
            paths.append(("node", number, "firewall"))
    if "firewall" in description.exclusive.tables:
        paths.append(("exclusive", "tables"))
    return paths


def _list_rule_lists(context: CheckContext) -> Iterator[tuple[Path, tuple[FirewallRule, ...]]]:
    firewall = context.description.firewall
    yield ("firewall",), firewall.rule
    for number, group in enumerate(firewall.group):
        yield ("firewall", "group", number), group.rule
    for number, node in enumerate(context.description.node):
        yield ("node", number, "firewall"), node.firewall.rule


def _check_names(context: CheckContext) -> None:
    """Check that names are unique and not reserved. Proxmox VE ignores their case."""
    reserved = {
        "alias": (),
        "ipset": (pve_firewall.MANAGEMENT, pve_firewall.OWN),
        "group": (pve_firewall.OWN, pve_firewall.ALLOW_GROUP),
    }
    for table, names in reserved.items():
        seen: dict[object, Path] = {}
        for number, entry in enumerate(getattr(context.description.firewall, table)):
            path = ("firewall", table, number, "name")
            if not context.is_valid(path):
                continue
            if entry.name.lower() in names:
                context.report("reserved_firewall_name", path, value=entry.name)
            context.check_unique(seen, entry.name.lower(), path, "duplicate_firewall_entry")


def _check_ipsets(context: CheckContext) -> None:
    """Check that each member exists, has a prefix, and is listed once. With a repeated network, no rules load."""
    firewall = context.description.firewall
    aliases = {alias.name.lower(): alias.cidr for alias in firewall.alias}
    for number, ipset in enumerate(firewall.ipset):
        seen: dict[object, Path] = {}
        members = []
        cidr_path = ("firewall", "ipset", number, "cidr")
        for index, member in enumerate(ipset.cidr or ()):
            if not context.is_valid(cidr_path):
                continue
            path = (*cidr_path, index)
            name = member.removeprefix("!")
            if is_reference(name):
                is_described = _check_reference(context, path, name)
                if not is_described:
                    continue
                network = aliases[name.lower()]
            else:
                network = ipaddress.ip_network(name)

            if network.prefixlen == 0:
                context.report("ip_set_member_matches_everything", path, value=member)
            context.check_unique(seen, network, path, "duplicate_firewall_entry")
            members.append(_Member(network, member, path))

        if ipset.name.lower() == pve_firewall.BLACKLIST and context.view.is_cluster:
            _check_blacklist(context, members)


def _check_blacklist(context: CheckContext, members: list[_Member]) -> None:
    """Report the first member that blocks the cluster's own traffic. The smallest matching network decides."""
    description = context.description
    networks = [link.network for link in description.link] + description.datacenter.list_transfer_networks()
    networks += filter(None, (description.ceph.network, description.ceph.cluster_network))
    smallest_first = sorted(members, key=lambda member: member.network.prefixlen, reverse=True)

    for node in context.view.nodes:
        if not context.is_valid(node.path):
            continue
        addresses = [*find_addresses_in_network(node, network) for network in networks]
        for address in filter(None, (node.host_address, *addresses)):
            deciding = next((member for member in smallest_first if address in member.network), None)
            if deciding and not deciding.text.startswith("!"):
                context.report(
                    "firewall_blacklist_contains_node",
                    deciding.path,
                    value=deciding.text,
                    node=node.name,
                    address=address,
                )
                return


def _check_reference(context: CheckContext, path: Path, value: str, table: str = "") -> bool:
    """Report an undescribed alias, IP set or group, and return whether it is described."""
    table = table or ("ipset" if value.startswith("+") else "alias")
    objects = getattr(context.description.firewall, table)
    paths = [("firewall", table, number, key) for number, entry in enumerate(objects) for key in entry.KEYS]
    if not context.is_valid(("firewall", table), *paths):
        return False

    names = [entry.name.lower() for entry in objects]
    if table == "ipset":
        names.append(pve_firewall.MANAGEMENT)
    if value.removeprefix("+").lower() not in names:
        context.report("unknown_firewall_object", path, value=value, table=table)
        return False
    return True


def _check_versions(context: CheckContext, path: Path, table: Table) -> None:
    """Report each key, and each value, that needs a newer Proxmox VE than the target has."""
    for key in table.list_explicit_keys():
        value = getattr(table, key)
        for name, since in ((key, pve_firewall.SINCE.get(key)), (value, pve_firewall.VALUE_SINCE.get((key, value)))):
            if since and context.is_valid((*path, key)) and context.target_lacks_feature(since):
                context.report("target_lacks_option", (*path, key), key=name, since=since)


def _check_limits(context: CheckContext) -> None:
    """Warn about limits that iptables cannot apply. Only since pve-firewall 6.0.8 does Proxmox VE reject them."""
    limit = context.description.firewall.log_ratelimit
    if limit and not is_usable_rate_limit(limit):
        context.report("log_rate_limit_out_of_range", ("firewall", "log_ratelimit"), value=limit)
    for number, node in enumerate(context.description.node):
        for key in ("protection_synflood_rate", "protection_synflood_burst"):
            if (getattr(node.firewall, key) or 0) > _MAX_SYN_LIMIT:
                context.report(
                    "syn_flood_limit_too_high", ("node", number, "firewall", key), key=key, limit=_MAX_SYN_LIMIT
                )


def _identify_rule(rule: FirewallRule) -> tuple[str, ...]:
    """Return a value that is equal for duplicate rules. `log = "nolog"` is the same as no `log`."""
    values = (getattr(rule, key) for key in rule.KEYS if key not in ("enable", "comment"))
    return tuple(str(value).lower() if value != "nolog" else "none" for value in values)


def _check_rule(context: CheckContext, path: Path, rule: FirewallRule) -> None:
    _check_versions(context, path, rule)
    is_in_group = path[1] == "group"
    if is_in_group and (rule.type == "group" or rule.iface):
        context.report("rule_not_allowed_in_security_group", (*path, "iface" if rule.iface else "type"))
    elif rule.type == "group":
        _check_reference(context, (*path, "action"), rule.action, "group")
        extra_keys = [key for key in rule.list_explicit_keys() if key not in _GROUP_RULE_KEYS]
        for key in extra_keys:
            context.report(
                "conflicting_firewall_rule_keys", (*path, key), underline="key", key=key, other='type = "group"'
            )
    else:
        verdicts = _FORWARD_VERDICTS if rule.type == "forward" else _VERDICTS
        if rule.action not in verdicts:
            context.report("invalid_choice", (*path, "action"), key="action", value=rule.action, words=verdicts)
        if rule.type == "forward" and not any(node.firewall.nftables for node in context.description.node):
            context.report("forward_rule_without_nftables", (*path, "type"))
        if rule.type == "forward" and rule.iface:
            context.report("forward_rule_with_interface", (*path, "iface"), underline="key")
        _check_protocol(context, path, rule)
        _check_addresses(context, path, rule)


def _check_protocol(context: CheckContext, path: Path, rule: FirewallRule) -> None:
    protocol_keys = [key for key in ("proto", "dport", "sport", "icmp_type") if getattr(rule, key)]
    if rule.macro:
        if protocol_keys:
            key = protocol_keys[0]
            context.report("conflicting_firewall_rule_keys", (*path, key), underline="key", key=key, other="macro")
        return

    for key in ("dport", "sport"):
        if key in protocol_keys and rule.proto not in pve_firewall.PROTOCOLS_WITH_PORTS:
            context.report(
                "firewall_key_needs_protocol", (*path, key), underline="key", key=key, protocols='"tcp" or "udp"'
            )

    types = pve_firewall.ICMP_TYPES if rule.proto == "icmp" else pve_firewall.ICMPV6_TYPES
    if rule.icmp_type and rule.proto not in pve_firewall.ICMP_VERSIONS:
        context.report(
            "firewall_key_needs_protocol",
            (*path, "icmp_type"),
            underline="key",
            key="icmp_type",
            protocols='"icmp" or "ipv6-icmp"',
        )
    elif rule.icmp_type is not None and rule.icmp_type not in types:
        context.report("invalid_choice", (*path, "icmp_type"), key="icmp_type", value=rule.icmp_type, words=types)


def _check_addresses(context: CheckContext, path: Path, rule: FirewallRule) -> None:
    """Check that the source and destination exist, and agree with each other and the protocol on the IP version."""
    aliases = {alias.name.lower(): alias.cidr for alias in context.description.firewall.alias}
    is_ipv6_macro = rule.macro == "NeighborDiscovery"
    version = 6 if is_ipv6_macro else pve_firewall.ICMP_VERSIONS.get(rule.proto or "")
    for key in ("source", "dest"):
        value = getattr(rule, key)
        if value is None or value.startswith("+sdn/"):
            continue
        if is_reference(value):
            is_described = _check_reference(context, (*path, key), value)
            is_ipset = value.startswith("+")
            if is_ipset or not is_described:
                continue
            address_version: int = aliases[value.lower()].version
        else:
            address_version = get_ip_version(value)

        if version not in (None, address_version):
            context.report("firewall_rule_mixes_ip_versions", (*path, key), value=value)
        version = address_version


def _check_logins_pass(context: CheckContext, number: int) -> None:
    """Warn if a node's first rule for incoming traffic blocks everything. Rules precede the management networks."""
    description = context.description
    lists: list[tuple[Path, tuple[FirewallRule, ...]]] = [
        (("node", number, "firewall"), description.node[number].firewall.rule),
        (("firewall",), description.firewall.rule),
    ]
    for path, rules in lists:
        for index, rule in enumerate(rules):
            if not rule.enable or rule.type not in ("in", "group"):
                continue
            if not context.is_valid(*((*path, "rule", index, key) for key in rule.KEYS)) or _may_accept_ssh(rule):
                return
            matches_everything = set(rule.list_explicit_keys()) <= {"type", "action", "log", "comment"}
            if rule.action in _BLOCKING_VERDICTS and matches_everything:
                context.report("firewall_rule_blocks_management", (*path, "rule", index, "action"))
                return


def _may_accept_ssh(rule: FirewallRule) -> bool:
    if rule.type == "group":
        return True
    is_other_port = rule.dport is not None and rule.dport.isdigit() and rule.dport != "22"
    is_ssh = rule.macro in (None, "SSH") and rule.proto in (None, "tcp", "6") and not is_other_port
    return rule.action == "ACCEPT" and is_ssh
