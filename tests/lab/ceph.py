"""Lab nodes with real Ceph and real LVM from Debian's packages, on loop devices.

On a real Proxmox VE root the real pveceph sets Ceph up; otherwise a mock of pveceph does (mocks/pveceph).
"""

import json
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from sandbox.waiting import wait_until

from . import addons, disks, real, states, system
from .cluster import Lab
from .descriptions import description
from .node import Node

MOCKS = Path(__file__).with_name("mocks")
NODES = ("pve1", "pve2", "pve3")
# A command that connects just before the monitors lose their quorum hangs despite --connect-timeout.
CEPH = ("timeout", "60", "ceph", "-c", "/etc/pve/ceph.conf", "--connect-timeout", "10")
DISKMANAGE = "usr/share/perl5/PVE/Diskmanage.pm"
# Tiny OSDs without the start-up benchmark, and monitors that do not warn about the machine's own disk.
DAEMON_OPTIONS = 'CEPH_ARGS="--osd_mclock_skip_benchmark=true --osd_memory_target=1073741824 --mon_data_avail_warn=5"\n'
LVM_CONFIG = """\
global {{ activation = 0 }}
devices {{ global_filter = [ "a|^{device}$|", "r|.*|" ] obtain_device_list_from_udev = 0 use_devicesfile = 0 }}
"""

Files = dict[str, tuple[bytes, int]]


def get_disk_path(node: str) -> str:
    """Returns the path of a node's disk, for `ceph_disks`."""
    return f"/dev/disk/by-id/lab-{node}"


class CephLab(Lab):
    """A lab in which every node has Ceph installed and one disk, which is empty unless the saved state has it."""

    def __init__(self, text: str, manager_modules: bool = False, **options: Any) -> None:
        """With MANAGER_MODULES, the managers also run the autoscaler and create the pool .mgr."""
        super().__init__(text, **options)
        self._manager_modules = manager_modules
        self._disks: dict[str, disks.Disk] = {}

    def install(self, name: str, **more: Any) -> Node:
        """Creates a node. A reinstalled node keeps its disk."""
        if name not in self._disks:
            (file,) = self.list_data_disks(name)
            saved = next(self._state[name].glob(file.name), None) if name in self._state else None
            self._disks[name] = self._stack.enter_context(disks.make_disk(file, saved))
        node = super().install(name, **more)
        *upper, root = node.lowers
        layers = [*_install_ceph(root), root]
        files = _adapt_to_loop_devices(layers, name, self._disks[name])
        files["/etc/default/ceph"] = (DAEMON_OPTIONS.encode(), 0o644)
        if self._manager_modules:
            # Debian's bcrypt cannot be loaded in a subinterpreter, which disables every module. Only logins need it.
            files["/usr/share/ceph/mgr/bcrypt.py"] = (b"", 0o644)
        if not self.is_real:
            files |= _read_mocks("pveceph")
        adapted = node.folder / "ceph"
        system.write_files(adapted, files)
        _link_units(adapted / "etc/systemd/system")
        node.lowers = (adapted, *upper, *layers)
        return node

    def list_data_disks(self, name: str) -> list[Path]:
        return [self.folder / f"{name}.disk"]

    def kill_disk(self, name: str) -> None:
        """Lets the node's disk die under its running OSD. The device stays, but its data is lost."""
        disks.resize_disk(self._disks[name], self.list_data_disks(name)[0], 0)

    def pull_disk(self, name: str) -> None:
        """Removes the path of the node's disk, as udev does when the device disappears."""
        self.node[name].run(["rm", get_disk_path(name)]).check()

    def insert_disk(self, name: str) -> str:
        """Gives the node an empty disk in place of its dead one, and returns the new path."""
        disks.resize_disk(self._disks[name], self.list_data_disks(name)[0], disks.SIZE)
        self.node[name].run("sed -i 's/ /-new /' /etc/lab-disk && /usr/local/sbin/lab-disks").check()
        return f"{get_disk_path(name)}-new"

    def ceph(self, *words: str, node: str = "pve1") -> str:
        """Runs a ceph command that must succeed, and returns its output."""
        return self.node[node].run([*CEPH, *words], timeout=120).check().stdout

    def read_status(self, node: str = "pve1") -> Any:
        """Returns `ceph status`, or None if Ceph does not answer."""
        done = self.node[node].run([*CEPH, "status", "--format", "json"], timeout=120)
        return json.loads(done.stdout) if done.status == 0 else None

    def read_pg_states(self, node: str = "pve1") -> set[str]:
        """Returns the states that placement groups are in, such as "active+clean"."""
        status = self.read_status(node) or {"pgmap": {}}
        return {row["state_name"] for row in status["pgmap"].get("pgs_by_state", ())}

    def wait_until_healthy(self, node: str = "pve1") -> None:
        """Waits until no daemon is down and all data has all its copies."""

        def is_healthy() -> bool:
            status = self.read_status(node)
            if status is None or any(code.endswith("_DOWN") for code in status["health"]["checks"]):
                return False
            return bool(status["mgrmap"]["available"]) and self.read_pg_states(node) == {"active+clean"}

        wait_until(is_healthy, "Ceph is healthy", 300)

    def stop_daemon(self, kind: str, name: str) -> None:
        """Stops the monitor ("mon"), manager ("mgr"), metadata server ("mds") or OSD ("osd") of a node."""
        self.node[name].run(["systemctl", "stop", f"ceph-{kind}@*"], timeout=120).check()
        if kind == "mgr":
            self.ceph("mgr", "fail", name)  # The monitors would take 30 s to notice.

    def start_daemons(self) -> None:
        """Starts every daemon that has been stopped."""
        start = 'for path in /var/lib/ceph/m[og][nr]/* /var/lib/ceph/osd/*; do [ -d "$path" ] || continue; '
        start += 'kind=${path%/*}; systemctl start "ceph-${kind##*/}@${path##*/ceph-}"; done'
        for node in self.node.values():
            node.run(f"systemctl reset-failed 'ceph-*'; {start}", timeout=120).check()

    def remove_osd(self, name: str) -> None:
        """Stops a node's OSD for good and removes it from Ceph. Its logical volume stays on the disk."""
        number = self.ceph("osd", "ls-tree", name).strip()
        self.stop_daemon("osd", name)
        self.node[name].run("rm /etc/systemd/system/multi-user.target.wants/ceph-volume@*").check()
        self.ceph("osd", "down", number)
        self.ceph("osd", "purge", number, "--yes-i-really-mean-it")


def describe_ceph(monitors: Sequence[str] = NODES, osds: Sequence[str] = NODES, count: int = len(NODES)) -> str:
    """Returns a description of COUNT nodes with the pool `guests`. Only pve1 has a manager."""
    own = [
        f'ceph_disks = ["{get_disk_path(f"pve{number}")}"]' if f"pve{number}" in osds else ""
        for number in range(1, count + 1)
    ]
    table = f'[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = {list(monitors)}\nmanagers = ["pve1"]\npools = ["guests"]\n'
    return description(real.get_target(), own, tables=table)


@contextmanager
def start_ceph_cluster(text: str) -> Iterator[CephLab]:
    """Boots a cluster of three nodes, and lets the scripts of this description set up Ceph on it."""
    plain = description(real.get_target(), len(NODES))
    with CephLab(plain, state=states.state(plain, states.formed_by_pvecm)) as lab:
        lab.until_whole()
        lab.rebuild(text)
        for name in NODES:
            if "step_ceph()" in lab.scripts[name]:
                lab.apply(name, "--only", "ceph").expect(0)
        yield lab


def run_pvegen(*words: str | Path) -> str:
    """Runs a pvegen command that must succeed, and returns its output."""
    return subprocess.run([sys.executable, "-m", "pvegen", *words], check=True, capture_output=True, text=True).stdout


def _install_ceph(root: Path) -> list[Path]:
    """Returns the layer with Ceph's packages, or none if the root file system has them."""
    if (root / "usr/sbin/ceph-volume").exists():
        return []
    # Debian 12 has Ceph 16, where ceph-volume is part of ceph-osd.
    is_debian_12 = "VERSION_CODENAME=bookworm" in (root / "usr/lib/os-release").read_text()
    packages = ["ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds", "ceph-fuse", "lvm2"]
    if not is_debian_12:
        packages.append("ceph-volume")
    return [addons.install_packages(root, packages)]


def _adapt_to_loop_devices(layers: Sequence[Path], name: str, disk: disks.Disk) -> Files:
    """Returns the files that make LVM, ceph-volume and Proxmox VE accept this loop device, and no other, as a disk."""
    real = next(path for layer in layers if (path := layer / "usr/sbin/ceph-volume").exists())
    files = _read_mocks("loop-disks") | {
        "/usr/sbin/ceph-volume.real": (real.read_bytes(), 0o755),
        "/etc/lab-disk": (f"{Path(get_disk_path(name)).name} {' '.join(disk)}\n".encode(), 0o644),
        "/etc/lvm/lvmlocal.conf": (LVM_CONFIG.format(device=disk.device).encode(), 0o644),
    }
    if (module := layers[-1] / DISKMANAGE).exists():
        # get_disks lists only known device names; get_sysdir_info wants a hardware device behind each.
        changes = {r"\(h\|s\|x\?v\)d\[a-z\]\+": Path(disk.device).name, r'"\$sysdir/device";': '"$sysdir";'}
        files[f"/{DISKMANAGE}"] = (_replace_all(module.read_text(), changes).encode(), 0o644)
    return files


def _replace_all(text: str, changes: Mapping[str, str]) -> str:
    for pattern, new in changes.items():
        text, count = re.subn(pattern, new, text)
        assert count, f"{DISKMANAGE} no longer contains {pattern}"
    return text


def _read_mocks(name: str) -> Files:
    top = MOCKS / name
    paths = (path for path in top.rglob("*") if path.is_file())
    return {f"/{path.relative_to(top)}": (path.read_bytes(), path.stat().st_mode & 0o755) for path in paths}


def _link_units(units: Path) -> None:
    (units / "sysinit.target.wants").mkdir()
    (units / "sysinit.target.wants/lab-disks.service").symlink_to("../lab-disks.service")
    # Debian's Ceph units start before this target and after pve-cluster, which is an ordering cycle in a lab node.
    (units / "remote-fs-pre.target").symlink_to("/dev/null")


def are_all_in_state(states: set[str], wanted: str) -> bool:
    """Returns whether every placement group has reached the state. Only those that hold data are also degraded."""
    return {state.replace("+degraded", "") for state in states} == {wanted}
