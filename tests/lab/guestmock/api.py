"""The paths of `pvesh get` that concern guests, tasks and HA. All other calls go to the sandbox's pvesh."""

import json
import sys
from typing import Any

from . import ha_config, ha_status, migration, tasks
from .cluster import HERE, Failure, is_at_least, parse_options, read_json, read_members, require_node, run_on
from .guest import BROADCAST, Guest, list_guests

KINDS = {"qemu": "vm", "lxc": "ct"}


def list_cluster_resources(wanted: str) -> list[dict[str, Any]]:
    """PVE::API2::Cluster, resources. Each node has 10 GiB of memory; its "mem" includes a ZFS cache of 9 GiB."""
    members = read_members()
    services = ha_config.read_manager_status().get("service_status", {})
    rows: list[dict[str, Any]] = []
    for guest in list_guests() if wanted in ("", "vm") else []:
        kind, config = "qemu" if guest.kind == "vm" else "lxc", guest.read_config()
        row = {
            "id": f"{kind}/{guest.vmid}",
            "type": kind,
            "node": guest.node,
            "vmid": int(guest.vmid),
            "status": "unknown",
        }
        if members.get(guest.node, {}).get("online"):
            state, memory = read_json(BROADCAST / guest.node).get(guest.vmid, "stopped"), guest.read_memory() << 20
            row |= {"status": state, "name": guest.read_name(), "template": int(config.get("template", 0))}
            row |= {"maxmem": memory, "mem": 0 if state == "stopped" else memory}
        row |= {"lock": config["lock"]} if "lock" in config else {}
        rows.append(row | ({"hastate": services[guest.sid]["state"]} if guest.sid in services else {}))
    for name, member in members.items() if wanted in ("", "node") else []:
        row = {
            "id": f"node/{name}",
            "type": "node",
            "node": name,
            "status": "online" if member["online"] else "offline",
        }
        rows.append(row | ({"maxmem": 10 << 30, "mem": 9 << 30} if member["online"] else {}))
    return rows


def describe_guest_status(guest: Guest) -> dict[str, Any]:
    """PVE::API2::Qemu, vm_status."""
    status = {"vmid": int(guest.vmid), "name": guest.read_name(), "maxmem": guest.read_memory() << 20}
    status |= {
        "status": "running" if guest.is_running() else "stopped",
        "ha": {"managed": int(ha_config.is_managed(guest.sid))},
    }
    return status | ({"qmpstatus": guest.read_state()} if guest.kind == "vm" else {})


def read_api_path(path: str, words: list[str]) -> Any:
    """Return the data of a path, or None if this module does not serve it."""

    def read_option(name: str) -> str:
        return parse_options(words, {"output-format", "type", "source", "target"}, set())[1].get(name, "")

    match path.strip("/").split("/"):
        case ["cluster", "resources"]:
            return list_cluster_resources(read_option("type"))
        case ["cluster", "ha", "status", "current"]:
            return ha_status.list_entries()
        case ["nodes", node, "tasks" | "qemu" | "lxc", *_] if node not in (HERE, "localhost"):
            # PVE::CLI::pvesh::proxy_handler
            require_node(node)
            done = run_on(node, "pvesh", "get", path, *words)
            if done.returncode:
                raise Failure(done.stderr.rstrip(), done.returncode)
            return json.loads(done.stdout)
        case ["nodes", _, "tasks"]:
            return tasks.list_active_tasks() if read_option("source") in ("active", "all") else []
        case ["nodes", _, "qemu", vmid, "migrate"]:
            return migration.describe_vm_preconditions(Guest("vm", vmid))
        case ["nodes", _, "lxc", vmid, "migrate"] if is_at_least(9):
            return migration.describe_container_preconditions(Guest("ct", vmid))
        case ["nodes", _, "qemu" | "lxc" as kind, vmid, "status", "current"]:
            return describe_guest_status(Guest(KINDS[kind], vmid))
    return None


def main(words: list[str]) -> None:
    data = read_api_path(words[1], words[2:]) if len(words) > 1 and words[0] == "get" else None
    if data is None:
        from pve import groups

        sys.exit(groups.pvesh(words))
    print(json.dumps(data, separators=(",", ":"), sort_keys=True))
