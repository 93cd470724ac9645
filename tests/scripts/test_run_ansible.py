"""examples/ansible/ with the real ansible-core: joins one at a time, clusters side by side, "changed" as it is."""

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

from scripts.workstation import Desk

from .nodes import Nodes, description
from .support import ROOT

PLAYBOOK = shutil.which("ansible-playbook", path=f"{Path(sys.executable).parent}:{os.environ['PATH']}")
pytestmark = pytest.mark.sandbox


def play(desk: Desk, *options: str, said: str = "") -> dict[str, dict[str, int]]:
    """Run the playbook, which says so; what it counts for each cluster: "changed", "failed", "unreachable"."""
    require("the playbook", None if PLAYBOOK else "it needs ansible-core, of PyPI")
    files = ROOT / "examples" / "ansible"
    words = [*desk.words()[:-3], PLAYBOOK, "-i", files / "inventory.py", files / "apply.yml", *options]
    # While it waits it looks a thousand times a second, which the nodes on this machine have to pay for.
    (desk.folder / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.1\n", "utf-8")
    own = {"ANSIBLE_HOME": str(desk.folder / "ansible"), "HOME": str(desk.folder), "ANSIBLE_NOCOLOR": "1"}
    # A socket's path has some hundred letters at most, and tests that run side by side have long ones.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as sockets:
        done = subprocess.run(
            [str(word) for word in words], cwd=desk.folder, env={**desk.env, **own, "ANSIBLE_SSH_CONTROL_PATH_DIR": sockets},
            capture_output=True, text=True, check=False, timeout=400 * LONGEST, stdin=subprocess.DEVNULL,
        )  # fmt: skip
    print(done.stdout[-6000:], done.stderr[-3000:])
    assert said in done.stdout
    counts = re.findall(r"^(\S+) +: (ok=.*)$", done.stdout.partition("PLAY RECAP")[2], re.MULTILINE)
    return {cluster: {key: int(count) for key, count in re.findall(r"(\w+)=(\d+)", line)} for cluster, line in counts}


def changes(counts: dict[str, dict[str, int]]) -> dict[str, int]:
    """How many nodes of each cluster were changed, nothing having failed."""
    assert not any(of["failed"] or of["unreachable"] for of in counts.values()), counts
    return {cluster: of["changed"] for cluster, of in counts.items()}


def apply_of(box: Sandbox, cluster: str) -> range:
    """The seconds from the beginning to the end of the node's last apply."""
    text = box.read(f"/var/log/pvegen/{cluster}.apply.receipt")
    began, ended = (int(found) for found in re.findall(r"^(?:began|ended) (\d+)", text, re.MULTILINE))
    return range(began, ended + 1)


@pytest.mark.ci
def test_check_mode_tells_of_changes_and_makes_none(tmp_path: Path) -> None:
    with Nodes(description("pve-9", 1)) as nodes:
        assert changes(play(Desk(nodes, tmp_path), "--check")) == {"mypve": 1}
        assert not any(nodes["pve1"].exists(path) for path in ("/var/lib/pvegen", "/etc/pve/corosync.conf"))


def test_fresh_nodes_become_a_cluster_by_the_playbook(tmp_path: Path) -> None:
    """One node is run after another, and nothing is done twice."""
    with Nodes(description("pve-9", 2)) as nodes:
        desk = Desk(nodes, tmp_path)
        assert changes(play(desk)) == {"mypve": 2}
        nodes.agree()
        assert " ansible: " not in nodes["pve1"].read("/root/.ssh/authorized_keys")
        one, two = (apply_of(box, "mypve") for box in nodes.node.values())
        # Before it joins, a node makes its key.
        assert one.stop <= two.stop and two.start >= one.stop - 1
        assert changes(play(desk)) == {"mypve": 0}
