"""The nodes on which the described HA resources may run."""

from collections.abc import Iterable, Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.collections import list_described_objects

SERVICES = ("pve-ha-crm", "pve-ha-lrm")


def list_required_services(view: View, node: NodeView) -> list[str]:
    """Return the HA services if the node may have to run a described HA resource, and otherwise none."""
    for resource in list_described_objects(view.description, "ha.resource"):
        if resource.state != "ignored" and _may_node_run_ha_resource(view, node, resource):
            return list(SERVICES)
    return []


def list_placements(view: View) -> Iterator[str]:
    """Yield the arguments of the shell function `check_new_ha_guests`, for the resources that HA recovers.

    Each is "VMID[/FORBIDDEN-NODES[/REPLICATION-TARGETS]]". A resource's `sid` is "vm:VMID" or "ct:VMID".
    """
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
    for group in list_described_objects(view.description, "ha.group"):
        is_binding = group.restricted and group.group == resource.group
        if is_binding and node.name not in _strip_ha_node_priorities(group.nodes):
            return False

    companions = _list_companions(view, resource.sid)
    for rule in list_described_objects(view.description, "ha.rule"):
        is_binding = rule.strict and not rule.disable and companions.intersection(rule.resources)
        if is_binding and not _does_rule_allow_node(rule, node):
            return False
    return True


def _list_companions(view: View, sid: str) -> set[str]:
    """Return the resource and those that must run on the same node. They share their node affinity rule."""
    groups = [
        set(rule.resources)
        for rule in list_described_objects(view.description, "ha.rule")
        if rule.type == "resource-affinity" and rule.affinity == "positive" and not rule.disable
    ]
    companions = {sid}
    while True:
        overlapping = [group for group in groups if group & companions]
        extended = companions.union(*overlapping)
        if extended == companions:
            return companions
        companions = extended


def _does_rule_allow_node(rule: Any, node: NodeView) -> bool:
    """Return whether a strict node affinity rule allows the node. A negative rule lists the nodes to avoid."""
    is_listed = node.name in _strip_ha_node_priorities(rule.nodes)
    return not is_listed if rule.affinity == "negative" else is_listed


def _strip_ha_node_priorities(nodes: Iterable[str]) -> set[str]:
    return {name.partition(":")[0] for name in nodes}
