"""Runs dead_cluster.sh on a directory that stands for a node's disk, with mock commands."""

from __future__ import annotations

import json
import re
import sqlite3
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen.compose.auxiliary import DEAD_CLUSTER, plan_auxiliary_scripts

from . import workstation

# The command line of sqlite3, as far as the script uses it.
SQLITE = f"""#!{sys.executable} -S
import pathlib, sqlite3, sys
*_, database, query = sys.argv
connection = sqlite3.connect(database, uri=True)
connection.create_function("writefile", 2, lambda path, data: pathlib.Path(path).write_bytes(data))
for row in connection.execute(query):
    print(*row)
"""
STORAGES = "dir: local\n\tpath /var/lib/vz\n\nnfs: backup\n\tserver 10.0.0.9\n\nlvm: san\n\tvgname san\n\tshared 1\n"
SCHEDULED_COPIES = """
[[storage]]
id = "nas"
type = "nfs"
server = "10.0.0.9"
export = "/srv/pve"

[copies]
storage = "nas"
"""
MEMBERS = ("pve1", "pve2", "pve3")


def format_corosync_conf(cluster: str = "small", nodes: Sequence[str] = MEMBERS) -> str:
    entries = "".join(f"node {{\nname: {name}\n}}\n" for name in nodes)
    return f"nodelist {{\n{entries}}}\ntotem {{\ncluster_name: {cluster}\n}}\n"


def render_script(folder: Path, nodes: Sequence[str], tables: str) -> str:
    """Returns the dead_cluster.sh of the cluster "small" with these nodes and further tables."""
    text = workstation.describe_small_cluster(target="pve-9", nodes=nodes) + tables
    values = plan_auxiliary_scripts(workstation.load_view_from_text(text, folder))[DEAD_CLUSTER]
    return workstation.get_renderer().render_auxiliary_script(DEAD_CLUSTER, values)


class MockNode:
    """Simulates pve1, by default in a cluster of three nodes, with a directory as its disk and with mock commands."""

    cluster = "small"

    def __init__(self, folder: Path, votes: int = 1, nodes: Sequence[str] = MEMBERS, tables: str = "") -> None:
        self.root, self.bin = folder / "node", folder / "bin"
        self.bin.mkdir()
        for path in (
            "etc/pve/nodes/pve1/qemu-server",
            "etc/pve/nodes/pve2/qemu-server",
            "etc/corosync",
            "root/.ssh",
            "run",
            "var/lib/pve-cluster",
        ):
            (self.root / path).mkdir(parents=True)
        script = render_script(folder, nodes, tables)
        script = script.replace("PATH=/usr/sbin:/usr/bin:/sbin:/bin", f"PATH={self.bin}:/usr/bin:/bin")
        script = re.sub(r"(?<!@)/(etc|var/lib|root|run|proc)/", rf"{self.root}\g<0>", script)
        self.script = folder / DEAD_CLUSTER
        self.script.write_text(script, "utf-8")
        self.mock("id", "echo 0")
        self.mock("ip", ":")
        self.mock("uname", "echo pve1")
        self.mock(
            "corosync-quorumtool",
            f"printf 'Expected votes:   3\\nTotal votes:      {votes}\\nQuorum:           2\\n1 1 pve3\\n'",
        )
        self.mock("pvecm", f'echo "$@" >>{folder}/pvecm; {self._format_gain_quorum_command()}')
        self.mock("systemctl", f'echo "$@" >>{folder}/systemctl')
        self.mock_other_nodes(off=["pve2", "pve3"])
        (self.bin / "sqlite3").write_text(SQLITE, "utf-8")
        (self.bin / "sqlite3").chmod(0o755)
        if len(nodes) > 1:
            self.write("etc/corosync/corosync.conf", format_corosync_conf())
        self.write("proc/net/unix", "")
        self.write("etc/pve/storage.cfg", STORAGES)
        self.set_quorate(0)
        self.create_database("var/lib/pve-cluster/config.db", {})

    def mock(self, command: str, shell: str) -> None:
        (self.bin / command).write_text(f"#!/bin/sh\n{shell}\n", "utf-8")
        (self.bin / command).chmod(0o755)

    def write(self, path: str, text: str) -> None:
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text, "utf-8")

    def set_quorate(self, quorate: int) -> None:
        self.write("etc/pve/.members", self._format_members(quorate))

    def _format_members(self, quorate: int) -> str:
        return json.dumps(
            {"nodename": "pve1", "cluster": {"name": self.cluster, "nodes": 3, "quorate": quorate}}, indent=1
        )

    def _format_gain_quorum_command(self) -> str:
        return f"cat >{self.root}/etc/pve/.members <<'END'\n{self._format_members(1)}\nEND"

    def mock_other_nodes(self, off: list[str], quorate: bool = False) -> None:
        """Sets which nodes do not answer, and whether the remaining nodes have quorum."""
        patterns = "|".join(f"10.0.0.{name[-1]}" for name in off) or "none"
        self.mock("ping", f"for to; do :; done; case $to in {patterns}) exit 1 ;; esac")
        self.mock("ssh-keyscan", "exit 1")
        self.mock("ssh", f"echo '{self._format_members(int(quorate))}'")

    def create_database(self, path: str, files: dict[str, bytes]) -> None:
        """Creates a pmxcfs database with these files (sql_create_db in database.c)."""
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

    def run(self, *words: str, stdin: str = "") -> tuple[int, str]:
        command = ["sh", str(self.script), *words]
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, timeout=60)
        return done.returncode, done.stdout + done.stderr

    def read_calls(self, command: str) -> str:
        log = self.script.parent / command
        return log.read_text("utf-8") if log.exists() else ""
