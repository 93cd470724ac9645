"""Imports cluster.fw as [firewall], and each host.fw as [node.firewall].

`cluster` and `hosts` have the lines of these files by section. Scripts add some entries by themselves, which are not
imported: the nodes' addresses, and the rules for the cluster's traffic in the security group "pvegen" (`OWN`). That
group also has the ports of the key `allow`. `skipped` collects a text for each entry that cannot be imported.

`Facts` has the configuration that was collected from one node, and `data` is the TOML data of the new description.
`validate(data)` returns its errors and its `view`, from which plan.py computes the entries that scripts add.
"""

import ipaddress
import re
from collections.abc import Iterator, Sequence
from itertools import dropwhile, filterfalse
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import ListOf
from pvegen.document.source import Path
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext, Validator
from pvegen.probe.facts import Facts, Notes
from pvegen.pve.firewall import CEPH_PORTS, LOCAL_NETWORK, MANAGEMENT, OWN
from pvegen.tables.firewall.comments import import_comments
from pvegen.tables.firewall.model import Firewall, NodeFirewall
from pvegen.tables.firewall.parsing import Data, Sections, parse_rule, parse_sections
from pvegen.tables.firewall.plan import (
    list_cluster_traffic_lines,
    list_management_networks,
    list_vnet_lines,
    plan_firewall_step,
)
from pvegen.tables.firewall.subnets import is_public_subnet

# The form of the rules that the key `allow` gives.
_OPEN_PORT = re.compile(
    r"IN ACCEPT(?: -source (?P<source>[0-9a-f.:/]+))? -p (?P<protocol>tcp|udp) -dport (?P<ports>[0-9:]+)"
)
_OWN_RULE = f"GROUP {OWN}"
# A documentation address (RFC 5737), which no node has. A firewall with only this management network shows what
# scripts add by themselves.
_NOBODY = "192.0.2.1/32"


class _RuleList(NamedTuple):
    """The rules of a "group", a "node" or the "cluster", and the table whose key `rule` has those that are imported."""

    kind: str
    owner: Data
    rules: list[Data]


def import_table(context: ImportContext) -> Notes:
    """Add [firewall], and the nodes' firewall tables."""
    return {("firewall",): import_firewall(context.nodes, context.data, context.validate)}


def import_firewall(all_facts: Sequence[Facts], data: Data, validate: Validator) -> list[str]:
    """Add the firewall's tables to the description `data`, and return the notes about them.

    `all_facts` are in the order of the nodes.
    """
    cluster = parse_sections(all_facts[0].lines["firewall"])
    hosts = [parse_sections(facts.lines["host-firewall"]) for facts in all_facts]
    if not any(lines for sections in (cluster, *hosts) for lines in sections.values()):
        return []

    skipped: list[str] = []
    view = validate({**data, "firewall": {"management": [_NOBODY]}}).view
    data["firewall"] = _import_cluster_table(cluster, all_facts[0], view, skipped)
    for node, sections in zip(data["node"], hosts, strict=True):
        if node_table := _import_node_table(sections, view):
            node["firewall"] = node_table

    rule_lists = [_RuleList(kind, owner, list(owner.get("rule", []))) for kind, owner in _list_rule_owners(data)]
    _drop_invalid_entries(data, validate, skipped)
    if "firewall" in data:
        _drop_dependent_rules(rule_lists, _list_undescribed_own_rules(cluster, data, validate), skipped)
        node_tables = {node["name"]: node["firewall"] for node in data["node"] if "firewall" in node}
        import_comments(all_facts[0], data["firewall"], node_tables)

    notes = [import_message("other_thing", thing=f"firewall {thing}".strip()) for thing in skipped]
    if "firewall" in data and _lacks_own_entries(cluster, hosts, data, validate):
        notes.append(import_message("firewall_additions"))
    return notes


def _import_cluster_table(cluster: Sections, facts: Facts, view: View, skipped: list[str]) -> Data:
    _move_foreign_rules(cluster, _list_generated_lines(view))

    table = _import_access(cluster, view, skipped)
    if not table["management"]:
        table["management"] = [_find_trusted_network(cluster, facts, view)]
    table |= _import_options(cluster, Firewall)
    table |= _import_objects(cluster)
    table |= _import_rules(cluster.get("rules", []), list_vnet_lines(view))

    # Only a disabled firewall needs the key.
    enable = table.pop("enable", False)
    if enable is not True:
        table["enable"] = False
    return table


def _import_node_table(sections: Sections, view: View) -> Data:
    lines = sections.get("rules", [])
    # Scripts add the rules for VNets only to a node that has others.
    rules = _import_rules(lines, list_vnet_lines(view)) or _import_rules(lines)
    return _import_options(sections, NodeFirewall) | rules


def _list_generated_lines(view: View) -> list[str]:
    """Return the lines that scripts write for the cluster's own traffic and for `allow`."""
    return [*plan_firewall_step(view)["lines"], *list_cluster_traffic_lines(view)]


def _is_own_group_used(cluster: Sections) -> bool:
    """Return whether a rule refers to the group pvegen. Otherwise the group has no effect."""
    return any(line.startswith(_OWN_RULE) for line in cluster.get("rules", []))


def read_cluster_firewall(facts: Facts, view: View) -> tuple[Data, list[str]]:
    """Return [firewall] for a described cluster, including its invalid entries, and the keys that cannot be read."""
    cluster = parse_sections(facts.lines["firewall"])
    bare = Firewall(management=(ipaddress.ip_network(_NOBODY),))
    view = derive_cluster_settings(Description(**vars(view.description) | {"firewall": bare}))

    skipped: list[str] = []
    table = _import_access(cluster, view, skipped)
    table |= {"enable": False} | _import_options(cluster, Firewall) | _import_objects(cluster)
    table |= _import_rules(cluster.get("rules", []), list_vnet_lines(view))
    for owner in (table, *table.get("group", ())):
        _invalidate_unknown_rules(owner)

    has_skipped_group_rules = any(text.startswith("group ") for text in skipped)
    unreadable_keys = ["allow"] if has_skipped_group_rules else []
    return table, unreadable_keys


def read_node_firewalls(facts: Facts, view: View) -> dict[str, Data]:
    """Return [node.firewall] for each described node, including its invalid entries."""
    lines: dict[str, list[str]] = {node.name: [] for node in view.nodes}
    for fact in facts.lines["node-firewall"]:
        name, _, line = fact.partition(" ")
        if name in lines:
            lines[name].append(line)

    tables = {}
    for name, node_lines in lines.items():
        sections = parse_sections(node_lines)
        rules = _import_rules(sections.get("rules", []), list_vnet_lines(view))
        tables[name] = _import_options(sections, NodeFirewall) | rules
        _invalidate_unknown_rules(tables[name])
    return tables


def _invalidate_unknown_rules(owner: Data) -> None:
    """Give each rule with an unknown option an invalid action. Without that option, it would match more."""
    for rule in owner.get("rule", ()):
        if "unknown" in rule:
            rule["action"] += "?"


def _find_trusted_network(cluster: Sections, first_node: Facts, view: View) -> str:
    """Return a network that Proxmox VE already gives management access to all nodes (compile in PVE::Firewall)."""
    if alias := _read_aliases(cluster).get(LOCAL_NETWORK):
        return alias

    host_address = view.nodes[0].host_address
    subnets = [address.value.network for address in first_node.addresses if address.value.ip == host_address]
    # The last stage of the import adds a public subnet, and marks it.
    for subnet in filterfalse(is_public_subnet, subnets):
        if all(node.host_address is None or node.host_address in subnet for node in view.nodes):
            return str(subnet)
    return str(host_address)


def _read_aliases(cluster: Sections) -> dict[str, str]:
    return {name.lower(): cidr for name, _, cidr in (line.partition(" ") for line in cluster.get("aliases", []))}


def _move_foreign_rules(cluster: Sections, own_rules: list[str]) -> None:
    """Move the manually added rules of the group pvegen to the top of the cluster's rules, so that they are imported.

    Scripts would remove them from that group.
    """
    section = f"group {OWN}"
    if not _is_own_group_used(cluster):
        cluster.pop(section, None)
        return

    lines = cluster.get(section, [])
    describable = [*own_rules, *filter(_OPEN_PORT.fullmatch, lines), *_list_outgoing_ceph_rules(lines)]
    foreign = [line for line in lines if line not in describable]
    cluster["rules"] = foreign + cluster["rules"]
    cluster[section] = [line for line in lines if line in describable]


def _list_outgoing_ceph_rules(lines: list[str]) -> list[str]:
    """Return the rules that scripts add for Ceph's ports among these lines, which they open in both directions."""
    outgoing = []
    for line in lines:
        rule = _OPEN_PORT.fullmatch(line)
        if rule and rule["protocol"] == "tcp" and rule["ports"] in CEPH_PORTS:
            outgoing.append(line.replace("IN ", "OUT ").replace("-source", "-dest"))
    return outgoing


def _import_access(cluster: Sections, view: View, skipped: list[str]) -> Data:
    """Return the keys `management` and `allow`, without the entries that the scripts for `view` add by themselves."""
    table: Data = {"management": _import_management(cluster, list_management_networks(view), skipped)}
    open_ports = _import_open_ports(cluster, _list_generated_lines(view), skipped)
    if open_ports:
        table["allow"] = open_ports
    return table


def _import_management(cluster: Sections, generated: list[str], skipped: list[str]) -> list[str]:
    """Return the management networks. The `generated` ones count only if there are no others."""
    aliases = _read_aliases(cluster)
    members = cluster.get(f"ipset {MANAGEMENT}", [])
    chosen_members = [member for member in members if member not in generated]

    networks = []
    for member in chosen_members or members:
        try:
            networks.append(str(ipaddress.ip_network(aliases.get(member.lower(), member), strict=False)))
        except ValueError:
            skipped.append(f"{MANAGEMENT} {member}")
    return networks


def _import_open_ports(cluster: Sections, generated: list[str], skipped: list[str]) -> list[str]:
    """Return the items of `allow`, or none if the group pvegen has other rules too: scripts would remove those."""
    lines = [line for line in cluster.get(f"group {OWN}", []) if line not in generated]
    outgoing = _list_outgoing_ceph_rules(lines)
    lines = [line for line in lines if line not in outgoing]
    rules = [rule for rule in map(_OPEN_PORT.fullmatch, lines) if rule]
    if len(rules) < len(lines) or not _is_own_group_used(cluster):
        skipped.extend(f"group {OWN}: {line}" for line in lines)
        return []

    items = []
    for rule in rules:
        source = f" from {rule['source']}" if rule["source"] else ""
        items.append(f"{rule['ports']}/{rule['protocol']}{source}")
    return items


def _import_options(sections: Sections, model: type[Table]) -> Data:
    """Return the lines "NAME: VALUE" of [OPTIONS] as keys of the model, in its order. Nested tables are no options."""
    options: Data = {}
    for line in sections.get("options", []):
        name, _, text = line.partition(":")
        name, text = name.lower(), text.strip()
        key = model.KEYS.get(name)
        if key is None or isinstance(key.kind, type) or name in ("management", "allow"):
            continue

        if isinstance(key.kind, ListOf):
            options[name] = text.split(",")
        elif re.fullmatch("[0-9]{1,10}", text) and name != "log_ratelimit":
            options[name] = text == "1" if getattr(key.kind, "base", "") == "boolean" else int(text)
        else:
            options[name] = text.upper() if name.startswith("policy_") else text
    return {name: options[name] for name in model.KEYS if name in options}


def _import_objects(cluster: Sections) -> Data:
    aliases = (line.partition(" ") for line in cluster.get("aliases", []))
    objects: Data = {"alias": [{"name": name, "cidr": cidr} for name, _, cidr in aliases], "ipset": [], "group": []}
    for section, lines in cluster.items():
        kind, _, name = section.partition(" ")
        if kind == "ipset" and name not in (MANAGEMENT, OWN):
            objects[kind].append({"name": name, "cidr": list(lines)})
        elif kind == "group" and name != OWN:
            objects[kind].append({"name": name} | _import_rules(lines))
    return {name: tables for name, tables in objects.items() if tables}


def _import_rules(lines: Sequence[str], first_lines: Sequence[str] = ()) -> Data:
    """Return the key `rule`, without the group pvegen and the `first_lines`, which scripts put at the top."""
    lines = [line for line in lines if line.lstrip("|").split()[:2] != _OWN_RULE.split()]
    rules = [parse_rule(line) for line in dropwhile(lambda line: line in first_lines, lines)]
    return {"rule": rules} if rules else {}


def _drop_invalid_entries(data: Data, validate: Validator, skipped: list[str]) -> None:
    """Remove what cannot be built. A rule is removed as a whole, because it would match more without a key."""
    # Each removal may invalidate entries that refer to the removed one.
    while True:
        error_paths = [error.path for error in validate(data).errors if "firewall" in error.path]
        if not error_paths:
            return

        *parents, key = _find_entry(error_paths[0])
        container: Any = data
        for part in parents:
            container = container[part]

        is_key_missing = isinstance(container, dict) and key not in container
        if key == "firewall" or is_key_missing:
            for table in (data, *data["node"]):
                table.pop("firewall", None)
            skipped[:] = [""]  # the comment then names the firewall as a whole
            return

        dropped = container.pop(key)
        label = parents[-1] if isinstance(key, int) else key
        words = dropped.values() if isinstance(dropped, dict) else [dropped]
        skipped.append(f"{label} {' '.join(map(str, words))}")


def _list_rule_owners(data: Data) -> Iterator[tuple[str, Data]]:
    yield from (("group", group) for group in data["firewall"].get("group", []))
    yield from (("node", node["firewall"]) for node in data["node"] if "firewall" in node)
    yield "cluster", data["firewall"]


def _list_undescribed_own_rules(cluster: Sections, data: Data, validate: Validator) -> list[Data]:
    described = _list_generated_lines(validate(data).view)
    return [parse_rule(line) for line in cluster.get(f"group {OWN}", []) if line not in described]


def _drop_dependent_rules(rule_lists: Sequence[_RuleList], own_rules: list[Data], skipped: list[str]) -> None:
    """Remove each rule that an earlier undescribed rule may override, such as a final DROP after a lost ACCEPT.

    Described alone it would mean something else, and verify would fail. The group pvegen (`own_rules`) precedes the
    nodes' rules, and those precede the cluster's.
    """
    before_cluster = list(own_rules)
    for kind, owner, rules in rule_lists:
        if kind == "cluster":
            undescribed = before_cluster
        elif kind == "node":
            undescribed = list(own_rules)
        else:
            undescribed = []

        kept = []
        for rule in rules:
            is_valid = any(rule is imported for imported in owner["rule"])
            if not is_valid:
                undescribed.append(rule)
            elif any(_may_override(earlier, rule) for earlier in undescribed):
                undescribed.append(rule)
                skipped.append(f"rule {' '.join(map(str, rule.values()))}")
            else:
                kept.append(rule)
        if rules:
            owner["rule"] = kept
        if kind == "node":
            before_cluster += undescribed


def _may_override(earlier: Data, later: Data) -> bool:
    """Return whether the order of two rules may matter.

    It must be true whenever the node's own test, find_precedence in effects.awk, finds that one overrides the other.
    """
    types = {earlier["type"], later["type"]}
    are_enabled = earlier.get("enable", True) and later.get("enable", True)
    return bool(are_enabled and earlier["action"] != later["action"] and (len(types) == 1 or "group" in types))


def _find_entry(path: Path) -> Path:
    """Return the path of the rule, object or option that contains an invalid value."""
    start = path.index("firewall")
    if "rule" in path[start:]:
        return path[: path.index("rule", start) + 2]

    match path:
        case ("firewall", "ipset", number, "cidr", *_):
            # An IP set without `cidr` keeps its members.
            return "firewall", "ipset", number, "cidr"
        case ("firewall", "alias" | "ipset" | "group" as table, number, *_):
            return "firewall", table, number
    return path[: start + 2]


def _lacks_own_entries(cluster: Sections, hosts: Sequence[Sections], data: Data, validate: Validator) -> bool:
    """Return whether scripts would add management networks, or entries for the cluster's own traffic."""
    view = validate(data).view
    planned = plan_firewall_step(view)
    own_lines = list(list_cluster_traffic_lines(view))
    wanted = parse_sections([f"[group {OWN}]", *planned["lines"], *own_lines])
    wanted |= {f"ipset {MANAGEMENT}": planned["members"], "rules": list_vnet_lines(view)}
    if any(set(lines) - {"@complete", *cluster.get(section, [])} for section, lines in wanted.items()):
        return True

    # If the group pvegen has rules, it must be first among the cluster's rules, and those of each node that has any.
    has_first_group = bool(planned["first_lines"]) or f"[group {OWN}]" in own_lines
    rule_lists = [cluster.get("rules", [])] + [host["rules"] for host in hosts if host.get("rules")]
    return has_first_group and any(rules[:1] != [_OWN_RULE] for rules in rule_lists)
