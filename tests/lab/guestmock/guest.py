"""A guest: its configuration in /etc/pve, and a file in /run/guests on the node where it runs.

Comments in the configuration make it misbehave: "# deaf" ignores a shutdown request, "# broken" does not start, and
"# not on NODE" uses a storage `san` that NODE does not have.
"""

import re
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from .cluster import HERE, NODES, PVE, Failure, format_json, read_json, read_text, require_quorum, write_text

RUN = Path("/run/guests")
# The state of each node's guests, which pvestatd broadcasts through pmxcfs.
BROADCAST = PVE / "priv/guest-status"
FOLDERS = {"vm": "qemu-server", "ct": "lxc"}


class Guest(NamedTuple):
    """A VM (kind "vm") or container ("ct") on a node."""

    kind: str
    vmid: str
    node: str = HERE

    @property
    def sid(self) -> str:
        return f"{self.kind}:{self.vmid}"

    @property
    def label(self) -> str:
        return f"{self.kind.upper()} {self.vmid}"

    @property
    def path(self) -> Path:
        return NODES / self.node / FOLDERS[self.kind] / f"{self.vmid}.conf"

    def read_config_text(self) -> str:
        try:
            return self.path.read_text()
        except FileNotFoundError:
            raise Failure(f"Configuration file '{self.path.relative_to(PVE)}' does not exist", 2) from None

    def read_sections(self) -> dict[str, dict[str, str]]:
        """Return the current configuration under "", and that of each snapshot under its name."""
        current: dict[str, str] = {}
        sections = {"": current}
        for line in self.read_config_text().splitlines():
            if head := re.fullmatch(r"\[(.+)\]", line):
                current = sections[head[1]] = {}
            elif body := re.fullmatch(r"([a-z][\w.-]*): *(.*)", line):
                current[body[1]] = body[2]
        return sections

    def read_config(self) -> dict[str, str]:
        return self.read_sections()[""]

    def read_name(self) -> str:
        config = self.read_config()
        return config.get("name", self.label) if self.kind == "vm" else config.get("hostname", f"CT{self.vmid}")

    def read_memory(self) -> int:
        """Return the configured memory in MiB."""
        return int(re.findall(r"\d+", self.read_config().get("memory", "512"))[0])

    def has_marker(self, marker: str) -> bool:
        return f"# {marker}" in self.read_config_text().splitlines()

    def set_lock(self, lock: str) -> None:
        """Set the configuration lock, or remove it if LOCK is empty."""
        text = re.sub(r"(?m)^lock: .*\n", "", self.read_config_text())
        write_text(self.path, f"lock: {lock}\n{text}" if lock else text)

    def require_unlocked(self) -> None:
        """PVE::AbstractConfig::check_lock."""
        if lock := self.read_config().get("lock"):
            raise Failure(f"{self.kind.upper()} is locked ({lock})")

    def read_state(self) -> str:
        """Return "running", "paused" or "stopped". Only the guest's own node knows."""
        path = RUN / self.vmid
        return read_text(path).strip() or ("running" if path.exists() else "stopped")

    def is_running(self) -> bool:
        return self.read_state() != "stopped"

    def read_pid(self) -> int:
        """Return a number that changes with each start: tmpfs does not reuse inode numbers."""
        return (RUN / self.vmid).stat().st_ino

    def set_state(self, state: str) -> None:
        RUN.mkdir(exist_ok=True)
        if state == "stopped":
            (RUN / self.vmid).unlink(missing_ok=True)
        else:
            (RUN / self.vmid).write_text(state)
        broadcast_states()

    def start(self) -> None:
        """PVE::QemuServer::vm_start and PVE::LXC::vm_start."""
        require_quorum()
        self.require_unlocked()
        if self.is_running():
            raise Failure(f"{self.label} already running")
        if self.has_marker("broken"):
            raise Failure("start failed: QEMU exited with code 1")
        self.set_state("running")


def list_guests() -> list[Guest]:
    """Return the guests of all nodes, ordered by VMID."""
    entries = read_json(PVE / ".vmlist").get("ids", {})
    found = [Guest("vm" if one["type"] == "qemu" else "ct", vmid, one["node"]) for vmid, one in entries.items()]
    return sorted(found, key=lambda guest: int(guest.vmid))


def broadcast_states() -> None:
    """Publish the state of the local guests, if there is quorum (PVE::Service::pvestatd::update_qemu_status)."""
    with suppress(OSError):
        write_text(BROADCAST / HERE, format_json({path.name: read_text(path) or "running" for path in RUN.glob("*")}))
