"""Checks that Proxmox VE will accept the described HA rules together."""

from pvegen.describe.checks.context import CheckContext
from pvegen.pve.collections import list_described_objects
from pvegen.pve.ha_rules import Rule, find_conflicts, parse_node_priorities

_ERROR_NAMES = {
    "two_node_rules": "guest_in_two_node_affinity_rules",
    "one_resource": "resource_affinity_with_one_guest",
    "priorities": "resource_affinity_with_node_priorities",
    "too_few_nodes": "more_separated_guests_than_nodes",
    "too_few_allowed_nodes": "more_separated_guests_than_allowed_nodes",
    "together_in_two_node_rules": "joined_guests_in_several_node_rules",
    "together_and_apart": "guests_together_and_apart",
}


def check_ha_rules(context: CheckContext) -> None:
    """Report each conflict at the last of its rules, which is the one that Proxmox VE would refuse to create."""
    rules, numbers = [], {}
    for number, table in enumerate(list_described_objects(context.description, "ha.rule")):
        kind = table.affinity if table.type == "resource-affinity" else "node" if table.nodes else None
        if kind and not table.disable and context.is_valid(*(("ha", "rule", number, key) for key in table.KEYS)):
            nodes = parse_node_priorities(table.nodes or ())
            if kind == "node" and table.affinity == "negative":
                nodes = {node.name: 0 for node in context.view.nodes if node.name not in nodes}
            rules.append(Rule(table.rule, kind, frozenset(table.resources), nodes))
            numbers[table.rule] = number
    count = len(context.view.nodes)
    for conflict in find_conflicts(rules, count) if count else ():
        names = sorted((rule.name for rule in conflict.rules), key=numbers.__getitem__)
        path = ("ha", "rule", numbers[names[-1]], "resources")
        context.report(_ERROR_NAMES[conflict.reason], path, rules=names, guests=sorted(conflict.resources), count=count)
