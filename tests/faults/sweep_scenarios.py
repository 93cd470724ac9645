"""The scenarios of the sweep. Most leave their node unchanged, so that one node serves all their runs."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path

from helpers.change_ceph_support import add_ceph
from helpers.change_steps_support import MockCluster, create_mock_cluster
from helpers.change_support import describe_cluster
from helpers.dead_cluster_support import MockNode, format_corosync_conf
from helpers.installation_support import DebianTree
from helpers.update_support import LOCK, ScriptedNode
from sandbox import Sandbox
from scripts import support
from scripts.disks_support import format_pool_table, get_disk_path, install_mock_disks, write_mock_disk
from scripts.nodes import Nodes, describe_plain_nodes

from pvegen.runbook.change import SCRIPT

from .sweep import SECRET, Subject

Start = Callable[[Path], AbstractContextManager[Subject]]
NODE = support.ONE.format(target="pve-9")
STORAGE = '[[storage]]\nid = "extra"\ntype = "dir"\npath = "/srv/extra"\ncontent = ["iso"]\n'
LOGINS = """
[[realm]]
name = "staff"
type = "ldap"
base_dn = "dc=example"
mode = "ldap"
user_attr = "uid"
server1 = "10.0.0.5"
bind_dn = "cn=pve"

[[user]]
name = "anna@pve"
"""
BACKUP_AND_FIREWALL = """
[[backup]]
id = "nightly"
storage = "local"
time = "21:00"

[firewall]
management = ["10.0.0.0/24"]
"""
_SANDBOX_FOLDER = "/usr/lib/sweep"


@dataclass(frozen=True)
class Scenario:
    """A run of a script.

    status, text: the exit status of the undisturbed run, and a part of its output.
    destructive: shell patterns of the commands that its guard prevents.
    sample: how many command lines CI fails.
    changes_node: whether each run needs a new node.
    """

    start: Start
    status: int
    text: str
    destructive: tuple[str, ...] = ()
    sample: int = 3
    changes_node: bool = False


def _put_file(path: str, text: str, mode: int) -> None:
    Path(path).parent.mkdir(exist_ok=True)
    Path(path).write_text(text, "utf-8")
    Path(path).chmod(mode)


def _describe_mocked_script(folder: Path, mocks: Path, pve: Path, run: Callable[[], tuple[int, str]]) -> Subject:
    programs = [mock.name for mock in mocks.iterdir()]
    return Subject(f"{folder}/sweep", programs, _put_file, lambda path: Path(path).read_text("utf-8"), run, str(pve))


def _extend_path(script: Path, folder: Path) -> None:
    script.write_text(script.read_text("utf-8").replace("PATH=", f"PATH={folder}/sweep:", 1), "utf-8")


def _describe_node_script(box: Sandbox, text: str, *words: str, node: str = "pve1", stdin: str = "") -> Subject:
    script = support.build(text)[node]
    box.put(support.PLACE, script)
    path = "/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C TMPDIR"
    support.edit(box, (path, f"{_SANDBOX_FOLDER}:{path}"))
    programs = set(box.run("ls /usr/sbin /usr/bin").stdout.split()) & set(re.findall(r"[\w.-]+", script))

    def run() -> tuple[int, str]:
        done = box.run(["dash", support.PLACE, *words], stdin=stdin, timeout=600)
        return done.status, done.stdout + done.stderr

    return Subject(_SANDBOX_FOLDER, programs, box.put, box.read, run)


@contextmanager
def start_first_apply(_folder: Path) -> Iterator[Subject]:
    with Sandbox("pve-9", "pve1") as box:
        yield _describe_node_script(box, NODE + "[limits]\nunit = 5\nnetwork = 10\napi = 5\n", "apply")


@contextmanager
def start_verify(_folder: Path) -> Iterator[Subject]:
    with Sandbox("pve-9", "pve1") as box:
        box.put(support.PLACE, support.build(NODE + STORAGE)["pve1"])
        support.apply(box).expect(0)
        yield _describe_node_script(box, NODE + STORAGE, "verify")


@contextmanager
def start_cluster_verify(_folder: Path) -> Iterator[Subject]:
    """Two members, with a guest, an enabled firewall, and objects whose secrets are set."""
    with Nodes(describe_plain_nodes("pve-9", 2, tables=STORAGE + LOGINS + BACKUP_AND_FIREWALL)) as nodes:
        nodes.form()
        box = nodes["pve1"]
        box.run("echo 'scsi0: local:100/vm-100-disk-0.raw' >/etc/pve/nodes/pve1/qemu-server/100.conf").check()
        _set_secrets(box)
        rules = box.read("/etc/pve/firewall/cluster.fw")
        box.run("cat >/etc/pve/firewall/cluster.fw", stdin=f"[OPTIONS]\nenable: 1\n\n{rules}").check()
        yield _describe_node_script(box, nodes.text, "verify")


@contextmanager
def start_secret(_folder: Path) -> Iterator[Subject]:
    """A password is replaced, so that all runs are alike. It has a version, so each run reads the record."""
    text = f'{NODE}{LOGINS}[secret_versions]\n"user/anna@pve" = 2\n'
    with Sandbox("pve-9", "pve1") as box:
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box).expect(2)
        _set_secrets(box)
        words = ("secret", "user/anna@pve", "--password-fd", "0")
        yield _describe_node_script(box, text, *words, stdin=f"{SECRET}\n")


@contextmanager
def start_value_of_edited_file(_folder: Path) -> Iterator[Subject]:
    """A new value would overwrite the manual edit."""
    text = NODE + '[[file]]\npath = "/etc/app.conf"\ncontent = "{{ secret.app }}"\ntemplate = true\n'
    words = ("secret", "value/app", "--password-fd", "0")
    with Sandbox("pve-9", "pve1") as box:
        box.put(support.PLACE, support.build(text)["pve1"])
        support.run(box, *words, stdin=f"{SECRET}\n").expect(0)
        support.run(box, "apply", "--only", "files").expect(0)
        box.run("echo edited >>/etc/app.conf").check()
        yield _describe_node_script(box, text, *words, stdin=f"{SECRET}\n")


def _set_secrets(box: Sandbox) -> None:
    for name in ("realm/staff", "user/anna@pve"):
        support.run(box, "secret", name, "--password-fd", "0", stdin=f"{SECRET}\n").expect(0)


@contextmanager
def start_join_with_own_user(_folder: Path) -> Iterator[Subject]:
    """The join would discard the node's user."""
    with Nodes(describe_plain_nodes("pve-9", 2), ["pve2"]) as nodes:
        box = nodes["pve2"]
        box.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.252 pve2.example.org pve2\n")
        box.run("systemctl start pve-cluster && echo 'user:anna@pve:1:0::::::' >>/etc/pve/user.cfg").check()
        yield _describe_node_script(box, nodes.text, "check", "--only", "join", node="pve2")


@contextmanager
def start_pool_on_guest_disk(_folder: Path) -> Iterator[Subject]:
    """The disk is blank, and belongs to a stopped guest."""
    with Sandbox("pve-9", "pve1") as box:
        install_mock_disks(box, "a")
        box.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n")
        box.run("systemctl start pve-cluster && mkdir -p /etc/pve/nodes/pve1/qemu-server").check()
        box.run(f"echo 'scsi1: {get_disk_path('a')}' >/etc/pve/nodes/pve1/qemu-server/100.conf").check()
        pool = format_pool_table("zfs", "tank", "a", raidlevel="single")
        yield _describe_node_script(box, NODE + pool, "apply", "--only", "disks")


@contextmanager
def start_pool_on_volumes(_folder: Path) -> Iterator[Subject]:
    """The disk has the inactive volume of a guest."""
    with Sandbox("pve-9", "pve1") as box:
        install_mock_disks(box, "a")
        write_mock_disk(box, "a", {"group": "shared", "volume": "vm-101-disk-0"})
        yield _describe_node_script(box, NODE + format_pool_table("lvmthin", "thin", "a"), "apply", "--only", "disks")


def _describe_change_step(pve: MockCluster, number: str) -> Subject:
    _extend_path(pve.folder / SCRIPT, pve.folder)
    return _describe_mocked_script(pve.folder, pve.folder / "bin", pve.pve, lambda: pve.call("pve1", number))


def _create_cluster_without_pve2(folder: Path) -> MockCluster:
    pve = create_mock_cluster(folder, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    pve.set_offline("pve2")
    return pve


@contextmanager
def start_removal_of_isolated_node(folder: Path) -> Iterator[Subject]:
    pve = _create_cluster_without_pve2(folder)
    (folder / "answers").write_text("10.0.0.2\n")
    yield _describe_change_step(pve, "4")


def _add_guest_to_pve2(pve: MockCluster) -> None:
    (pve.pve / "nodes/pve2/qemu-server/100.conf").write_text("memory: 512\n")


@contextmanager
def start_removal_of_node_with_guest(folder: Path) -> Iterator[Subject]:
    pve = _create_cluster_without_pve2(folder)
    _add_guest_to_pve2(pve)
    yield _describe_change_step(pve, "4")


@contextmanager
def start_cleanup_of_node_with_guest(folder: Path) -> Iterator[Subject]:
    pve = _create_cluster_without_pve2(folder)
    assert pve.call("pve1", "4")[0] == 0
    _add_guest_to_pve2(pve)
    yield _describe_change_step(pve, "5")


@contextmanager
def start_removal_of_running_daemons(folder: Path) -> Iterator[Subject]:
    pve = _create_cluster_without_pve2(folder)
    assert [pve.call("pve1", number)[0] for number in ("4", "5")] == [0, 0]
    add_ceph(pve)
    yield _describe_change_step(pve, "6")


@contextmanager
def start_purge_of_needed_osds(folder: Path) -> Iterator[Subject]:
    pve = _create_cluster_without_pve2(folder)
    assert [pve.call("pve1", number)[0] for number in ("4", "5")] == [0, 0]
    ceph = add_ceph(pve)
    (pve.pve / "ceph.conf").write_text("[global]\n\tfsid = 1-2\n\tmon_host = 10.0.0.11 10.0.0.13\n")
    for command in ("remove mon.pve2", "stop osd.1", "stop osd.3", "stop osd.2"):
        ceph.run(f"mock {command}").check()
    yield _describe_change_step(pve, "8")


def _describe_update(node: ScriptedNode, words: str) -> Subject:
    def run() -> tuple[int, str]:
        done = node.run(f"PATH={node.folder}/sweep:$PATH; main {words}")
        return done.returncode, done.stdout + done.stderr

    return _describe_mocked_script(node.folder, node.bin, node.root / "etc/pve", run)


@contextmanager
def start_update_with_immobile_guest(folder: Path) -> Iterator[Subject]:
    """The guest would have to be shut down, and nobody confirms that."""
    node = ScriptedNode(folder)
    node.set_updates("Inst proxmox-kernel-6.8.12-10-pve-signed (6.8.12-10 pve [amd64])")
    node.add_guest(100, config="hostpci0: 0000:03:00.0\n", local_resources=["hostpci0"])
    yield _describe_update(node, "guests")


@contextmanager
def start_reboot_before_update(folder: Path) -> Iterator[Subject]:
    node = ScriptedNode(folder)
    node.set_updates("Inst proxmox-kernel-6.8.12-10-pve-signed (6.8.12-10 pve [amd64])")
    node.add_guest(100)
    yield _describe_update(node, "reboot")


@contextmanager
def start_update_beside_another(folder: Path) -> Iterator[Subject]:
    node = ScriptedNode(folder)
    node.set_updates("Inst proxmox-kernel-6.8.12-10-pve-signed (6.8.12-10 pve [amd64])")
    node.write("etc/pve/pvegen-update/pve2", "format 2\n")
    yield _describe_update(node, "guests")


@contextmanager
def start_reboot_with_pending_sdn(folder: Path) -> Iterator[Subject]:
    """The reboot would activate a draft, and nobody confirms that."""
    node = ScriptedNode(folder)
    node.write("boot/vmlinuz-6.8.12-10-pve", "kernel")
    node.write(LOCK, "format 2\nevacuated\n")
    node.write("etc/pve/sdn/zones.cfg", "simple: draft\n")
    yield _describe_update(node, "reboot")


def _describe_recovery(node: MockNode, folder: Path, *words: str) -> Subject:
    _extend_path(node.script, folder)
    return _describe_mocked_script(folder, node.bin, node.root / "etc/pve", lambda: node.run(*words))


@contextmanager
def start_restore_beside_working_cluster(folder: Path) -> Iterator[Subject]:
    node = MockNode(folder)
    node.mock_other_nodes(off=["pve3"], quorate=True)
    copy = "var/lib/pvegen/small/copies/2026-12-21T074000Z"
    node.create_database(f"{copy}/config.db", {"nodes/": b"", "nodes/pve1/": b""})
    node.write(f"{copy}/corosync.conf", format_corosync_conf())
    yield _describe_recovery(node, folder, "restore", Path(copy).name)


@contextmanager
def start_quorum_without_running_node(folder: Path) -> Iterator[Subject]:
    node = MockNode(folder)
    node.mock_other_nodes(off=["pve3"])
    yield _describe_recovery(node, folder, "quorum", "pve2", "pve3")


@contextmanager
def start_reboot_with_running_guest(folder: Path) -> Iterator[Subject]:
    server = DebianTree(folder)
    assert server.run("main install")[0] == 0
    server.mock("qm", "echo '100 web running'")
    server.mock("pct", ":")
    command = f"PATH={folder}/sweep:$PATH; main reboot"
    yield _describe_mocked_script(folder, folder / "bin", server.root / "etc/pve", lambda: server.run(command))


_FORMATTING = ("pvesh create *", "wipefs -a*")
_GUEST_CHANGES = ("qm shutdown *", "qm stop *", "qm migrate *", "systemctl reboot*", "systemd-run *")
_CEPH_REMOVALS = ("ceph osd purge *", "ceph osd crush remove *", "ceph mon remove *", "ceph auth del *")
SCENARIOS = {
    "apply": Scenario(start_first_apply, 0, "TAP", sample=1, changes_node=True),
    "verify": Scenario(start_verify, 0, "TAP", sample=4),
    "cluster-verify": Scenario(start_cluster_verify, 0, "realm/staff", sample=2),
    "secret": Scenario(start_secret, 0, "user/anna@pve", sample=1),
    "secret-value": Scenario(start_value_of_edited_file, 78, "/etc/app.conf", ("mv -fT *",), sample=1),
    "join-data": Scenario(start_join_with_own_user, 78, "user:anna@pve", sample=2),
    "disks-guest": Scenario(start_pool_on_guest_disk, 78, "scsi1 of VM 100", _FORMATTING),
    "disks-volumes": Scenario(start_pool_on_volumes, 78, "shared/vm-101-disk-0", _FORMATTING),
    "change-isolated": Scenario(start_removal_of_isolated_node, 78, "must be done first", ("pvecm delnode *",)),
    "change-guests": Scenario(start_removal_of_node_with_guest, 78, "has these guests", ("pvecm delnode *",)),
    "change-cleanup": Scenario(start_cleanup_of_node_with_guest, 78, "still has guests", ("rm -rf *",)),
    "change-daemons": Scenario(start_removal_of_running_daemons, 78, "still running", _CEPH_REMOVALS),
    "change-purge": Scenario(start_purge_of_needed_osds, 78, "data is unavailable", _CEPH_REMOVALS),
    "update-guests": Scenario(start_update_with_immobile_guest, 78, "not confirmed", _GUEST_CHANGES),
    "update-reboot": Scenario(start_reboot_before_update, 78, "guests", _GUEST_CHANGES),
    "update-locked": Scenario(start_update_beside_another, 78, "pve2 is being updated", ("apt-get -y *",)),
    "update-sdn": Scenario(start_reboot_with_pending_sdn, 78, "not confirmed", _GUEST_CHANGES),
    "recovery-restore": Scenario(start_restore_beside_working_cluster, 78, "is working", ("systemctl stop *",)),
    "recovery-quorum": Scenario(start_quorum_without_running_node, 78, "is not off", ("pvecm expected *",)),
    "install-reboot": Scenario(start_reboot_with_running_guest, 78, "running guests", ("systemctl reboot*",)),
}
