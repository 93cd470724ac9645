"""Formats the described firewall as lines of cluster.fw and host.fw (save_clusterfw_conf in PVE::Firewall).

A rule that starts with "|" is disabled. snippets/firewall/model.awk reads the lines, and these directives among them:

- "@file node/NAME": the following lines belong to that node's host.fw.
- "@complete": the section lists all of its entries.
- "@unset OPTION": the file must not have this option.
- "@exclusive": a plan removes all undescribed objects, and not only those that an applied description had.
- "@except PATTERN": the matching objects stay.

`scope` is "dc/" (datacenter) for Proxmox VE 8 and later, and otherwise "".
"""

from collections.abc import Iterator, Sequence

from pvegen.describe.derivation.views import View
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.pve.text import escape_non_ascii
from pvegen.pve.unset import list_unset_keys
from pvegen.tables.firewall.kinds import format_network, is_reference
from pvegen.tables.firewall.model import FirewallRule

RULE_OPTIONS = {
    "iface": "-i", "source": "-source", "dest": "-dest", "proto": "-p", "dport": "-dport", "sport": "-sport",
    "log": "-log", "icmp_type": "-icmp-type",
}  # fmt: skip


def list_described_lines(description: Description, scope: str, first_rules: Sequence[str] = ()) -> Iterator[str]:
    """Yield the lines of the described options, objects and rules. `scope` precedes each name of an alias or IP set.

    `first_rules` precede the rules of the cluster, and of each node that has rules.
    """
    firewall = description.firewall
    yield from _format_section("[OPTIONS]", _list_options(firewall, "management", "allow", "enable"))
    aliases = [_add_comment(f"{alias.name} {format_network(alias.cidr)}", alias.comment) for alias in firewall.alias]
    yield from _format_section("[ALIASES]", aliases)

    for ipset in firewall.ipset:
        yield _add_comment(f"[IPSET {ipset.name.lower()}]", ipset.comment)
        if ipset.cidr is not None:
            yield from ("@complete", *(_add_scope(member, scope) for member in ipset.cidr))
    for group in firewall.group:
        yield _add_comment(f"[group {group.name.lower()}]", group.comment)
        yield from _list_rules(group.rule, scope)
    yield from _format_section("[RULES]", _list_rules(firewall.rule, scope, first_rules))

    for node in description.node:
        options = _format_section("[OPTIONS]", _list_options(node.firewall))
        rules = _list_rules(node.firewall.rule, scope, first_rules) if node.firewall.rule else []
        yield from _format_section(f"@file node/{node.name}", options + _format_section("[RULES]", rules))


def list_removal_lines(view: View) -> list[str]:
    """Return the lines that say which undescribed objects a plan removes."""
    exclusive = view.description.exclusive
    lines = []
    if "firewall" in exclusive.tables:
        lines.append("@exclusive")
    lines += (f"@except {escape_non_ascii(pattern)}" for pattern in exclusive.exceptions if _may_match(pattern))
    return lines


def _may_match(pattern: str) -> bool:
    """Return whether an exception can match the name of a firewall object."""
    start = pattern.lower().partition("*")[0]
    return start.startswith("firewall/") or "firewall/".startswith(start)


def format_rule(rule: FirewallRule, scope: str = "") -> str:
    """Format a rule without its comment. Proxmox VE finds a security group or IP set only by its name in lower case."""
    action = rule.action.lower() if rule.type == "group" else rule.action
    if rule.macro:
        action = f"{rule.macro}({action})"

    words = [rule.type.upper(), action]
    for key, option in RULE_OPTIONS.items():
        value = getattr(rule, key)
        if value not in (None, "nolog"):
            words += [option, _add_scope(value, scope) if key in ("source", "dest") else value]

    line = " ".join(words)
    return line if rule.enable else f"|{line}"


def _list_rules(rules: tuple[FirewallRule, ...], scope: str, first_rules: Sequence[str] = ()) -> list[str]:
    # A described rule takes the place of an equal one, also if it is disabled.
    described = {format_rule(rule, scope).removeprefix("|") for rule in rules}
    first = [line for line in first_rules if line not in described]
    return [*first, *(_add_comment(format_rule(rule, scope), rule.comment) for rule in rules)]


def _list_options(table: Table, *skipped: str) -> list[str]:
    keys = [key for key in table.list_explicit_keys() if key not in ("unset", *skipped) and not table.KEYS[key].many]
    lines = [f"{key}: {format_firewall_option(getattr(table, key))}" for key in keys]
    return lines + [f"@unset {key}" for key in sorted(list_unset_keys(table))]


def format_firewall_option(value: object) -> str:
    """Format the value of a key as it appears in the section [OPTIONS]."""
    if isinstance(value, tuple):
        return ",".join(value)
    if isinstance(value, bool):
        return str(int(value))
    return str(value)


def _format_section(header: str, lines: list[str]) -> list[str]:
    return [header, *lines] if lines else []


def _add_scope(text: str, scope: str) -> str:
    """Turn a reference such as "+Office" into "+dc/office", if the scope is "dc/". An address is left unchanged."""
    if not is_reference(text):
        return text
    name = text.lstrip("+!")
    return text.removesuffix(name) + scope + name.lower()


def _add_comment(line: str, comment: str | None) -> str:
    text = " ".join((comment or "").split())
    return f"{line} # {escape_non_ascii(text.replace('%', '%25'))}" if text else line
