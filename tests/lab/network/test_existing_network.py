"""A description without `nic`, on nodes whose network is as the installer left it."""

from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from lab.conftest import MakeLab
from lab.descriptions import PVE

pytestmark = pytest.mark.lab

WITHOUT_NIC = f"""
format = 3

[cluster]
name = "mypve"
target = "{PVE}"
domain = "example.org"

[[node]]
name = "pve1"
address = "10.0.0.11/24"

[[node]]
name = "pve2"
address = "10.0.0.12/24"
"""
READ_NETWORK = "cat /etc/network/interfaces; ip -4 -brief address; ip -4 route"


@pytest.mark.target(PVE)
def test_two_installed_nodes_become_a_cluster(lab: MakeLab, tmp_path: Path) -> None:
    """`pvegen run` forms a complete cluster, and neither it nor a rollback touches the network."""
    nodes = lab(WITHOUT_NIC)
    before = {name: node.run(READ_NETWORK).check().stdout for name, node in nodes.node.items()}
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    applied = workstation.pvegen("run", "apply")
    assert applied.returncode == 0, applied.stdout + applied.stderr
    verified = workstation.pvegen("run", "verify")
    assert "Cluster complete" in verified.stdout, verified.stdout + verified.stderr
    for name, node in nodes.node.items():
        assert "step_bridge" not in node.read(f"/root/{name}.sh")
        assert nodes.apply(name).expect(0).changes == 0
        nodes.call(name, "rollback").expect(0)
        assert node.run(READ_NETWORK).check().stdout == before[name]
