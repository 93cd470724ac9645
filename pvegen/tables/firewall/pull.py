"""How `pvegen pull` treats the firewall of the cluster and of its nodes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from ipaddress import ip_network
from typing import Any, ClassVar

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.probe.facts import Facts
from pvegen.tables.firewall import pull_new_access
from pvegen.tables.firewall.comments import add_comments
from pvegen.tables.firewall.kinds import format_network
from pvegen.tables.firewall.lines import format_rule
from pvegen.tables.firewall.model import FirewallRule, NodeFirewall
from pvegen.tables.firewall.probe import read_cluster_firewall, read_node_firewalls
from pvegen.tables.pull_rules import Entry, PullRules, Reading, Values
from pvegen.targets import Target

_FIREWALL, _NODE_FIREWALL = "firewall", "node.firewall"
_OBJECTS = ("firewall.alias", "firewall.ipset", "firewall.group")


class FirewallRules(PullRules):
    """The rules for [firewall] and [node.firewall]."""

    TABLES = (_FIREWALL, _NODE_FIREWALL, *_OBJECTS, *pull_new_access.RULES)
    ORDERED = pull_new_access.RULES
    DEFAULTS: ClassVar[Values] = dict.fromkeys(
        ["firewall.ebtables", "firewall.enable", *(f"{_NODE_FIREWALL}.{key}" for key in NodeFirewall.KEYS)]
    )
    ALWAYS_APPLIED = ("firewall.allow",)

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        table, reading.unknown_keys[_FIREWALL] = read_cluster_firewall(facts, view)
        reading.data[_FIREWALL] = table
        reading.parts |= {f"firewall/ipset/management/{format_network(ip_network(one))}" for one in table["management"]}
        if not facts.lines["firewall"]:
            reading.built_in.add(_FIREWALL)
        # A node's firewall can be described only together with the cluster's.
        has_nodes = view.description.firewall.management and "node-firewalls" in facts.lines["reads"]
        nodes = read_node_firewalls(facts, view) if has_nodes else {}
        add_comments(facts, table, nodes)
        reading.data["node"] = [{"name": name, _FIREWALL: one} for name, one in nodes.items()]

    def adapt_entries(self, entries: list[Entry], description: Description) -> Iterator[Entry]:
        names: dict[Path, str] = {}
        found: dict[str, Entry] = {}
        for entry in entries:
            parent = names.get(entry.path[:-2], "")
            name = names[entry.path] = _name_entry(entry, parent, description)
            # Among the copies of a rule, the first enabled one takes effect.
            if name in found and found[name].values.get("enable") is False and entry.values.get("enable", True):
                del found[name]
            # A node's firewall can have rules without any option.
            if entry.values or entry.table == _NODE_FIREWALL:
                found.setdefault(name, entry._replace(name=name, parent=parent))
        yield from found.values()

    def normalize(self, key: str, value: Any) -> Any:
        if (key, value) == ("log", "nolog"):
            return None
        if key == "log_ratelimit":
            return frozenset(value.split(","))
        if key == "comment":
            return " ".join(value.split())
        return value.lower() if isinstance(value, str) and key != "iface" else value

    def list_new_access(self, old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
        own = ({name: one for name, one in entries.items() if one.table in self.TABLES} for entries in (old, new))
        return pull_new_access.list_new_access(*own)


def _name_entry(entry: Entry, parent: str, description: Description) -> str:
    """Return the name that plans and `except` use."""
    if entry.table in _OBJECTS:
        return f"{entry.table.replace('.', '/')}/{entry.values['name'].lower()}"
    if entry.table not in pull_new_access.RULES:
        return entry.name
    line = format_rule(FirewallRule(**entry.values | {"enable": True})).replace(" ", "_")
    if entry.path[0] == "node":
        return f"firewall/node/{description.node[int(entry.path[1])].name}/{line}"
    return f"{parent}/rule/{line}" if parent == _FIREWALL else f"{parent}/{line}"
