"""One round of the HA master: node states, queued commands and the state machine of services (PVE::HA::Manager).

The setting `ha-fence-delay` gives the seconds after which a lost node counts as fenced (60). No node is ever reset.
"""

import os
import time
from typing import Any

from . import ha_config, ha_rules
from .cluster import HERE, read_members, read_seconds
from .guest import Guest
from .ha_config import ERROR, SUCCESS, WRONG_NODE, Service

FREEZABLE = ("started", "stopped", "request_stop")
MOVING = ("migrate", "relocate")


class Manager:
    """The master's state. `status` is the content of /etc/pve/ha/manager_status."""

    def __init__(self) -> None:
        self.status: dict[str, Any] = ha_config.read_manager_status() | {"master_node": HERE}
        self.nodes: dict[str, str] = self.status.setdefault("node_status", {})
        self.services: dict[str, Service] = self.status.setdefault("service_status", {})
        self.last_online: dict[str, float] = {}
        self.modes: dict[str, str] = {}
        self.resources: dict[str, dict[str, str]] = {}

    def manage(self, commands: list[list[str]]) -> None:
        """Run one round with the commands that were taken from the queue."""
        members = read_members()
        reports = {node: ha_config.read_lrm_status(node) for node in {*self.nodes, *members}}
        self.modes = {node: report.get("mode", "active") for node, report in reports.items()}
        results = {
            uid: one["exit_code"] for report in reports.values() for uid, one in report.get("results", {}).items()
        }
        self._update_nodes(members)
        self.resources = {sid: one for sid, one in ha_config.read_resources().items() if "node" in one}
        if "disarm" not in self.status:
            self._update_services()
        for command in commands:
            self._apply_command(command)
        pending = sorted(self.services)
        if "disarm" in self.status:
            pending = [sid for sid in pending if self.services[sid]["state"] in (*MOVING, "fence", "recovery")]
            if not pending:
                self._disarm()
        while [sid for sid in pending if self._advance(sid, results.get(self.services[sid]["uid"]))]:
            pass

    def _update_nodes(self, members: dict[str, dict[str, Any]]) -> None:
        """PVE::HA::NodeStatus::update. A node in maintenance keeps that state while it is off."""
        for node, mode in self.modes.items():
            if members.get(node, {}).get("online"):
                self.last_online[node] = time.monotonic()
                self.nodes[node] = "maintenance" if mode == "maintenance" else "online"
            elif node in self.nodes and (self.nodes[node], mode) != ("maintenance", "maintenance"):
                self.nodes[node] = "unknown" if node in members else "gone"

    def _list_online(self) -> list[str]:
        return [node for node, state in self.nodes.items() if state == "online"]

    def _is_lost(self, node: str) -> bool:
        """PVE::HA::NodeStatus::node_is_offline_delayed."""
        now = time.monotonic()
        return now - self.last_online.setdefault(node, now) >= read_seconds("ha-fence-delay", 60)

    def _update_services(self) -> None:
        wanted = {sid: one for sid, one in self.resources.items() if one["state"] != "ignored"}
        for sid in self.services.keys() - wanted.keys():
            del self.services[sid]
        for sid in wanted.keys() - self.services.keys():
            self.services[sid] = {"node": wanted[sid]["node"]}
            self._change(sid, "request_start" if wanted[sid]["state"] == "started" else "request_stop")

    def _apply_command(self, command: list[str]) -> None:
        """update_crm_commands. A command that cannot be applied is dropped."""
        match command:
            case ["migrate" | "relocate" as task, sid, node] if sid in self.services and node in self._list_online():
                if node != self.services[sid]["node"] and not ha_rules.list_blockers(sid, node, self.services):
                    for one in {sid, *ha_rules.list_related(sid, "positive")} & self.services.keys():
                        self.services[one]["cmd"] = [task, node, {}]  # with its options
            case ["stop", sid, timeout] if sid in self.services:
                self.services[sid]["cmd"] = ["stop", timeout]
            case ["enable-node-maintenance", node] if "disarm" not in self.status and node in self._list_online():
                self.status.setdefault("node_request", {})[node] = {"maintenance": 1}
            case ["disable-node-maintenance", node]:
                self.status.setdefault("node_request", {})[node] = {}
            case ["disarm-ha", mode]:
                self.status.setdefault("disarm", {"mode": mode, "state": "disarming"})
            case ["arm-ha"] if self.status.pop("disarm", {}).get("mode") == "ignore":
                for sid in self.services.keys() & self.resources.keys():
                    self.services[sid]["node"] = self.resources[sid]["node"]

    def _disarm(self) -> None:
        """handle_disarm. Nodes in maintenance are not waited for."""
        disarm = self.status["disarm"]
        for sid, service in self.services.items():
            if disarm["mode"] == "freeze" and service["state"] in (*FREEZABLE, "request_start"):
                self._change(sid, "freeze")
            elif disarm["mode"] == "ignore":
                for key in service.keys() - {"state", "node", "uid", "maintenance_node"}:
                    del service[key]
        if all(self.modes[node] == "disarm" for node in self._list_online()):
            disarm["state"] = "disarmed"

    def _change(self, sid: str, state: str, **values: str) -> None:
        """$change_service_state."""
        old = self.services[sid]
        kept = {key: old[key] for key in ("node", "failed_nodes", "maintenance_node") if key in old}
        self.services[sid] = {**kept, **values, "state": state, "uid": os.urandom(11).hex()}

    def _advance(self, sid: str, result: int | None) -> bool:
        """Take one step of a service's state machine, given its LRM's result. Return whether the state changed."""
        service = self.services[sid]
        state, node = service["state"], service["node"]
        requested = self.resources.get(sid, {}).get("state", "disabled")
        resumed = "started" if requested == "started" else "request_stop"
        if state == "freeze":
            if self.modes[node] == "active":
                self._change(sid, resumed)
        elif state == "error":
            if requested == "disabled":
                service.pop("failed_nodes", None)
                self._change(sid, "stopped")
        elif state == "request_start":
            self._change(sid, "started")
        elif state == "fence":
            self._change(sid, "recovery")
        elif state == "recovery":
            self._recover(sid, resumed)
        elif state in MOVING and result == WRONG_NODE:
            self._change(sid, "error")
        elif state in MOVING and result is not None:
            self._change(sid, resumed, node=service["target"] if result == SUCCESS else node)
        elif state == "request_stop" and result is not None:
            self._change(sid, "stopped" if result == SUCCESS else "error")
        elif state == "stopped":
            self._advance_stopped(sid, requested)
        elif self._is_lost(node):
            self._change(sid, "fence")
        elif state == "started" and self.nodes.get(node) in ("online", "maintenance"):
            self._advance_started(sid, requested, result)
        if self.modes[self.services[sid]["node"]] == "restart" and self.services[sid]["state"] in FREEZABLE:
            self._change(sid, "freeze")
        return self.services[sid]["state"] != state

    def _start_motion(self, sid: str, command: list[str]) -> bool:
        task, node, *_ = command
        possible = task in MOVING and node in self._list_online() and node != self.services[sid]["node"]
        if possible:
            self._change(sid, task, target=node)
        return possible

    def _advance_stopped(self, sid: str, requested: str) -> None:
        """next_state_stopped. A stopped service stays on a node in maintenance."""
        service = self.services[sid]
        service["node"] = self.resources[sid]["node"]
        if ("cmd" in service and self._start_motion(sid, service.pop("cmd"))) or requested == "disabled":
            return
        if self._is_lost(service["node"]) and self.nodes.get(service["node"]) != "maintenance":
            self._change(sid, "fence")
        elif requested == "started":
            self._change(sid, "request_start")

    def _advance_started(self, sid: str, requested: str, result: int | None) -> None:
        """next_state_started. A failed migration is tried again in the next round, without limit."""
        service, resource = self.services[sid], self.resources[sid]
        if self.nodes[service["node"]] == "maintenance":
            service["maintenance_node"] = service["node"]
        if requested != "started":
            self._change(sid, "request_stop")
        elif service.get("cmd", [""])[0] == "stop":
            self._change(sid, "request_stop", timeout=service["cmd"][1])
            resource["state"] = "stopped"
            ha_config.update_resource(sid, {"state": "stopped"})
        elif "cmd" in service:
            self._start_motion(sid, service.pop("cmd"))
        elif self._record_start(sid, result):
            self._place(sid)

    def _record_start(self, sid: str, result: int | None) -> bool:
        """Apply the relocation policy to the result of a start. Return whether the service is still started."""
        service = self.services[sid]
        if result == SUCCESS:
            service.pop("failed_nodes", None)
            service["running"] = 1
        elif result in (ERROR, WRONG_NODE):
            failed = [*service.get("failed_nodes", []), service["node"]]
            service["failed_nodes"] = failed
            self._change(sid, "started" if len(failed) <= int(self.resources[sid]["max_relocate"]) else "error")
        return self.services[sid]["state"] == "started"

    def _place(self, sid: str) -> None:
        service = self.services[sid]
        node = ha_rules.select_node(sid, self.resources[sid], self.services, self._list_online())
        fallback = service.get("maintenance_node")
        if node and node != service["node"]:
            if node == fallback or service["node"] != fallback:
                service.pop("maintenance_node", None)
            self._change(sid, "migrate" if sid.startswith("vm:") else "relocate", target=node)
        elif service["node"] == fallback and self.nodes[fallback] == "online":
            del service["maintenance_node"]

    def _recover(self, sid: str, state: str) -> None:
        """next_state_recovery."""
        node = ha_rules.select_node(sid, self.resources[sid], self.services, self._list_online())
        if node:
            guest = Guest(*sid.split(":"), self.resources[sid]["node"])
            guest.set_lock("")
            guest._replace(node=node).path.parent.mkdir(exist_ok=True)
            guest.path.rename(guest._replace(node=node).path)
            self.resources[sid]["node"] = node
            self._change(sid, state, node=node)
