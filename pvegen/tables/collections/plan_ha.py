"""The nodes on which the described HA resources may run."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.collections import list_described_objects

SERVICES = ("pve-ha-crm", "pve-ha-lrm")


def list_required_services(view: View, node: NodeView) -> list[str]:
    """Return the HA services if the node may have to run a described HA resource, and otherwise none."""
    resources = [one for one in list_described_objects(view.description, "ha.resource") if one.state != "ignored"]
    return list(SERVICES) if any(_may_node_run_ha_resource(view, node, resource) for resource in resources) else []


def list_placements(view: View) -> Iterator[str]:
    """Yield the arguments of the shell function `check_new_ha_guests`, for the resources that HA recovers."""
    jobs = [job for job in list_described_objects(view.description, "replication") if not job.disable]
    for resource in list_described_objects(view.description, "ha.resource"):
        if resource.state in ("ignored", "disabled"):
            continue
        guest = resource.sid.partition(":")[2]
        forbidden = [node.name for node in view.nodes if not _may_node_run_ha_resource(view, node, resource)]
        targets = [job.target for job in jobs if job.id.startswith(f"{guest}-")]
        yield f"{guest}/{','.join(forbidden)}/{','.join(targets)}".rstrip("/")


def _may_node_run_ha_resource(view: View, node: NodeView, resource: Any) -> bool:
    """Return whether an HA resource's restricted group and strict node affinity rules allow it to run on the node."""
    groups = [
        one
        for one in list_described_objects(view.description, "ha.group")
        if one.restricted and one.group == resource.group
    ]
    rules = [one for one in list_described_objects(view.description, "ha.rule") if one.strict and not one.disable]
    if any(node.name not in _strip_ha_node_priorities(group.nodes) for group in groups):
        return False
    companions = _list_companions(view, resource.sid)
    return all(_does_rule_allow_node(rule, node) for rule in rules if companions.intersection(rule.resources))


def _list_companions(view: View, sid: str) -> set[str]:
    """Return the resource and those that must run on the same node. They share their node affinity rule."""
    groups = [
        set(rule.resources)
        for rule in list_described_objects(view.description, "ha.rule")
        if rule.type == "resource-affinity" and rule.affinity == "positive" and not rule.disable
    ]
    companions = {sid}
    while further := [group for group in groups if group & companions and group - companions]:
        companions.update(*further)
    return companions


def _does_rule_allow_node(rule: Any, node: NodeView) -> bool:
    """Return whether a strict node affinity rule allows the node. A negative rule lists the nodes to avoid."""
    is_listed = node.name in _strip_ha_node_priorities(rule.nodes)
    return not is_listed if rule.affinity == "negative" else is_listed


def _strip_ha_node_priorities(nodes: Iterable[str]) -> set[str]:
    return {name.partition(":")[0] for name in nodes}
