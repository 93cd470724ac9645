"""The combinations of HA rules that Proxmox VE rejects (check_feasibility in PVE::HA::Rules, and its plugins).

A node rule limits resources to some nodes. A positive rule keeps its resources together, and a negative one apart.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import combinations, product
from typing import NamedTuple


class Rule(NamedTuple):
    """An enabled HA rule. `kind` is "node", "positive" or "negative", and `nodes` has each node's priority."""

    name: str
    kind: str
    resources: frozenset[str]
    nodes: Mapping[str, int]


class Conflict(NamedTuple):
    """Rules that Proxmox VE rejects together, the resources concerned, and the name of the reason."""

    reason: str
    rules: list[Rule]
    resources: frozenset[str]


def parse_node_priorities(entries: Sequence[str]) -> dict[str, int]:
    """Return the priority of each node in entries such as "pve1:2" (parse_node_priority in PVE::HA::Tools)."""
    return {name: int(priority or 0) for name, _, priority in (entry.partition(":") for entry in entries)}


def find_conflicts(rules: Sequence[Rule], node_count: int) -> Iterator[Conflict]:
    """Yield each conflict among the rules of a cluster with that many nodes."""
    node_rules = [rule for rule in rules if rule.kind == "node"]
    positive = [rule for rule in rules if rule.kind == "positive"]
    negative = [rule for rule in rules if rule.kind == "negative"]

    for first, second in combinations(node_rules, 2):
        if shared := first.resources & second.resources:
            yield Conflict("two_node_rules", [first, second], shared)

    for rule in (*positive, *negative):
        if len(rule.resources) < 2:
            yield Conflict("one_resource", [rule], rule.resources)
        overlapping = _select_overlapping(node_rules, rule.resources)
        if ranked := [other for other in overlapping if len(set(other.nodes.values())) > 1]:
            yield Conflict("priorities", [rule, *ranked], rule.resources & _unite_resources(ranked))

    for rule in negative:
        if len(rule.resources) > node_count:
            yield Conflict("too_few_nodes", [rule], rule.resources)
        overlapping = _select_overlapping(node_rules, rule.resources)
        limited = rule.resources & _unite_resources(overlapping)
        allowed_nodes = {*other.nodes for other in overlapping}
        if len(allowed_nodes) < len(limited):
            yield Conflict("too_few_allowed_nodes", [rule, *overlapping], limited)

    groups = _group_connected_rules(positive)
    for group in groups:
        overlapping = _select_overlapping(node_rules, _unite_resources(group))
        if len(overlapping) > 1:
            yield Conflict("together_in_two_node_rules", [*group, *overlapping], _unite_resources(group))
    for group, rule in product(groups, negative):
        shared = _unite_resources(group) & rule.resources
        if len(shared) > 1:
            yield Conflict("together_and_apart", [*group, rule], shared)


def _unite_resources(rules: Sequence[Rule]) -> frozenset[str]:
    return frozenset(resource for rule in rules for resource in rule.resources)


def _select_overlapping(rules: Sequence[Rule], resources: frozenset[str]) -> list[Rule]:
    return [rule for rule in rules if rule.resources & resources]


def _group_connected_rules(rules: Sequence[Rule]) -> list[list[Rule]]:
    """Group the rules that share resources. Like find_disjoint_rules_resource_sets, it never merges two groups."""
    groups: list[list[Rule]] = []
    for rule in sorted(rules, key=lambda rule: (min(rule.resources), rule.name)):
        if group := next((group for group in groups if _select_overlapping(group, rule.resources)), None):
            group.append(rule)
        else:
            groups.append([rule])
    return groups
