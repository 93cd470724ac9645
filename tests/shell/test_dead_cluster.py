"""The script for a dead cluster: it advises what loses least, refuses what would run a guest twice, and restores whole."""

from __future__ import annotations

import json
import sqlite3
import subprocess
import sys
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.plan.auxiliary import DEAD_CLUSTER, plan_auxiliary_scripts

DATE = "2026-12-21T074000Z"
# The command line of sqlite3, as far as the script uses it.
SQLITE = f"""#!{sys.executable}
import pathlib, sqlite3, sys
*_, database, query = sys.argv
connection = sqlite3.connect(database, uri=True)
connection.create_function("writefile", 2, lambda path, data: pathlib.Path(path).write_bytes(data))
for row in connection.execute(query):
    print(*row)
"""
STORAGES = "dir: local\n\tpath /var/lib/vz\n\nnfs: backup\n\tserver 10.0.0.9\n\nlvm: san\n\tvgname san\n\tshared 1\n"


class Node:
    """pve1 of three, as far as the script sees it: a folder for its disk, and commands that say what is stated here."""

    def __init__(self, folder: Path, votes: int = 1) -> None:
        self.root, self.bin = folder / "node", folder / "bin"
        self.bin.mkdir()
        for path in (
            "etc/pve/nodes/pve1/qemu-server",
            "etc/pve/nodes/pve2/qemu-server",
            "etc/corosync",
            "root",
            "var/lib/pve-cluster",
        ):
            (self.root / path).mkdir(parents=True)
        made = plan_auxiliary_scripts(workstation.view_of(workstation.small(target="pve-9"), folder))[DEAD_CLUSTER]
        self.cluster = made["cluster"]
        script = (
            workstation.renderer()
            .render_auxiliary_script(DEAD_CLUSTER, made)
            .replace("PATH=/usr/sbin:/usr/bin:/sbin:/bin", f"PATH={self.bin}:/usr/bin:/bin")
        )
        for top in ("/etc/", "/var/lib/", "/root/"):
            script = script.replace(top, f"{self.root}{top}")
        self.script = folder / DEAD_CLUSTER
        self.script.write_text(script, "utf-8")
        self.says("id", "echo 0")
        self.says("uname", "echo pve1")
        self.says(
            "corosync-quorumtool",
            f"printf 'Expected votes:   3\\nTotal votes:      {votes}\\nQuorum:           2\\n1 1 pve3\\n'",
        )
        self.says("pvecm", f'echo "$@" >>{folder}/pvecm; {self._quorum()}')
        self.says("systemctl", f'echo "$@" >>{folder}/systemctl')
        self.others(off=["pve2", "pve3"])
        (self.bin / "sqlite3").write_text(SQLITE, "utf-8")
        (self.bin / "sqlite3").chmod(0o755)
        self.write("etc/corosync/corosync.conf", "now\n")
        self.write("etc/pve/storage.cfg", STORAGES)
        self.members(0)
        self.database("var/lib/pve-cluster/config.db", {})

    def says(self, command: str, shell: str) -> None:
        (self.bin / command).write_text(f"#!/bin/sh\n{shell}\n", "utf-8")
        (self.bin / command).chmod(0o755)

    def write(self, path: str, text: str) -> None:
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text, "utf-8")

    def members(self, quorate: int) -> None:
        self.write("etc/pve/.members", self._members(quorate))

    def _members(self, quorate: int) -> str:
        return json.dumps(
            {"nodename": "pve1", "cluster": {"name": self.cluster, "nodes": 3, "quorate": quorate}}, indent=1
        )

    def _quorum(self) -> str:
        return f"cat >{self.root}/etc/pve/.members <<'END'\n{self._members(1)}\nEND"

    def others(self, off: list[str], quorate: bool = False) -> None:
        """Those that do not answer; whether the rest has quorum."""
        patterns = "|".join(f"10.0.0.{name[-1]}" for name in off) or "none"
        self.says("ping", f"for to; do :; done; case $to in {patterns}) exit 1 ;; esac")
        self.says("ssh-keyscan", "exit 1")
        self.says("ssh", f"echo '\"quorate\":{int(quorate)}'")

    def database(self, path: str, files: dict[str, bytes]) -> None:
        """A database of pmxcfs (sql_create_db in database.c) with these files."""
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        with sqlite3.connect(self.root / path) as connection:
            connection.execute(
                "CREATE TABLE tree (inode INTEGER PRIMARY KEY, parent INTEGER, type INTEGER, name TEXT, data BLOB)"
            )
            connection.execute("INSERT INTO tree VALUES (0, 0, 8, '__version__', NULL)")
            known = {"": 0}
            for number, (name, data) in enumerate(files.items(), 1):
                above, _, last = name.rstrip("/").rpartition("/")
                known[name.rstrip("/")] = number
                kind, content = (4, None) if name.endswith("/") else (8, data)
                connection.execute(
                    "INSERT INTO tree VALUES (?, ?, ?, ?, ?)", (number, known[above], kind, last, content)
                )
        connection.close()

    def copy(self, **files: str) -> None:
        """One of the copies that `apply` keeps, with a guest's file in it."""
        place = f"var/lib/pvegen/{self.cluster}/copies/{DATE}"
        here = {
            "nodes/": b"",
            "nodes/pve1/": b"",
            "nodes/pve1/100.conf": b"name: web\n",
            "storage.cfg": STORAGES.encode(),
        }
        self.database(f"{place}/config.db", here)
        for name, text in files.items():
            self.write(f"{place}/{name.replace('_', '.')}", text)

    def run(self, *words: str) -> tuple[int, str]:
        done = subprocess.run(["sh", str(self.script), *words], capture_output=True, text=True, check=False, timeout=60)
        return done.returncode, done.stdout + done.stderr

    def ran(self, command: str) -> str:
        log = self.script.parent / command
        return log.read_text("utf-8") if log.exists() else ""


@pytest.fixture
def node(tmp_path: Path) -> Node:
    return Node(tmp_path)


def test_the_first_advice_is_to_start_what_is_off(node: Node) -> None:
    status, said = node.run()
    assert status == 1 and "votes:              1 of 3; needed: 2" in said
    assert said.index("First start the nodes that are off: pve2 pve3") < said.index("quorum pve2 pve3")
    assert node.ran("pvecm") + node.ran("systemctl") == "is-active corosync pve-cluster\n"


def test_a_node_that_is_cut_off_from_a_living_cluster_gets_no_quorum_by_itself(node: Node) -> None:
    node.others(off=["pve3"], quorate=True)
    status, said = node.run()
    assert status == 1 and "The cluster is working on pve2" in said and "sh dead_cluster.sh quorum" not in said
    assert node.run("quorum", "pve3")[0] == 78 and node.ran("pvecm") == ""


def test_quorum_is_for_the_nodes_that_are_left_when_all_others_are_named(node: Node) -> None:
    assert node.run("quorum", "pve2") == (78, "Nothing was changed: pve3 is off, too. Start it, or name it as well.\n")
    node.others(off=["pve2"])
    status, said = node.run("quorum", "pve2", "pve3")
    assert status == 78 and said.startswith("Nothing was changed: pve3 is not off.")
    assert node.ran("pvecm") == ""
    # The other one is on, and corosync sees it.
    status, said = node.run("quorum", "pve2")
    assert (status, node.ran("pvecm")) == (0, "expected 1\n"), said


def test_guests_are_taken_over_where_their_disks_are_shared(node: Node) -> None:
    guests = {
        100: "scsi0: backup:100/vm-100-disk-0.raw\nide2: local:iso/x.iso,media=cdrom\n[before]\nscsi0: local:1/x.raw\n",
        101: "scsi0: san:vm-101-disk-0\nscsi1: local:101/vm-101-disk-0.raw\n",
        102: "virtio0: san:vm-102-disk-0\n",
        103: "",
        104: "scsi0: local:104/vm-104-disk-0.raw\n",
        105: "scsi0: local:105/vm-105-disk-0.raw\n",
    }
    node.write("etc/pve/replication.cfg", "local: 104-0\n\ttarget pve1\n\nlocal: 105-0\n\ttarget pve3\n")
    for number, text in guests.items():
        node.write(f"etc/pve/nodes/pve2/qemu-server/{number}.conf", text)
    node.write("etc/pve/ha/resources.cfg", "vm: 103\n\tstate started\n")
    assert node.run("guests", "pve2")[0] == 78, "without quorum"
    node.members(1)
    status, said = node.run("guests", "pve2", "100", "101")
    here = [path.name for path in (node.root / "etc/pve/nodes/pve1/qemu-server").iterdir()]
    assert (status, here) == (0, ["100.conf"]), said
    lines = dict(line.split("  ", 1) for line in said.splitlines()[:6])
    assert lines["100"] == "is here now. Start it: qm start 100"
    assert lines["101"] == "its disks are not on this node: local:101/vm-101-disk-0.raw. It needs pve2, or a backup"
    assert lines["102"].startswith("can start here: ") and lines["103"].startswith("HA recovers")
    assert lines["104"].startswith("can start here, with its disks as they were at the last replication: ")
    assert lines["105"].endswith("or starts on pve3, which has replicas")
    node.says("ssh-keyscan", "echo 10.0.0.2 ssh-ed25519 AAAA")
    assert node.run("guests", "pve2", "102")[0] == 78, (
        "a node that is on runs its guests itself, though it may drop pings"
    )


def test_a_disk_is_there_only_if_this_node_has_its_storage(node: Node) -> None:
    """PVE/Storage.pm, storage_check_node; without a file "local" is all that there is (PVE/Storage/Plugin.pm, parse_config)."""
    node.members(1)
    node.write("etc/pve/nodes/pve2/qemu-server/100.conf", "scsi0: local:100/vm-100-disk-0.raw\n")
    node.write("etc/pve/nodes/pve2/qemu-server/101.conf", "scsi0: near:101/vm-101-disk-0.raw\n")
    for text in (None, "", "nfs: near\n\tserver 10.0.0.9\n\tnodes pve2,pve3\n"):
        if text is None:
            (node.root / "etc/pve/storage.cfg").unlink()
        else:
            node.write("etc/pve/storage.cfg", text)
        status, said = node.run("guests", "pve2", "100", "101")
        assert status == 0 and said.count("its disks are not on this node: ") == 2, said
    node.write("etc/pve/storage.cfg", "nfs: near\n\tserver 10.0.0.9\n\tnodes pve1,pve2\n")
    assert "101  is here now." in node.run("guests", "pve2", "101")[1]


def test_high_availability_brings_back_only_what_it_is_to_start(node: Node) -> None:
    node.members(1)
    states = {
        100: "",
        101: "\tstate ignored\n",
        102: "\tstate disabled\n",
        103: "\tstate stopped\n",
        104: "\tstate enabled\n",
    }
    for number in states:
        node.write(f"etc/pve/nodes/pve2/qemu-server/{number}.conf", "scsi0: san:a\n")
    node.write(
        "etc/pve/ha/resources.cfg", "\n".join(f"vm: {number}\n\tgroup a\n{state}" for number, state in states.items())
    )
    said = [line.split("  ", 1)[1] for line in node.run("guests", "pve2")[1].splitlines()]
    back, free = "HA recovers it automatically", "can start here: sh dead_cluster.sh guests pve2 "
    stopped = "HA moves it to another node, and leaves it stopped"
    assert said == [back, f"{free}101", f"{free}102", stopped, back]


def add_ha_guest(node: Node, state: str, lrm_mode: str = "active", **more: object) -> None:
    """Gives pve2 the HA resource vm:100, in this state of the HA manager (PVE/HA/Manager.pm, flush_master_status)."""
    node.members(1)
    node.write("etc/pve/nodes/pve2/qemu-server/100.conf", "scsi0: san:a\n")
    node.write("etc/pve/ha/resources.cfg", "vm: 100\n\tstate started\n")
    services = {
        "vm:1000": {"node": "pve1", "state": "started"},
        "vm:100": {"node": "pve2", "state": state, "uid": "a/b"},
    }
    node.write("etc/pve/ha/manager_status", json.dumps({"service_status": services, **more}))
    node.write("etc/pve/nodes/pve2/lrm_status", json.dumps({"mode": lrm_mode, "results": {}}))


@pytest.mark.parametrize(
    ("state", "lrm_mode", "more", "reason"),
    [
        ("freeze", "restart", {}, "it is frozen"),
        ("freeze", "disarm", {}, "it is frozen"),
        ("started", "restart", {}, "it is frozen"),  # as soon as a manager runs again
        ("error", "active", {}, "it is in the error state"),
        ("recovery", "active", {}, "no node is eligible"),
        ("started", "active", {"disarm": {"mode": "ignore", "state": "disarmed"}}, "HA is disarmed"),
    ],
)
def test_ha_guests_that_are_never_recovered_are_named(
    node: Node, state: str, lrm_mode: str, more: dict[str, object], reason: str
) -> None:
    add_ha_guest(node, state, lrm_mode, **more)
    output = node.run("guests", "pve2")[1]
    assert f"HA does not recover it: {reason}" in output and "sh dead_cluster.sh guests pve2 100" in output
    assert "automatically" not in output


@pytest.mark.parametrize(
    ("state", "lrm_mode"), [("started", "active"), ("started", "shutdown"), ("fence", "restart"), ("freeze", "active")]
)
def test_ha_guests_that_will_be_recovered_are_left_to_ha(node: Node, state: str, lrm_mode: str) -> None:
    add_ha_guest(node, state, lrm_mode)
    assert node.run("guests", "pve2", "100")[1].startswith("100  HA recovers it automatically\n")
    assert (node.root / "etc/pve/nodes/pve2/qemu-server/100.conf").exists()


def test_an_ha_guest_with_local_disks_is_not_promised(node: Node) -> None:
    add_ha_guest(node, "started")
    node.write("etc/pve/nodes/pve2/qemu-server/100.conf", "scsi0: local:100/a.raw\n")
    output = node.run("guests", "pve2")[1]
    assert "local:100/a.raw" in output and "automatically" not in output


@pytest.mark.parametrize("manager_runs", [True, False])
def test_a_frozen_guest_is_released_from_ha_and_taken_over(node: Node, manager_runs: bool) -> None:
    add_ha_guest(node, "freeze", "restart")
    forget = f"echo {{}} >{node.root}/etc/pve/ha/manager_status" if manager_runs else ""
    node.says("ha-manager", f'echo "$@" >>{node.script.parent}/ha-manager; {forget}')
    # Each reading of the clock is 100 s after the previous one.
    node.says("date", f"echo >>{node.root}/clock; echo $(($(wc -l <{node.root}/clock) * 100))")
    node.says("sleep", ":")
    status, output = node.run("guests", "pve2", "100")
    assert (status, node.ran("ha-manager")) == (0, "set vm:100 --state ignored\n")
    assert (node.root / "etc/pve/nodes/pve1/qemu-server/100.conf").exists()
    assert "qm start 100" in output and "ha-manager set vm:100 --state started" in output
    assert ("HA manager still lists" in output) != manager_runs


def test_a_frozen_guest_stays_if_ha_does_not_release_it(node: Node) -> None:
    add_ha_guest(node, "freeze", "restart")
    node.says("ha-manager", "exit 255")
    status, output = node.run("guests", "pve2", "100")
    assert status == 1 and "ha-manager remove vm:100" in output
    assert (node.root / "etc/pve/nodes/pve2/qemu-server/100.conf").exists()


def test_a_copy_is_unpacked_and_restored(node: Node) -> None:
    assert "Available: \n" in node.run("restore", DATE)[1]
    node.copy(authkey="key", corosync_conf="then\n")
    assert node.run("restore") == (0, f"{DATE}\n")
    status, said = node.run("unpack", DATE, str(node.root / "out"))
    assert status == 0 and (node.root / "out/nodes/pve1/100.conf").read_text("utf-8") == "name: web\n", said
    node.members(1)
    assert node.run("restore", DATE)[0] == 78, "the others would take it for old"
    node.members(0)
    status, said = node.run("restore", DATE)
    assert status == 0 and f"/etc/pve since {DATE}" in said, said
    assert (node.root / "etc/corosync/corosync.conf").read_text("utf-8") == "then\n"
    before = next((node.root / "root").glob("dead_cluster.*"))
    assert sorted(path.name for path in before.iterdir()) == ["config.db", "corosync.conf"]
    assert node.ran("systemctl").splitlines() == ["stop pve-cluster corosync", "start pve-cluster", "start corosync"]


def test_a_machine_of_another_name_takes_nobody_s_place(node: Node) -> None:
    node.copy()
    node.says("uname", "echo pve9")
    assert "has no node pve9" in node.run("restore", DATE)[1]
