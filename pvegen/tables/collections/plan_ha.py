"""The nodes that need the HA services."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.collections import list_described_objects

SERVICES = ("pve-ha-crm", "pve-ha-lrm")


def list_required_services(view: View, node: NodeView) -> list[str]:
    """Return the HA services if the node may have to run a described HA resource, and otherwise none."""
    resources = [one for one in list_described_objects(view.description, "ha.resource") if one.state != "ignored"]
    return list(SERVICES) if any(_may_node_run_ha_resource(view, node, resource) for resource in resources) else []


def _may_node_run_ha_resource(view: View, node: NodeView, resource: Any) -> bool:
    """Return whether an HA resource's restricted group and strict node affinity rules allow it to run on the node."""
    groups = [
        one
        for one in list_described_objects(view.description, "ha.group")
        if one.restricted and one.group == resource.group
    ]
    rules = [one for one in list_described_objects(view.description, "ha.rule") if one.strict and not one.disable]
    limits = [*groups, *(rule for rule in rules if resource.sid in rule.resources)]
    return all(node.name in _strip_ha_node_priorities(limit.nodes) for limit in limits)


def _strip_ha_node_priorities(nodes: Iterable[str]) -> set[str]:
    return {name.partition(":")[0] for name in nodes}
