"""The entries of `ha-manager status` and /cluster/ha/status/current (PVE::API2::HA::Status)."""

import time
from typing import Any

from . import ha_config
from .cluster import HERE, is_at_least, is_quorate
from .ha_config import Service


def has_disarm() -> bool:
    """Return whether this version can disarm HA (pve-ha-manager 5.1.3)."""
    return is_at_least(9, 1, 7)


def list_entries() -> list[dict[str, Any]]:
    status, resources = ha_config.read_manager_status(), ha_config.read_resources()
    services = status.get("service_status", {})
    quorum = "OK" if is_quorate() else f"No quorum on node '{HERE}'!"
    entries = [{"id": "quorum", "type": "quorum", "node": HERE, "status": quorum, "quorate": int(is_quorate())}]
    if "master_node" in status:
        entries.append(_describe_master(status, bool(resources)))
    if has_disarm():
        entries.append(_describe_fencing(status))
    entries += [_describe_lrm(node, services) for node in sorted(status.get("node_status", {}))]
    for sid in [*sorted(services), *sorted(resources.keys() - services.keys())]:
        service, resource = services.get(sid, {}), resources.get(sid, {})
        node = service.get("node") or resource.get("node", "---")
        state = (
            "ignore" if status.get("disarm", {}).get("mode") == "ignore" else describe_service_state(service, resource)
        )
        entry = {"id": f"service:{sid}", "type": "service", "sid": sid, "node": node, "state": state}
        entry |= {"crm_state": service["state"]} if service else {}
        entry |= {"request_state": resource["state"]} if resource else {}
        entries.append(entry | {"status": f"{sid} ({node}, {state})"})
    return entries


def _is_recent(report: dict[str, Any]) -> bool:
    return time.time() - report.get("timestamp", 0) <= 30


def _describe_master(status: dict[str, Any], has_resources: bool) -> dict[str, Any]:
    state = "active" if _is_recent(status) else "old timestamp - dead?" if has_resources else "idle"
    text = f"{status['master_node']} ({state}, {time.ctime(status['timestamp'])})"
    if disarm := status.get("disarm"):
        text += f" - {disarm['state']}, resource mode: {disarm['mode']}"
    return {
        "id": "master",
        "type": "master",
        "node": status["master_node"],
        "status": text,
        "timestamp": status["timestamp"],
    }


def _describe_fencing(status: dict[str, Any]) -> dict[str, Any]:
    entry = {"id": "fencing", "type": "fencing", "node": status.get("master_node", HERE)}
    if disarm := status.get("disarm"):
        watchdog = "released" if disarm["state"] == "disarmed" else "active"
        text = f"{disarm['state']}, resource mode: {disarm['mode']} (CRM watchdog {watchdog})"
        return entry | {"armed-state": disarm["state"], "resource_mode": disarm["mode"], "status": text}
    state, watchdog = ("armed", "active") if _is_recent(status) else ("standby", "standby")
    return entry | {"armed-state": state, "status": f"{state} (CRM watchdog {watchdog})"}


def _describe_lrm(node: str, services: dict[str, Service]) -> dict[str, Any]:
    entry = {"id": f"lrm:{node}", "type": "lrm", "node": node}
    report = ha_config.read_lrm_status(node)
    if "timestamp" not in report:
        return entry | {"status": f"{node} (unable to read lrm status)"}
    mode, state = report["mode"], report["state"]
    if not _is_recent(report) and mode not in ("maintenance", "disarm"):
        parts = ["old timestamp - dead?"]
    elif mode != "active":
        parts = [f"{mode} mode"]
    else:
        parts = [
            "idle" if state == "wait_for_agent_lock" and not ha_config.count_active_services(services, node) else state
        ]
    if has_disarm():
        protected = _is_recent(report) and state in ("active", "maintenance")
        parts.append(f"watchdog {'active' if protected else 'released' if mode == 'disarm' else 'standby'}")
    parts.append(time.ctime(report["timestamp"]))
    return entry | {"status": f"{node} ({', '.join(parts)})", "timestamp": report["timestamp"]}


def describe_service_state(service: Service, resource: dict[str, str]) -> str:
    """PVE::HA::Tools::get_verbose_service_state."""
    if not resource:
        return "deleting"
    if resource["state"] == "ignored":
        return "ignored"
    if not service:
        return "queued" if "node" in resource else "not found"
    if service["state"] == "started" and not service.get("running"):
        return "starting"
    transitions = {
        ("stopped", "started"): "starting",
        ("stopped", "disabled"): "disabled",
        ("started", "stopped"): "stopping",
        ("started", "disabled"): "stopping",
        ("error", "disabled"): "clearing error flag",
    }
    return transitions.get((service["state"], resource["state"]), service["state"])
