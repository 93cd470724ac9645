"""pve-ha-crm: the election of the HA master, and its rounds (PVE::HA::CRM).

The master pauses while /run/hold-ha-manager exists on its node. The setting `ha-command-delay` gives the seconds for
which a command stays in the queue (0.5; up to 10 in Proxmox VE), `ha-lock-timeout` those after which another node
replaces a lost master (5; 120).
"""

import shutil
import time
from contextlib import suppress
from pathlib import Path

from . import ha_config
from .cluster import HERE, PVE, is_quorate, read_members, read_seconds, read_text
from .ha_daemon import Daemon
from .ha_manager import Manager

HOLD = Path("/run/hold-ha-manager")
LOCK = PVE / "priv/lock/ha_manager_lock"


class ClusterResourceManager(Daemon):
    def __init__(self) -> None:
        super().__init__()
        self.manager: Manager | None = None
        self.master_seen = self.queue_empty = time.monotonic()

    def work(self) -> bool:
        if self.stopping:
            if read_text(LOCK / "owner") == HERE:
                shutil.rmtree(LOCK, ignore_errors=True)
            return False
        if not is_quorate() or not self._acquire_lock():
            self.manager = None
        elif not HOLD.exists():
            self.manager = self.manager or Manager()
            self.manager.manage(self._take_due_commands())
            self.write_status(ha_config.MANAGER_STATUS, self.manager.status, heartbeat=1)
        return True

    def _acquire_lock(self) -> bool:
        """Return whether this node is the master. There is none until HA has work to do (can_get_active)."""
        owner = read_text(LOCK / "owner")
        if owner == HERE:
            return True
        if read_members().get(owner, {}).get("online") or not LOCK.exists():
            self.master_seen = time.monotonic()
        elif time.monotonic() - self.master_seen > read_seconds("ha-lock-timeout", 5):
            self.master_seen = time.monotonic()
            shutil.rmtree(LOCK, ignore_errors=True)
        if not owner and self._has_work():
            with suppress(FileExistsError):
                LOCK.mkdir(parents=True)
                (LOCK / "owner").write_text(HERE)
                return True
        return False

    def _has_work(self) -> bool:
        status = ha_config.read_manager_status()
        leaving = [
            node
            for node, state in status.get("node_status", {}).items()
            if state == "maintenance" and not status.get("node_request", {}).get(node)
        ]
        queued = read_text(ha_config.COMMANDS)
        return bool(
            ha_config.read_resources() or queued or leaving or status.get("service_status") or "disarm" in status
        )

    def _take_due_commands(self) -> list[list[str]]:
        if not read_text(ha_config.COMMANDS):
            self.queue_empty = time.monotonic()
        elif time.monotonic() - self.queue_empty >= read_seconds("ha-command-delay", 0.5):
            self.queue_empty = time.monotonic()
            return ha_config.take_commands()
        return []
