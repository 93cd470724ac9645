"""Tests examples/ansible/ with the real ansible-core: serial joins, parallel clusters, accurate "changed" counts."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from sandbox import Sandbox
from sandbox.patience import LONGEST
from sandbox.requirements import require

from scripts.nodes import Nodes, describe_plain_nodes
from scripts.support import ROOT
from scripts.workstation import SSHWorkstation

PLAYBOOK = shutil.which("ansible-playbook", path=f"{Path(sys.executable).parent}:{os.environ['PATH']}")
pytestmark = pytest.mark.sandbox


def run_playbook(workstation: SSHWorkstation, *options: str, expected_text: str = "") -> dict[str, dict[str, int]]:
    """Runs the playbook, asserts the expected text, and returns each cluster's recap counts, such as "changed"."""
    require("the playbook", None if PLAYBOOK else "it needs ansible-core, of PyPI")
    files = ROOT / "examples" / "ansible"
    words = [*workstation.words()[:-3], PLAYBOOK, "-i", files / "inventory.py", files / "apply.yml", *options]
    # By default Ansible polls a thousand times a second, which slows down the nodes on this machine.
    (workstation.folder / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.1\n", "utf-8")
    own = {"ANSIBLE_HOME": str(workstation.folder / "ansible"), "HOME": str(workstation.folder), "ANSIBLE_NOCOLOR": "1"}
    # A socket path is limited to about 100 characters, and parallel tests have long directory names.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as sockets:
        done = subprocess.run(
            [str(word) for word in words], cwd=workstation.folder, env={**workstation.env, **own, "ANSIBLE_SSH_CONTROL_PATH_DIR": sockets},
            capture_output=True, text=True, check=False, timeout=400 * LONGEST, stdin=subprocess.DEVNULL,
        )  # fmt: skip
    print(done.stdout[-6000:], done.stderr[-3000:])
    assert expected_text in done.stdout
    counts = re.findall(r"^(\S+) +: (ok=.*)$", done.stdout.partition("PLAY RECAP")[2], re.MULTILINE)
    return {cluster: {key: int(count) for key, count in re.findall(r"(\w+)=(\d+)", line)} for cluster, line in counts}


def count_changes(counts: dict[str, dict[str, int]]) -> dict[str, int]:
    """Asserts that nothing failed, and returns the number of changed nodes in each cluster."""
    assert not any(of["failed"] or of["unreachable"] for of in counts.values()), counts
    return {cluster: of["changed"] for cluster, of in counts.items()}


def read_apply_interval(box: Sandbox, cluster: str) -> range:
    """Returns the range of seconds from the start to the end of the node's last apply."""
    text = box.read(f"/var/log/pvegen/{cluster}.apply.receipt")
    began, ended = (int(found) for found in re.findall(r"^(?:began|ended) (\d+)", text, re.MULTILINE))
    return range(began, ended + 1)


@pytest.mark.core
def test_check_mode_reports_changes_and_makes_none(tmp_path: Path) -> None:
    with Nodes(describe_plain_nodes("pve-9", 1)) as nodes:
        assert count_changes(run_playbook(SSHWorkstation(nodes, tmp_path), "--check")) == {"mypve": 1}
        assert not any(nodes["pve1"].exists(path) for path in ("/var/lib/pvegen", "/etc/pve/corosync.conf"))


@pytest.mark.weekly
def test_the_playbook_forms_a_cluster_from_fresh_nodes(tmp_path: Path) -> None:
    """The nodes are applied one at a time, and a second run changes nothing."""
    with Nodes(describe_plain_nodes("pve-9", 2)) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        assert count_changes(run_playbook(workstation)) == {"mypve": 2}
        nodes.agree()
        assert " ansible: " not in nodes["pve1"].read("/root/.ssh/authorized_keys")
        one, two = (read_apply_interval(box, "mypve") for box in nodes.node.values())
        # Before it joins, a node makes its key.
        assert one.stop <= two.stop and two.start >= one.stop - 1
        assert count_changes(run_playbook(workstation)) == {"mypve": 0}


@pytest.mark.weekly
def test_a_missing_secret_stops_no_node_but_fails_the_final_verify(tmp_path: Path) -> None:
    with Nodes(describe_plain_nodes("pve-9", 2) + '\n[[user]]\nname = "petr@pve"\n') as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        counts = run_playbook(workstation, expected_text="user/petr@pve")["mypve"]
        assert (counts["changed"], counts["failed"]) == (2, 1)
        nodes.agree()
        nodes.call("pve1", "secret", "user/petr@pve", "--password-fd", "0", stdin="Sekret12\n").expect(0)
        nodes.wait_for_replication()
        assert count_changes(run_playbook(workstation)) == {"mypve": 0}
