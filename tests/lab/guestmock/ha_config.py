"""The files through which ha-manager, the CRM and the LRMs communicate (PVE::HA::Config)."""

from typing import Any

from .cluster import NODES, PVE, lock_domain, read_json, read_sections, read_text, write_sections, write_text
from .guest import list_guests

COMMANDS = PVE / "ha/crm_commands"
MANAGER_STATUS = PVE / "ha/manager_status"
RESOURCES = "ha/resources.cfg"
RULES = "ha/rules.cfg"
GROUPS = "ha/groups.cfg"
# The exit codes of a resource command (PVE::HA::Tools).
SUCCESS, ERROR, WRONG_NODE = 0, 1, 3

Service = dict[str, Any]


def read_resources() -> dict[str, dict[str, str]]:
    """Return each HA resource with its defaults, and its node if the guest exists (checked_resources_config)."""
    sections = read_sections(RESOURCES)
    nodes = {guest.sid: guest.node for guest in list_guests()} if sections else {}
    found = {}
    for kind, vmid, values in sections:
        sid = f"{kind}:{vmid}"
        found[sid] = {"state": "started", "max_restart": "1", "max_relocate": "1", **values}
        if found[sid]["state"] == "enabled":
            found[sid]["state"] = "started"
        if sid in nodes:
            found[sid]["node"] = nodes[sid]
    return found


def is_managed(sid: str) -> bool:
    """Return whether qm and pct pass requests for the guest to HA ($service_check_ha_state)."""
    if read_manager_status().get("disarm", {}).get("mode") == "ignore":
        return False
    return read_resources().get(sid, {"state": "ignored"})["state"] != "ignored"


def update_resource(sid: str, changes: dict[str, str]) -> None:
    with lock_domain("ha"):
        sections = read_sections(RESOURCES)
        write_sections(
            RESOURCES, [(kind, vmid, old | changes if f"{kind}:{vmid}" == sid else old) for kind, vmid, old in sections]
        )


def read_manager_status() -> dict[str, Any]:
    return read_json(MANAGER_STATUS)


def read_lrm_status(node: str) -> dict[str, Any]:
    return read_json(NODES / node / "lrm_status")


def queue_command(command: str) -> None:
    with lock_domain("ha"):
        write_text(COMMANDS, f"{read_text(COMMANDS)}{command}\n")


def take_commands() -> list[list[str]]:
    """Empty the queue and return the words of each command (read_crm_commands)."""
    with lock_domain("ha"):
        text = read_text(COMMANDS)
        write_text(COMMANDS, "")
    return [line.split() for line in text.splitlines()]


def count_active_services(services: dict[str, Service], node: str) -> int:
    """PVE::HA::Tools::count_active_services."""
    return sum(
        node in (one["node"], one.get("target")) and one["state"] not in ("stopped", "freeze", "error", "request_start")
        for one in services.values()
    )
