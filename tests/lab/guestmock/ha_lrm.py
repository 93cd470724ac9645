"""pve-ha-lrm: starts, stops and migrates the node's HA guests as the master requests (PVE::HA::LRM)."""

import re
import subprocess
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from . import ha_config, migration
from .cluster import HERE, NODES, PVE, Failure, is_quorate, read_text
from .guest import Guest
from .ha_config import ERROR, SUCCESS, WRONG_NODE, Service
from .ha_daemon import Daemon

IDLE = "wait_for_agent_lock"


class LocalResourceManager(Daemon):
    def __init__(self) -> None:
        super().__init__()
        self.state, self.mode = IDLE, "active"
        self.stop_reason = ""  # "service", "reboot" or "poweroff"
        self.services: dict[str, Service] = {}
        self.results: dict[str, dict[str, Any]] = {}
        self.workers: dict[str, tuple[Service, Future[int]]] = {}
        self.pool = ThreadPoolExecutor(4)

    def work(self) -> bool:
        if self.stopping and not self.stop_reason:
            self._begin_stop()
        if not is_quorate():
            # The real LRM loses its lock here, and the watchdog resets a node with active services.
            return not self.stopping
        status = ha_config.read_manager_status()
        self.services = status.get("service_status", {})
        if not self.stop_reason:
            in_maintenance = status.get("node_request", {}).get(HERE, {}).get("maintenance")
            self.mode = "maintenance" if in_maintenance else "disarm" if "disarm" in status else "active"
        self._collect_results()
        active = ha_config.count_active_services(self.services, HERE)
        self._update_state(active)
        if self.state == "maintenance" or (self.state == "active" and not self.stop_reason and self.mode != "disarm"):
            self._start_workers()
        report = {"state": self.state, "mode": self.mode, "results": self.results}
        self.write_status(NODES / HERE / "lrm_status", report, heartbeat=5)
        return not self.stop_reason or self._delays_stop(active)

    def _begin_stop(self) -> None:
        """Choose the mode by the shutdown policy (shutdown_request). A node in maintenance stays in it."""
        jobs = subprocess.run(["systemctl", "list-jobs", "--full"], capture_output=True, text=True).stdout
        self.stop_reason = (
            "service" if "shutdown.target" not in jobs else "reboot" if "reboot.target" in jobs else "poweroff"
        )
        found = re.search(r"shutdown_policy=(\w+)", read_text(PVE / "datacenter.cfg"))
        policy = found[1] if found else "conditional"
        if self.mode == "maintenance" or (self.stop_reason != "service" and policy == "migrate"):
            self.mode = "maintenance"
        elif (
            self.stop_reason == "service"
            or policy == "freeze"
            or (self.stop_reason, policy) == ("reboot", "conditional")
        ):
            self.mode = "restart"
        else:
            self.mode = "shutdown"

    def _delays_stop(self, active: int) -> bool:
        """Return whether services must first be frozen or moved away. The wait has no time limit."""
        return self.state != IDLE and bool(self.workers or (active and self.mode != "shutdown"))

    def _update_state(self, active: int) -> None:
        if self.state == IDLE:
            if active and self.mode != "disarm":
                self.state = "active"
        elif self.mode == "maintenance":
            self.state = "maintenance"
        elif not self.workers and (self.state == "active" or not active):
            self.state = IDLE if self.mode == "disarm" else "active"

    def _start_workers(self) -> None:
        """manage_resources. A guest that should run and does not is started again."""
        for sid, service in self.services.items():
            if service["node"] != HERE or sid in self.workers:
                continue
            guest, state = Guest(*sid.split(":")), service["state"]
            result = self.results.get(service["uid"], {}).get("exit_code")
            drifted = (
                result == SUCCESS and state in ("started", "stopped") and guest.is_running() != (state == "started")
            )
            if (result is None or drifted) and state in ("started", "stopped", "request_stop", "migrate", "relocate"):
                self.workers[sid] = (service, self.pool.submit(run_resource_command, guest, service))

    def _collect_results(self) -> None:
        for sid, (service, worker) in list(self.workers.items()):
            if worker.done():
                del self.workers[sid]
                code = ERROR if worker.exception() else worker.result()
                self.results[service["uid"]] = {"sid": sid, "state": service["state"], "exit_code": code}
        current = {service["uid"] for service in self.services.values()}
        self.results = {uid: result for uid, result in self.results.items() if uid in current}


def run_resource_command(guest: Guest, service: Service) -> int:
    """Bring a guest into the state of its service and return the exit code (exec_resource_agent)."""
    state = service["state"]
    if not guest.path.exists():
        return WRONG_NODE
    if state == "started":
        with suppress(Failure):
            guest.start()
        return SUCCESS if guest.is_running() else ERROR
    # HA stops a guest by force if it does not shut down. A container is stopped before it moves.
    if state != "migrate" or guest.kind == "ct":
        guest.set_state("stopped")
    if state in ("migrate", "relocate"):
        # PVE::HA::Resources::PVEVM::migrate
        options = dict.fromkeys(("online", "force", "with-local-disks") if guest.kind == "vm" else (), "1")
        with suppress(Failure):
            migration.check_request(guest, service["target"], options)
            migration.migrate(guest, service["target"], options)
        return ERROR if guest.path.exists() else SUCCESS
    return SUCCESS
