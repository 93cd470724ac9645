"""How `pvegen pull` treats the firewall of the cluster and of its nodes.

Pull copies changes that were made in the cluster into the description. `PullRules` documents the attributes and
methods. A rule has no name, so it is named after its line in cluster.fw: "firewall/rule/IN_ACCEPT_-p_icmp".
"""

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
    # The default of these keys is None: a missing key differs from every value that the key can have.
    DEFAULTS: ClassVar[Values] = dict.fromkeys(
        ["firewall.ebtables", "firewall.enable", *(f"{_NODE_FIREWALL}.{key}" for key in NodeFirewall.KEYS)]
    )
    ALWAYS_APPLIED = ("firewall.allow",)

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        """Add the tables for cluster.fw and each host.fw to `reading`. `facts` has the lines of these files."""
        table, unreadable_keys = read_cluster_firewall(facts, view)
        reading.data[_FIREWALL] = table
        reading.unknown_keys[_FIREWALL] = unreadable_keys
        for network in table["management"]:
            reading.parts.add(f"firewall/ipset/management/{format_network(ip_network(network))}")
        if not facts.lines["firewall"]:
            reading.built_in.add(_FIREWALL)

        # A node's firewall can be described only together with the cluster's.
        has_nodes = view.description.firewall.management and "node-firewalls" in facts.lines["reads"]
        nodes = read_node_firewalls(facts, view) if has_nodes else {}
        add_comments(facts, table, nodes)
        reading.data["node"] = [{"name": name, _FIREWALL: node_table} for name, node_table in nodes.items()]

    def adapt_entries(self, entries: list[Entry], description: Description) -> Iterator[Entry]:
        """Give each entry its name and the name of its parent, and omit duplicate rules and empty tables."""
        names: dict[Path, str] = {}
        by_name: dict[str, Entry] = {}
        for entry in entries:
            parent_path = entry.path[:-2]  # without the array's name and the index
            parent = names.get(parent_path, "")
            name = _name_entry(entry, parent, description)
            names[entry.path] = name

            # Among the copies of a rule, the first enabled one takes effect.
            if name in by_name and by_name[name].values.get("enable") is False and entry.values.get("enable", True):
                del by_name[name]
            # A node's firewall can have rules without any option.
            if entry.values or entry.table == _NODE_FIREWALL:
                by_name.setdefault(name, entry._replace(name=name, parent=parent))
        yield from by_name.values()

    def normalize(self, key: str, value: Any) -> Any:
        if (key, value) == ("log", "nolog"):
            return None
        if key == "log_ratelimit":
            return frozenset(value.split(","))
        if key == "comment":
            return " ".join(value.split())
        return value.lower() if isinstance(value, str) and key != "iface" else value

    def list_new_access(self, old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
        old_entries = {name: entry for name, entry in old.items() if entry.table in self.TABLES}
        new_entries = {name: entry for name, entry in new.items() if entry.table in self.TABLES}
        return pull_new_access.list_new_access(old_entries, new_entries)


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
