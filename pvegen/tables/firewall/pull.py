"""How `pvegen pull` treats the firewall of the cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from ipaddress import ip_network
from typing import Any, ClassVar

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.messages.catalogue import format_message
from pvegen.probe.facts import Facts
from pvegen.tables.firewall.kinds import format_network
from pvegen.tables.firewall.lines import format_rule
from pvegen.tables.firewall.model import FirewallRule
from pvegen.tables.firewall.probe import read_cluster_firewall
from pvegen.tables.pull_rules import Entry, PullRules, Reading, Values
from pvegen.targets import Target

_FIREWALL = "firewall"
_RULES = ("firewall.rule", "firewall.group.rule")
_OBJECTS = ("firewall.alias", "firewall.ipset", "firewall.group")
_BLOCKING = ("DROP", "REJECT")


class FirewallRules(PullRules):
    """The rules for [firewall]. Its comments do not leave the nodes."""

    TABLES = (_FIREWALL, *_OBJECTS, *_RULES)
    ORDERED = _RULES
    IGNORED = tuple(f"{table}.comment" for table in TABLES)
    DEFAULTS: ClassVar[Values] = {"firewall.ebtables": None, "firewall.enable": None}

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        table, reading.unknown_keys[_FIREWALL] = read_cluster_firewall(facts, view)
        reading.data[_FIREWALL] = table
        reading.parts |= {f"firewall/ipset/management/{format_network(ip_network(one))}" for one in table["management"]}
        if not facts.lines["firewall"]:
            reading.built_in.add(_FIREWALL)

    def adapt_entries(self, entries: list[Entry], description: Description) -> Iterator[Entry]:
        names: dict[Path, str] = {}
        found: dict[str, Entry] = {}
        for entry in entries:
            parent = names.get(entry.path[:-2], "")
            if entry.table in _RULES:
                line = format_rule(FirewallRule(**entry.values | {"enable": True})).replace(" ", "_")
                name = f"{parent}/rule/{line}" if parent == _FIREWALL else f"{parent}/{line}"
            elif entry.table in _OBJECTS:
                name = f"{entry.table.replace('.', '/')}/{entry.values['name'].lower()}"
            else:
                name = _FIREWALL
            names[entry.path] = name
            # Among the copies of a rule, the first enabled one takes effect.
            if name in found and found[name].values.get("enable") is False and entry.values.get("enable", True):
                del found[name]
            if entry.values:
                found.setdefault(name, entry._replace(name=name, parent=parent))
        yield from found.values()

    def normalize(self, key: str, value: Any) -> Any:
        if (key, value) == ("log", "nolog"):
            return None
        if key == "log_ratelimit":
            return frozenset(value.split(","))
        return value.lower() if isinstance(value, str) and key != "iface" else value

    def list_new_access(self, old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterator[str]:
        for name, entry in {**old, **new}.items():
            before, after = (one[name].values if name in one else {} for one in (old, new))
            if entry.table in self.TABLES and before != after and not _is_restriction(entry, before, after):
                key = "firewall_added" if not before else "firewall_changed" if after else "firewall_deleted"
                yield format_message("pull", key, name=name)
        orders = [
            [name for name in one if name in other and one[name].table in _RULES]
            for one, other in ((old, new), (new, old))
        ]
        if orders[0] != orders[1]:
            yield format_message("pull", "firewall_reordered")


def _is_restriction(entry: Entry, before: Values, after: Values) -> bool:
    """Return whether a change is known to let in no further connection."""
    if entry.table in _RULES:
        was_active, is_active = (bool(one) and one.get("enable", True) for one in (before, after))
        return was_active == is_active or entry.values["action"] in (_BLOCKING if is_active else ("ACCEPT",))
    if entry.table != _FIREWALL:
        # A group has an effect only through rules. An alias or an IP set can be in a rule of any kind.
        return entry.table == "firewall.group"
    changed = {key: after.get(key) for key in before | after if before.get(key) != after.get(key)}
    return all(
        set(value) <= set(before.get(key, ())) if isinstance(value, list) else value in (True, *_BLOCKING)
        for key, value in changed.items()
        if key != "log_ratelimit"
    )
