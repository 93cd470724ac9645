"""Names the firewall's entries that let connections in, for `imported` in [exclusive].

The names are those of plans, such as "firewall/rule/IN_ACCEPT_-p_icmp" or "firewall/option/policy_in:ACCEPT".
"firewall/members/NAME" stands for all members of an IP set.
"""

import re
from collections.abc import Iterator

from pvegen.describe.derivation.views import View
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.pve.deleted_keys import list_safe_values
from pvegen.tables.firewall.lines import format_firewall_option
from pvegen.tables.firewall.model import FirewallRule
from pvegen.tables.firewall.objects import list_rule_objects
from pvegen.tables.firewall.plan import list_management_networks

_MEMBERS = "firewall/members/"
_GROUP_IN_NAME = re.compile(r"(?:^firewall/group/|/GROUP_)(?P<rest>.+)")


def list_firewall_access(view: View) -> Iterator[str]:
    """Yield the management networks, the accepting rules with their IP sets, and the unsafe options."""
    firewall = view.description.firewall
    if not firewall.management:
        return
    yield from (f"firewall/ipset/management/{network}" for network in list_management_networks(view))
    yield from _list_unsafe_options("firewall", "firewall", firewall)

    rules_by_prefix = {"firewall/rule": firewall.rule}
    for group in firewall.group:
        rules_by_prefix[f"firewall/group/{group.name.lower()}"] = group.rule
    for node in view.description.node:
        rules_by_prefix[f"firewall/node/{node.name}"] = node.firewall.rule
        yield from _list_unsafe_options(f"firewall/node/{node.name}", "node.firewall", node.firewall)
    for prefix, rules in rules_by_prefix.items():
        accepting = tuple(rule for rule in rules if _accepts(rule, view.description))
        yield from (entry.name for entry in list_rule_objects(prefix, accepting))
        addresses = {(address or "").lower() for rule in accepting for address in (rule.source, rule.dest)}
        for ipset in firewall.ipset:
            if ipset.cidr and f"+{ipset.name.lower()}" in addresses:
                yield _MEMBERS + ipset.name.lower()


def is_firewall_owner_described(name: str, description: Description) -> bool:
    """Return whether [firewall] is described, and the IP set, node and security group that the name has."""
    if not description.firewall.management:
        return False
    if name.startswith(_MEMBERS):
        return any(name == _MEMBERS + ipset.name.lower() and ipset.cidr is None for ipset in description.firewall.ipset)
    node_prefixes = tuple(f"firewall/node/{node.name}/" for node in description.node)
    if name.startswith("firewall/node/") and not name.startswith(node_prefixes):
        return False
    found = _GROUP_IN_NAME.search(name)
    if not found:
        return True
    # The group's name is followed by its rule, or by the option -i of the rule that uses it.
    group_name = re.split("/|_-i_", found["rest"])[0]
    return any(group.name.lower() == group_name for group in description.firewall.group)


def _accepts(rule: FirewallRule, description: Description) -> bool:
    """Return whether the rule is enabled, and accepts packets itself or through its security group."""
    if not rule.enable:
        return False
    if rule.type != "group":
        return rule.action == "ACCEPT"
    groups = [group for group in description.firewall.group if group.name.lower() == rule.action.lower()]
    return any(_accepts(member, description) for group in groups for member in group.rule)


def _list_unsafe_options(prefix: str, table_name: str, table: Table) -> Iterator[str]:
    """Yield the names of `format_unsafe_option` in snippets/firewall/options.awk."""
    for key, (_, safe_values) in list_safe_values(table_name).items():
        if getattr(table, key) is None:
            continue
        value = format_firewall_option(getattr(table, key))
        if value not in safe_values:
            yield f"{prefix}/option/{key}:{value}"
