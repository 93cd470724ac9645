"""HA groups and affinity rules, and the node that they select for a service (PVE::HA::Rules)."""

from collections import Counter

from . import ha_config
from .cluster import is_at_least, read_members, read_sections
from .ha_config import Service


def _read_rules(kind: str, sid: str) -> list[dict[str, str]]:
    """Return the enabled rules of one type that name a service."""
    rules = [rule for its, _, rule in read_sections(ha_config.RULES) if its == kind and rule.get("disable") != "1"]
    return [rule for rule in rules if sid in rule["resources"].split(",")] if is_at_least(9) else []


def list_related(sid: str, affinity: str) -> list[str]:
    """Return the services in "positive" or "negative" affinity with a service (get_affinitive_resources)."""
    rules = [rule for rule in _read_rules("resource-affinity", sid) if rule["affinity"] == affinity]
    return sorted({other for rule in rules for other in rule["resources"].split(",")} - {sid})


def _read_node_affinity(sid: str, resource: dict[str, str]) -> tuple[dict[str, int], bool]:
    """Return the priority of each allowed node, and whether the service fails back (get_node_affinity)."""
    rules = _read_rules("node-affinity", sid)
    rules += [group for _, name, group in read_sections(ha_config.GROUPS) if name == resource.get("group")]
    rule = rules[0] if rules else {}
    priorities = {} if "1" in (rule.get("strict"), rule.get("restricted")) else dict.fromkeys(read_members(), -1)
    for entry in filter(None, rule.get("nodes", "").split(",")):
        node, _, priority = entry.partition(":")
        priorities[node] = int(priority or 0)
    return priorities, resource.get("failback") != "0" and rule.get("nofailback") != "1"


def _list_used_nodes(service: Service | None) -> list[str]:
    """Return the node of a service and then its migration target (PVE::HA::Usage::get_used_service_nodes)."""
    if service is None or service["state"] in ("stopped", "request_start"):
        return []
    return [service["node"], *([service["target"]] if "target" in service else [])]


def select_node(sid: str, resource: dict[str, str], services: dict[str, Service], online: list[str]) -> str | None:
    """Return where a service should run, or None if no node is allowed (PVE::HA::Manager::select_service_node).

    The manager does not consider storages or devices, only rules and the number of services on each node.
    """
    service = services[sid]
    priorities, failback = _read_node_affinity(sid, resource)
    allowed = {node: priority for node, priority in priorities.items() if node in online}
    separate = {node for other in list_related(sid, "negative") for node in _list_used_nodes(services.get(other))}
    together = Counter(
        node for other in list_related(sid, "positive") for node in _list_used_nodes(services.get(other))[-1:]
    )
    failed = service.get("failed_nodes", []) if not service.get("running") else []
    if not failback and service["node"] in allowed.keys() - separate - set(failed):
        return service["node"]
    candidates = {node for node in allowed if allowed[node] == max(allowed.values())} - separate - set(failed)
    if shared := [node for node, _ in together.most_common() if node in candidates]:
        candidates = {shared[0]}
    for node in (service.get("maintenance_node"), service["node"]):
        if node in candidates:
            return node
    load = Counter(node for other in services.values() for node in _list_used_nodes(other))
    return min(candidates, key=lambda node: (load[node], node), default=None)


def list_blockers(sid: str, node: str, services: dict[str, Service]) -> list[str]:
    """Return the services on NODE that are in negative affinity with a service, stopped ones included."""
    others = [other for other in list_related(sid, "negative") if other in services]
    return [other for other in others if services[other]["node"] == node == services[other].get("target", node)]


def describe_motion(sid: str) -> tuple[list[str], dict[str, list[dict[str, str]]]]:
    """Return the services that move with a service, and its blockers by node (get_resource_motion_info)."""
    status = ha_config.read_manager_status()
    services = status.get("service_status", {})
    blockers = {
        node: [{"sid": other, "cause": "resource-affinity"} for other in list_blockers(sid, node, services)]
        for node, state in status.get("node_status", {}).items()
        if state == "online"
    }
    dependents = [other for other in list_related(sid, "positive") if other in services]
    return dependents, {node: found for node, found in blockers.items() if found}
