"""`pvegen run plan` and `pvegen run apply --plan` over real ssh, from fresh nodes to a complete cluster."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from lab.conftest import MakeLab
from lab.descriptions import PVE, description

pytestmark = pytest.mark.lab

FOLDER = "plans"
CLUSTER_OBJECTS = """
[[storage]]
id = "scratch"
type = "dir"
path = "/srv/scratch"
content = ["backup"]

[[group]]
name = "ops"

[[user]]
name = "anna@pam"
groups = ["ops"]

[[acl]]
path = "/"
groups = ["ops"]
roles = ["PVEAuditor"]

[[backup]]
id = "nightly"
time = "02:00"
storage = "scratch"
"""


@pytest.mark.target(PVE)
def test_three_fresh_nodes_are_planned_and_then_applied(lab: MakeLab, tmp_path: Path) -> None:
    """An edit of /etc/hosts on the last node is refused before any node changes; an unrelated edit is not."""
    nodes = lab(description(PVE, 3) + CLUSTER_OBJECTS)
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")

    def run(status: int, *arguments: str) -> str:
        result = workstation.pvegen(*arguments)
        print(f"$ pvegen {' '.join(arguments)}\n{result.stdout}{result.stderr}")
        assert result.returncode == status
        return result.stdout + result.stderr

    run(4, "run", "plan", "--plan", FOLDER, "--jobs", "3")
    changes = json.loads(run(0, "plan", FOLDER, "--format", "json"))["changes"]
    memberships = [change for change in changes if change["kind"] == "cluster" and change["risk"] == "irreversible"]
    assert [node for change in memberships for node in change["nodes"]] == ["pve1", "pve2", "pve3"]

    hosts = {name: node.read("/etc/hosts") for name, node in nodes.node.items()}
    nodes["pve3"].run("echo '10.0.0.99 printer' >>/etc/hosts").check()
    refusal = run(1, "run", "apply", "--plan", FOLDER)
    assert "The plan check failed on: pve3." in refusal and "/etc/hosts has been modified" in refusal
    assert nodes["pve1"].read("/etc/hosts") == hosts["pve1"] and not nodes["pve1"].exists("/etc/pve/corosync.conf")
    nodes["pve3"].run("sed -i /printer/d /etc/hosts").check()

    for node in nodes.node.values():
        node.run("echo 'Maintenance tonight.' >>/etc/motd").check()
    run(0, "run", "apply", "--plan", FOLDER)
    nodes.until_whole()
    assert "Cluster complete" in run(0, "run", "verify", "--jobs", "3")
    assert "No changes are planned" in run(0, "run", "plan", "--plan", "second", "--jobs", "3")
