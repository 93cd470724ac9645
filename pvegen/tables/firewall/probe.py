"""Imports cluster.fw as [firewall], and each host.fw as [node.firewall]."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Sequence
from itertools import dropwhile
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
from pvegen.tables.firewall.plan import list_cluster_traffic_lines, list_vnet_lines, plan_firewall_step

# The form of the rules that the key `allow` gives.
_OPEN_PORT = re.compile(r"IN ACCEPT(?: -source ([0-9a-f.:/]+))? -p (tcp|udp) -dport ([0-9:]+)")
_OWN_RULE = f"GROUP {OWN}"
# A documentation address (RFC 5737), which no node has.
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
    view = validate({**data, "firewall": {"management": [_NOBODY]}}).view
    implied, own_lines = plan_firewall_step(view), list(list_cluster_traffic_lines(view))
    left: list[str] = []
    if view.undoes_deletions:
        _move_foreign_rules(cluster, [*implied["lines"], *own_lines])
    table = _import_access(cluster, implied["members"], [*implied["lines"], *own_lines], left)
    table["management"] = table["management"] or [_find_trusted_network(cluster, all_facts[0], view)]
    vnet_lines = list_vnet_lines(view)
    data["firewall"] = table | _import_options(cluster, Firewall) | _import_objects(cluster)
    data["firewall"] |= _import_rules(cluster.get("rules", []), vnet_lines)
    if data["firewall"].pop("enable", False) is not True:
        data["firewall"]["enable"] = False
    for node, sections in zip(data["node"], hosts, strict=True):
        lines = sections.get("rules", [])
        # Scripts add the rules for VNets only to a node that has others.
        if host := _import_options(sections, NodeFirewall) | (_import_rules(lines, vnet_lines) or _import_rules(lines)):
            node["firewall"] = host
    rule_lists = [_RuleList(kind, owner, list(owner.get("rule", []))) for kind, owner in _list_rule_owners(data)]
    _drop_invalid_entries(data, validate, left)
    if "firewall" in data:
        _drop_dependent_rules(rule_lists, _list_undescribed_own_rules(cluster, data, validate), left)
        node_tables = {node["name"]: node["firewall"] for node in data["node"] if "firewall" in node}
        import_comments(all_facts[0], data["firewall"], node_tables)
    notes = [import_message("other_thing", thing=f"firewall {thing}".strip()) for thing in left]
    if "firewall" in data and _lacks_own_entries(cluster, hosts, data, validate):
        notes.append(import_message("firewall_additions"))
    return notes


def read_cluster_firewall(facts: Facts, view: View) -> tuple[Data, list[str]]:
    """Return [firewall] for a described cluster, including its invalid entries, and the keys that cannot be read."""
    cluster = parse_sections(facts.lines["firewall"])
    bare = Firewall(management=(ipaddress.ip_network(_NOBODY),))
    view = derive_cluster_settings(Description(**vars(view.description) | {"firewall": bare}))
    implied, left = plan_firewall_step(view), list[str]()
    table = _import_access(cluster, implied["members"], [*implied["lines"], *list_cluster_traffic_lines(view)], left)
    table |= {"enable": False} | _import_options(cluster, Firewall) | _import_objects(cluster)
    table |= _import_rules(cluster.get("rules", []), list_vnet_lines(view))
    for owner in (table, *table.get("group", ())):
        _invalidate_unknown_rules(owner)
    return table, ["allow"] if any(line.startswith("group ") for line in left) else []


def read_node_firewalls(facts: Facts, view: View) -> dict[str, Data]:
    """Return [node.firewall] for each described node, including its invalid entries."""
    lines: dict[str, list[str]] = {node.name: [] for node in view.nodes}
    for name, _, line in (fact.partition(" ") for fact in facts.lines["node-firewall"]):
        lines.get(name, []).append(line)
    tables = {}
    for name, sections in zip(lines, map(parse_sections, lines.values()), strict=True):
        rules = _import_rules(sections.get("rules", []), list_vnet_lines(view))
        tables[name] = _import_options(sections, NodeFirewall) | rules
        _invalidate_unknown_rules(tables[name])
    return tables


def _invalidate_unknown_rules(owner: Data) -> None:
    """Without its unknown option, a rule would be valid and match more."""
    for rule in owner.get("rule", ()):
        if "unknown" in rule:
            rule["action"] += "?"


def _find_trusted_network(cluster: Sections, first: Facts, view: View) -> str:
    """Return a network that Proxmox VE already gives management access to all nodes (compile in PVE::Firewall)."""
    if alias := _read_aliases(cluster).get(LOCAL_NETWORK):
        return alias
    own = view.nodes[0].host_address
    for subnet in (one.value.network for one in first.addresses if one.value.ip == own):
        if all(node.host_address is None or node.host_address in subnet for node in view.nodes):
            return str(subnet)
    return str(own)


def _read_aliases(cluster: Sections) -> dict[str, str]:
    return {name.lower(): cidr for name, _, cidr in (line.partition(" ") for line in cluster.get("aliases", []))}


def _move_foreign_rules(cluster: Sections, own_rules: list[str]) -> None:
    """Move the rules that no key gives from the group pvegen to the top of the rules. Format 3 would remove them."""
    lines = cluster.get(f"group {OWN}", [])
    known = [*own_rules, *filter(_OPEN_PORT.fullmatch, lines), *_list_outgoing_ceph_rules(lines)]
    if any(line.startswith(_OWN_RULE) for line in cluster.get("rules", [])):
        cluster["rules"][:0] = [line for line in lines if line not in known]
        lines[:] = [line for line in lines if line in known]
    else:
        lines.clear()  # without its rule, the group has no effect


def _list_outgoing_ceph_rules(lines: list[str]) -> list[str]:
    """Return the rules that scripts add for Ceph's ports among these lines, which they open in both directions."""
    ports = filter(None, map(_OPEN_PORT.fullmatch, lines))
    ceph = [port[0] for port in ports if port[2] == "tcp" and port[3] in CEPH_PORTS]
    return [line.replace("IN ", "OUT ").replace("-source", "-dest") for line in ceph]


def _import_access(cluster: Sections, members: list[str], rules: list[str], left: list[str]) -> Data:
    """Return the keys `management` and `allow`, without the `members` and `rules` that scripts add by themselves."""
    aliases = _read_aliases(cluster)
    present = cluster.get(f"ipset {MANAGEMENT}", [])
    networks = []
    for member in [member for member in present if member not in members] or present:
        try:
            networks.append(str(ipaddress.ip_network(aliases.get(member.lower(), member), strict=False)))
        except ValueError:
            left.append(f"{MANAGEMENT} {member}")
    table: Data = {"management": networks}
    further = [line for line in cluster.get(f"group {OWN}", []) if line not in rules]
    ports = [port for port in map(_OPEN_PORT.fullmatch, further) if port]
    outgoing = _list_outgoing_ceph_rules(further)
    further = [line for line in further if line not in outgoing]
    # With `allow`, scripts would remove the other rules of the group. Without its rule, the group has no effect.
    if len(ports) < len(further) or not any(line.startswith(_OWN_RULE) for line in cluster.get("rules", [])):
        left += [f"group {OWN}: {line}" for line in further]
    elif ports:
        table["allow"] = [f"{port[3]}/{port[2]}" + (f" from {port[1]}" if port[1] else "") for port in ports]
    return table


def _import_options(sections: Sections, kind: type[Table]) -> Data:
    found: Data = {}
    for name, _, text in (line.partition(":") for line in sections.get("options", [])):
        name, text = name.lower(), text.strip()
        key = kind.KEYS.get(name)
        if key is None or isinstance(key.kind, type) or name in ("management", "allow"):
            continue
        if isinstance(key.kind, ListOf):
            found[name] = text.split(",")
        elif re.fullmatch("[0-9]{1,10}", text) and name != "log_ratelimit":
            found[name] = text == "1" if getattr(key.kind, "base", "") == "boolean" else int(text)
        else:
            found[name] = text.upper() if name.startswith("policy_") else text
    return {name: found[name] for name in kind.KEYS if name in found}


def _import_objects(cluster: Sections) -> Data:
    aliases = (line.partition(" ") for line in cluster.get("aliases", []))
    found: Data = {"alias": [{"name": name, "cidr": cidr} for name, _, cidr in aliases], "ipset": [], "group": []}
    for section, lines in cluster.items():
        kind, _, name = section.partition(" ")
        if kind == "ipset" and name not in (MANAGEMENT, OWN):
            found[kind].append({"name": name, "cidr": list(lines)})
        elif kind == "group" and name != OWN:
            found[kind].append({"name": name} | _import_rules(lines))
    return {name: tables for name, tables in found.items() if tables}


def _import_rules(lines: Sequence[str], first_lines: Sequence[str] = ()) -> Data:
    """Return the key `rule`, without the group pvegen and the `first_lines`, which scripts put at the top."""
    lines = [line for line in lines if line.lstrip("|").split()[:2] != _OWN_RULE.split()]
    rules = [parse_rule(line) for line in dropwhile(lambda line: line in first_lines, lines)]
    return {"rule": rules} if rules else {}


def _drop_invalid_entries(data: Data, validate: Validator, left: list[str]) -> None:
    """Remove what cannot be built. A rule is removed as a whole, because it would match more without a key."""
    while paths := [one.path for one in validate(data).errors if "firewall" in one.path]:
        *parents, last = _find_entry(paths[0])
        owner: Any = data
        for part in parents:
            owner = owner[part]
        if last == "firewall" or (isinstance(owner, dict) and last not in owner):
            for table in (data, *data["node"]):
                table.pop("firewall", None)
            left[:] = [""]
            return
        dropped = owner.pop(last)
        words = dropped.values() if isinstance(dropped, dict) else [dropped]
        left.append(f"{parents[-1] if isinstance(last, int) else last} {' '.join(map(str, words))}")


def _list_rule_owners(data: Data) -> Iterator[tuple[str, Data]]:
    yield from (("group", group) for group in data["firewall"].get("group", []))
    yield from (("node", node["firewall"]) for node in data["node"] if "firewall" in node)
    yield "cluster", data["firewall"]


def _list_undescribed_own_rules(cluster: Sections, data: Data, validate: Validator) -> list[Data]:
    view = validate(data).view
    described = [*plan_firewall_step(view)["lines"], *list_cluster_traffic_lines(view)]
    return [parse_rule(line) for line in cluster.get(f"group {OWN}", []) if line not in described]


def _drop_dependent_rules(rule_lists: Sequence[_RuleList], own_rules: list[Data], left: list[str]) -> None:
    """Remove each rule that an earlier undescribed rule may override, such as a final DROP after a lost ACCEPT.

    Described alone it would mean something else, and verify would fail. The group pvegen (`own_rules`) precedes the
    nodes' rules, and those precede the cluster's.
    """
    before_cluster = list(own_rules)
    for kind, owner, rules in rule_lists:
        undescribed = {"group": [], "node": list(own_rules), "cluster": before_cluster}[kind]
        kept = []
        for rule in rules:
            if not any(rule is one for one in owner["rule"]):
                undescribed.append(rule)
            elif any(_may_override(earlier, rule) for earlier in undescribed):
                undescribed.append(rule)
                left.append(f"rule {' '.join(map(str, rule.values()))}")
            else:
                kept.append(rule)
        if rules:
            owner["rule"] = kept
        if kind == "node":
            before_cluster += undescribed


def _may_override(earlier: Data, later: Data) -> bool:
    """This includes each case in which find_precedence in snippets/firewall/effects.awk says so."""
    types = {earlier["type"], later["type"]}
    are_enabled = earlier.get("enable", True) and later.get("enable", True)
    return bool(are_enabled and earlier["action"] != later["action"] and (len(types) == 1 or "group" in types))


def _find_entry(path: Path) -> Path:
    """Return the path of the rule, object or option that contains an invalid value."""
    start = path.index("firewall")
    if "rule" in path[start:]:
        return path[: path.index("rule", start) + 2]
    # An IP set without `cidr` keeps its members.
    is_member = path[1:2] == ("ipset",) and path[3:4] == ("cidr",)
    return path[: start + (4 if is_member else 3 if path[1:2] in (("alias",), ("ipset",), ("group",)) else 2)]


def _lacks_own_entries(cluster: Sections, hosts: Sequence[Sections], data: Data, validate: Validator) -> bool:
    """Return whether scripts would add management networks, or entries for the cluster's own traffic."""
    view = validate(data).view
    planned = plan_firewall_step(view)
    own_lines = list(list_cluster_traffic_lines(view))
    wanted = parse_sections([f"[group {OWN}]", *planned["lines"], *own_lines])
    wanted |= {f"ipset {MANAGEMENT}": planned["members"], "rules": list_vnet_lines(view)}
    if any(set(lines) - {"@complete", *cluster.get(section, [])} for section, lines in wanted.items()):
        return True
    lists = [cluster.get("rules") or [""], *(host["rules"] for host in hosts if host.get("rules"))]
    has_first_group = bool(planned["first_lines"]) or f"[group {OWN}]" in own_lines
    return has_first_group and any(rules[0] != _OWN_RULE for rules in lists)
