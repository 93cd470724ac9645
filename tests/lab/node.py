"""One lab node: a booted system on layered files, with its own namespaces and control group.

(facts: "systemd-nspawn --boot works: systemd 252 is PID 1 in each node"; the four settings that failures showed to
be necessary are below.) A node lasts as long as the process that started it, because a Holder keeps its namespaces.
"""

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

from sandbox import Machine, Switch, failure_summary
from sandbox.holder import Holder
from sandbox.inroot import Root
from sandbox.machine import PATH
from sandbox.patience import LONGEST
from sandbox.waiting import wait_until

from .groups import Group

# $1 the node's folder, $2 its lower layers. An overlay that was just unmounted may stay busy for a moment.
_HOLD = """
i=0
until mount -t overlay -o "lowerdir=$2,upperdir=$1/upper,workdir=$1/work" lab "$1/root" 2>"$1/error"; do
    i=$((i + 1))
    [ "$i" -lt 600 ] || { cat "$1/error" >&2; exit 1; }
    sleep 0.05
done
rm -f "$1/error"
echo ready
exec env --ignore-signal=CHLD cat >/dev/null
"""
# systemd 256 and later, and Proxmox VE 9, need pure cgroup v2. On a hybrid machine, nspawn must see only that hierarchy.
_UNIFIED = "[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup || exit"
# Joins the control groups named before "--", then executes the command after it.
_ENTER = 'while [ "$1" != -- ]; do echo $$ >"$1" || exit; shift; done; shift; exec "$@"'
_POWER_OFF, _REBOOT = signal.SIGRTMIN + 4, signal.SIGRTMIN + 5
_REBOOT_STATUS = 133  # with --keep-unit, systemd-nspawn leaves the restart to its caller


class NodeFailed(AssertionError):
    """A node did not start, stop or respond in time. The message includes the end of its console output."""


class Node(Machine):
    """One node. folder: the directory with all of its data. lowers: its layers, the uppermost first.

    nics: {name: the switch that it is plugged into}. is_real: whether it is to run real Proxmox VE.
    """

    def __init__(
        self, name: str, folder: Path, lowers: Sequence[Path], nics: Mapping[str, Switch], group: str, *, is_real: bool
    ) -> None:
        self.name = self.hostname = name
        self.folder = folder
        self.lowers = tuple(lowers)
        self.nics = dict(nics)
        self._is_real = is_real
        self.boots = 0
        self.group = Group(group)
        self._holder: Holder | None = None
        self._process: subprocess.Popen[bytes] | None = None
        for part in ("upper", "work", "root"):
            (folder / part).mkdir(parents=True, exist_ok=True)
        os.chmod(folder / "upper", 0o755)
        failure_summary.register_node(name, folder / "upper")

    # Power ------------------------------------------------------------------------------------------------------

    @property
    def on(self) -> bool:
        return self._process is not None

    @property
    def ended(self) -> bool:
        """Whether the node has shut itself down and has not been waited for yet."""
        return self._process is not None and self._process.poll() is not None

    def start(self, *, wait: bool = True) -> None:
        """Powers the node on. With WAIT, it also waits until the units have started; see `until_up`."""
        assert not self.on, f"{self.name} is on already"
        self.boots += 1
        lowers = ":".join(str(path) for path in self.lowers)
        hold = _UNIFIED + _HOLD if self._is_real else _HOLD
        # /proc/sys and /sys are read-only, apart from the network; facts: "(else /sys/class/net shows the host's interfaces)"
        settings = {"SYSTEMD_NSPAWN_API_VFS_WRITABLE": "network"}
        settings |= {"SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"} if self._is_real else {}
        words = ["unshare", "--mount", "--propagation", "private", "--net", "--pid", "--fork", "--kill-child"]
        words += ["--mount-proc", "dash", "-c", hold, "hold", str(self.folder), lowers]
        self._holder = Holder(words)
        first = self._holder.child()
        for switch in {id(s): s for s in self.nics.values()}.values():
            switch.plug(self.name, first, [nic for nic, its in self.nics.items() if its is switch])
        words = ["dash", "-c", _ENTER, "enter", *self.group.make(), "--"]
        words += ["nsenter", "-t", str(first), "-m", "-p", "systemd-nspawn", *self._nspawn_options()]
        with open(self.folder / "console", "ab") as console:
            self._process = subprocess.Popen(
                words,
                stdin=subprocess.DEVNULL,
                stdout=console,
                stderr=console,
                start_new_session=True,
                env={**os.environ, **settings},
            )
        self._wait_for_systemd()
        if wait:
            self.until_up()

    def _nspawn_options(self) -> list[str]:
        return [
            f"--directory={self.folder}/root",
            "--boot",
            "--register=no",
            "--keep-unit",
            "--network-namespace-path=/proc/1/ns/net",
            f"--machine={self.name}",
            "--bind=/dev/fuse",
            "--capability=all",
            # The machine's clock and kernel must not be changed by a node.
            "--drop-capability=CAP_SYS_TIME,CAP_SYS_MODULE",
            "--link-journal=no",
            "--console=pipe",
            "--resolv-conf=off",
            "--timezone=off",
            "--settings=no",
        ]

    def _wait_for_systemd(self, limit: float = 20 * LONGEST) -> None:
        """Waits until systemd runs as the node's first process, and records its PID and root directory."""
        assert self._process is not None
        end = time.monotonic() + limit
        while True:
            for pid in _list_descendants(self._process.pid):
                if _is_running(pid, "systemd"):
                    self.pid = pid
                    self.root = Root(f"/proc/{pid}/root")
                    return
            if self._process.poll() is not None or time.monotonic() > end:
                raise self._make_error("systemd did not start")
            time.sleep(0.02)

    def until_up(self, limit: float = 90 * LONGEST) -> None:
        """Waits until all units that start at boot have started or failed."""
        end = time.monotonic() + limit
        while True:
            state = self.run(["systemctl", "is-system-running"]).stdout.strip()
            if state in ("running", "degraded"):
                return
            if time.monotonic() > end:
                raise self._make_error(f"still {state} {limit:g} s after it was switched on")
            time.sleep(0.1)

    def until_usable(self) -> None:
        """Waits until the boot has ended, or has reached a unit that waits for quorum and so for other nodes."""
        has_booted = "systemctl is-system-running | grep -q -x -e running -e degraded"
        needs_quorum = "systemctl is-active pveproxy pve-guests | grep -q -x activating"
        wait_until(lambda: self.run(f"{has_booted} || {needs_quorum}").status == 0, f"{self.name} has booted", 180)

    def until_settled(self, limit: float = 60) -> None:
        """Waits until no unit is starting, stopping or about to restart, and systemd has no queued jobs."""
        still = "systemctl list-units --all --plain --no-legend --state=activating,deactivating,reloading"
        still += "; systemctl list-jobs --no-legend"
        wait_until(lambda: self.run(still).check().stdout == "", "no unit starts or stops", limit)

    def stop(self, limit: float = 60 * LONGEST) -> None:
        """Shuts the node down cleanly (facts: "Poweroff: RTMIN+4 to PID 1")."""
        self._shut_down_by_signal(_POWER_OFF, limit)

    def reboot(self, *, wait: bool = True, limit: float = 60 * LONGEST) -> None:
        """Shuts the node down cleanly and starts it again. Its network is reset, as by a real reboot."""
        self._shut_down_by_signal(_REBOOT, limit)
        self.start(wait=wait)

    def _shut_down_by_signal(self, number: int, limit: float) -> None:
        assert self._process is not None, f"{self.name} is off"
        os.kill(self.pid, number)
        self.until_down(limit)

    def until_down(self, limit: float = 60 * LONGEST) -> None:
        """Waits until a shutdown that was already requested has finished."""
        assert self._process is not None, f"{self.name} is off"
        try:
            self._process.wait(limit)
        except subprocess.TimeoutExpired:
            raise self._make_error(f"did not go down within {limit:g} s") from None
        self._release()

    def detect_shutdown(self) -> None:
        """Marks the node as off if it was shut down from inside, or starts it again if it was rebooted."""
        if self._process is None or self._process.poll() is None:
            return
        is_reboot = self._process.returncode == _REBOOT_STATUS
        self._release()
        if is_reboot:
            self.start(wait=False)

    def cut_power(self) -> None:
        """Ends every process of the node at once (facts: "Power cut: kill -9 of the node's PID 1")."""
        if self._holder is not None:
            self._release()

    def _release(self) -> None:
        assert self._holder is not None
        if self.pid:
            self.root.close()
            self.pid = 0
        self._holder.kill()
        if self._process is not None:
            self._process.wait()
        self._holder = self._process = None
        self.group.remove()
        for switch in {id(s): s for s in self.nics.values()}.values():
            switch.unplug(self.name)

    def discard(self) -> None:
        """Ends the node and removes its disk."""
        self.cut_power()
        failure_summary.unregister_node(self.folder / "upper", failed=False)
        shutil.rmtree(self.folder, ignore_errors=True)

    # Cables -----------------------------------------------------------------------------------------------------

    def unplug(self, nic: str = "eth0") -> None:
        """Pulls the cable of a NIC (facts: "Cable: `ip link set PORT down` on the switch side")."""
        self.nics[nic].cable(self.name, nic, plugged=False)

    def plug(self, nic: str = "eth0") -> None:
        """Puts the cable of a NIC back."""
        self.nics[nic].cable(self.name, nic, plugged=True)

    # Access -----------------------------------------------------------------------------------------------------

    def _enter(self) -> list[str]:
        assert self.pid, f"{self.name} is off"
        # Commands from outside must not set the machine's clock or load modules either.
        confined = ["setpriv", "--bounding-set=-sys_time,-sys_module"]
        return [
            "dash",
            "-c",
            _ENTER,
            "enter",
            *self.group.make_entry_files(),
            "--",
            *confined,
            "nsenter",
            "-t",
            str(self.pid),
            "-a",
        ]

    def _start_session(self) -> list[str]:
        # PVE::RESTEnvironment::fork_worker fails on a terminal if its process group is outside the PID namespace.
        return ["setsid", "--ctty", "--wait"] if self._is_real else []

    def enter(self) -> list[str]:
        """Returns the command prefix that runs a command in the node from anywhere, with a login environment."""
        # A shutdown briefly stops all processes of the node. nsenter would stop with its child and never continue,
        # which keeps the node from ending. So a shell outside the node's PID namespace waits for the command instead.
        parent = ["--no-fork", "dash", "-c", '"$@"; exit', "enter"]
        environment = [f"PATH={PATH}", "HOME=/root", "TERM=xterm", "USER=root", "LANG=C.UTF-8"]
        return [*self._enter(), *parent, "env", "-i", *environment]

    def _make_error(self, why: str) -> NodeFailed:
        return NodeFailed(f"{self.name}: {why}\n{self.console()}")

    def console(self, count: int = 40) -> str:
        """Returns the last lines of the console output."""
        text = (self.folder / "console").read_text(errors="replace")
        return "\n".join(text.splitlines()[-count:])


def _list_descendants(pid: int) -> list[int]:
    """Returns the processes below PID, with their IDs in this PID namespace."""
    found, left = [], [pid]
    while left:
        one = left.pop()
        try:
            with open(f"/proc/{one}/task/{one}/children") as file:
                children = [int(word) for word in file.read().split()]
        except OSError:
            continue
        found += children
        left += children
    return found


def _is_running(pid: int, program: str) -> bool:
    try:
        with open(f"/proc/{pid}/comm") as file:
            return file.read().strip() == program and os.readlink(f"/proc/{pid}/exe").endswith("/systemd/systemd")
    except OSError:
        return False
