"""Guests and HA in lab tests. The helpers work on mocked and on real nodes, unless they say otherwise."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from .cluster import Lab
from .node import Node

HERE = Path(__file__).parent
HA_SERVICES = ("pve-ha-crm", "pve-ha-lrm")
# The paths of the launcher, tests/lab/guests.py.
CALLED = (
    "/usr/sbin/qm", "/usr/sbin/pct", "/usr/sbin/ha-manager", "/usr/sbin/pve-ha-crm", "/usr/sbin/pve-ha-lrm",
    "/usr/lib/standin/startall", "/usr/lib/standin/pvesh",
)  # fmt: skip
DROP_INS = {
    "pve-ha-crm": "[Unit]\nAfter=corosync.service\n[Service]\nExecStart=\nExecStart=/usr/sbin/pve-ha-crm\n",
    "pve-ha-lrm": "[Unit]\nWants=pve-ha-crm.service\nAfter=corosync.service ssh.service sshd.service\n"
    "[Service]\nExecStart=\nExecStart=/usr/sbin/pve-ha-lrm\nKillMode=mixed\nTimeoutStopSec=infinity\n",
    "pve-guests": "[Service]\nExecStart=-/usr/lib/standin/startall\n",
}


def _build_boot_disk(shutdown_seconds: int) -> bytes:
    """Returns the system of a real test VM: it sleeps, and powers off that long after the ACPI power button."""
    ticks = (1 + round(18.2 * shutdown_seconds)).to_bytes(2, "little")
    code = bytes.fromhex(
        "ba0206 b80001 ef"  # enable the power button event: out 0x602, 0x100
        "fb f4"  # sti; hlt until the next timer tick
        "ba0006 ed f6c401 74f5"  # in 0x600; back to hlt unless the button was pressed
        f"b9{ticks.hex()} f4 e2fd"  # mov cx, ticks; hlt; loop
        "ba0406 b80020 ef ebfe"  # power off: out 0x604, 0x2000
    )
    sector = code.ljust(510, b"\0") + b"\x55\xaa"
    return sector.ljust(1 << 20, b"\0")  # SeaBIOS does not boot a single sector


def install_boot_disk(lab: Lab, shutdown_seconds: int = 0) -> str:
    """Puts that system on all real nodes, and returns the value of a VM's option `args` that boots it."""
    path = f"/var/lib/lab-guest-{shutdown_seconds}.raw"
    for node in _list_powered(lab):
        if not node.exists(path):
            node.put(path, _build_boot_disk(shutdown_seconds))
    return f"-drive file={path},format=raw,if=none,id=lab,readonly=on -device virtio-blk-pci,drive=lab,bootindex=1"


def stand_in(lab: Lab) -> None:
    """Install the mocks of guests and HA on each node, and start its HA services. Real nodes are left unchanged."""
    for node in _list_mocked(lab):
        for module in (HERE / "guestmock").glob("*.py"):
            node.put(f"/usr/lib/standin/guestmock/{module.name}", module.read_bytes())
        for path in CALLED:
            node.remove(path)
            node.put(path, (HERE / "guests.py").read_bytes(), 0o755)
        for unit, text in DROP_INS.items():
            node.put(f"/etc/systemd/system/{unit}.service.d/mock.conf", text)
        node.run(f"systemctl daemon-reload && systemctl restart {' '.join(HA_SERVICES)}").check()


def set_mock_setting(lab: Lab, name: str, value: object) -> None:
    """Change a setting of the mocks on all nodes: pve-version, ha-command-delay, ha-fence-delay, ha-lock-timeout."""
    for node in _list_mocked(lab):
        node.put(f"/var/lib/standin/settings/{name}", f"{value}\n")


def _list_powered(lab: Lab) -> list[Node]:
    return [node for node in lab.node.values() if node.on]


def _list_mocked(lab: Lab, *names: str) -> list[Node]:
    return [node for node in _list_powered(lab) if not lab.is_real and node.name in (names or lab.node)]


def guest(
    lab: Lab, node: str, number: int, text: str = "", *, tool: str = "qm", memory: int = 1024, start: bool = True
) -> None:
    """Create a guest on NODE and start it. TEXT has further lines of its configuration.

    A real VM gets these lines after its start, so they can name devices and volumes that do not exist. Of the mock's
    markers (tests/lab/guestmock/guest.py) it only knows "# deaf". It ignores a shutdown request until it has booted,
    some seconds after its start. Real containers cannot start in the lab.
    """
    here = lab[node]
    path = f"/etc/pve/nodes/{node}/{'qemu-server' if tool == 'qm' else 'lxc'}/{number}.conf"
    config = f"{'name' if tool == 'qm' else 'hostname'}: g{number}\nmemory: {memory}\n"
    if not lab.is_real:
        config, text = config + text, ""
    elif tool == "qm":
        config += "kvm: 0\nvga: none\ntablet: 0\nballoon: 0\n" + (
            "" if "# deaf" in text else f"args: {install_boot_disk(lab)}\n"
        )
    here.run(f"mkdir -p {path.rpartition('/')[0]} && cat >{path}", stdin=config).check()
    if start:
        here.run([tool, "start", str(number)]).check()
    if text:
        here.run(f"cat >{path}", stdin=config + text).check()


def add_replication_job(lab: Lab, number: int, source: str, target: str) -> None:
    """Add the job NUMBER-0 for a guest without disks. The lab has no ZFS, so a real pvesr is made to accept that."""
    for node in _list_powered(lab) if lab.is_real else []:
        node.run(["sed", "-i", 's/die "no volumes/warn "no volumes/', "/usr/share/perl5/PVE/CLI/pvesr.pm"]).check()
    job = f"local: {number}-0\n\ttarget {target}\n\tsource {source}\n\n"
    lab[source].run("cat >>/etc/pve/replication.cfg", stdin=job).check()


def running(lab: Lab) -> dict[str, list[str]]:
    """Return the VMIDs of the guests that run or are paused, by node. A real VM runs on two nodes while it migrates."""
    real = "for f in /run/qemu-server/*.pid; do [ ! -e $f ] || [ ! -d /proc/$(cat $f)/ ] || basename $f .pid; done"
    return {
        node.name: node.run(real if lab.is_real else "ls /run/guests").stdout.split() for node in _list_powered(lab)
    }


def read_json(node: Node, path: str) -> dict[str, Any]:
    """Return a JSON file of /etc/pve, or an empty object. `cat` could append the end of a newer, longer version."""
    return json.loads(node.run(["dd", f"if={path}", "bs=64k", "count=1"]).stdout or "{}")


def read_manager_status(node: Node) -> dict[str, Any]:
    """Return /etc/pve/ha/manager_status; empty if HA has never been active."""
    return read_json(node, "/etc/pve/ha/manager_status")


def read_service(node: Node, sid: str) -> dict[str, Any]:
    """Return the master's record of an HA service; empty if it has none."""
    return read_manager_status(node).get("service_status", {}).get(sid, {})


def wait_for_service(lab: Lab, sid: str, **wanted: object) -> dict[str, Any]:
    """Wait until the master's record of a service has these values, and return it. None stands for a missing key."""
    seen: dict[str, Any] = {}

    def matches() -> bool:
        nonlocal seen
        seen = read_service(_list_powered(lab)[0], sid)
        return all(seen.get(key) == value for key, value in wanted.items())

    try:
        lab.until(matches, f"{sid} has {wanted}", 180)
    except AssertionError as error:
        raise AssertionError(f"{error}; it has {seen}") from None
    return seen


def add_to_ha(lab: Lab, *sids: str) -> None:
    """Make guests HA resources, such as "vm:100", and wait until HA reports them as running."""
    for sid in sids:
        _list_powered(lab)[0].run(["ha-manager", "add", sid]).check()
    for sid in sids:
        wait_for_service(lab, sid, state="started", running=1)


@contextmanager
def _hold(mocked: list[Node], path: str) -> Iterator[None]:
    for node in mocked:
        node.put(path, "")
    try:
        yield
    finally:
        for node in mocked:
            if node.on:
                node.remove(path)


@contextmanager
def hold_migrations(lab: Lab, *sources: str) -> Iterator[None]:
    """Keep migrations from these nodes (default: all) in flight. No effect on real nodes, where they take seconds."""
    with _hold(_list_mocked(lab, *sources), "/run/hold-migration"):
        yield


@contextmanager
def hold_ha_manager(lab: Lab) -> Iterator[None]:
    """Pause the HA master, so that commands stay in the queue. No effect on real nodes, where a round takes 10 s."""
    with _hold(_list_mocked(lab), "/run/hold-ha-manager"):
        yield
