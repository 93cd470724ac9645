"""Imports cluster.fw as [firewall], if it already allows everything that node scripts would allow."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from pvegen.plan.firewall import plan_firewall_step as planned
from pvegen.probe.validation import validate_imported_data
from pvegen.targets import Targets

_HEAD = re.compile(r"\[(\w+)(?: +([^\] ]+))? *\]")
# The form of the rules that node scripts create in the security group pvegen.
_RULE = re.compile(r"IN ACCEPT(?: -source (\S+))? -p (tcp|udp) -dport ([0-9:]+)")

# A documentation address (RFC 5737), which no node has.
_NOBODY = "192.0.2.1/32"


def import_firewall(lines: Sequence[str], data: Mapping[str, Any], targets: Targets) -> dict[str, Any] | None:
    """Convert an existing cluster.fw to a [firewall] table, or return None if applying the table would change it.

    `lines` are the lines of cluster.fw, and `data` is the rest of the description.
    """
    found = _parse_firewall_sections(lines)
    members, group = found.get("ipset management", []), found.get("group pvegen", [])
    rules = [_RULE.fullmatch(line) for line in group]
    if "enable: 1" not in found.get("options", []) or not members or None in rules:
        return None
    there = [f"{rule[1] or 'any'} {rule[2]} {rule[3]}" for rule in rules if rule]
    # Find what scripts allow by default, which the table need not list.
    first = _preview_firewall_for_table({"management": [_NOBODY]}, data, targets)
    if first is None:
        return None
    stated = [member for member in members if member not in first["members"]] or members
    table: dict[str, Any] = {"management": [_add_prefix_length(member) for member in stated]}
    if own := [_format_allow_entry(rule) for rule in there if rule not in first["rules"]]:
        table["allow"] = own
    last = _preview_firewall_for_table(table, data, targets)
    if last is None or not set(last["members"]) <= set(members) or set(last["rules"]) != set(there):
        return None
    return table if not there or "GROUP pvegen" in found.get("rules", []) else None


def _parse_firewall_sections(lines: Sequence[str]) -> dict[str, list[str]]:
    """Group the lines of cluster.fw by section: "options", "ipset NAME", "rules" or "group NAME"."""
    found: dict[str, list[str]] = {}
    section: list[str] = []
    for line in lines:
        if head := _HEAD.fullmatch(line):
            section = found.setdefault(" ".join(filter(None, (head[1].lower(), head[2]))), [])
        else:
            section.append(line)
    return found


def _add_prefix_length(member: str) -> str:
    """Add /32 or /128 to an IP set member that has no prefix length."""
    return member if "/" in member else f"{member}/128" if ":" in member else f"{member}/32"


def _format_allow_entry(rule: str) -> str:
    """Convert a rule "SOURCE PROTOCOL PORTS" into an entry of the `allow` key."""
    source, protocol, ports = rule.split(" ")
    return f"{ports}/{protocol}" + ("" if source == "any" else f" from {_add_prefix_length(source)}")


def _preview_firewall_for_table(
    table: dict[str, Any], data: Mapping[str, Any], targets: Targets
) -> dict[str, Any] | None:
    """Return the firewall configuration that a [firewall] table would produce, or None if the table has errors."""
    come_to = validate_imported_data({**data, "firewall": table}, targets)
    if any(path[:1] == ("firewall",) for path in come_to.invalid_tables):
        return None
    return planned(come_to.view)
