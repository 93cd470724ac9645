"""Units that are not in the state that a script needs, on real systemd."""

import pytest
from scripts.nodes import TARGETS

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS)
SSHD = "/etc/openssh/sshd_config"


def set_drop_in(node: Node, unit: str, **keys: str) -> None:
    """Overrides settings of a service with a drop-in file. Without any settings, it removes the file."""
    path = f"/etc/systemd/system/{unit}.service.d/by-hand.conf"
    node.remove(path)
    if keys:
        lines = [
            f"{key}=\n{key}={value}\n" if key.startswith("Exec") else f"{key}={value}\n" for key, value in keys.items()
        ]
        unit_keys = "".join(line for line in lines if line.startswith("StartLimit"))
        rest = "".join(line for line in lines if not line.startswith("StartLimit"))
        node.put(path, f"[Unit]\n{unit_keys}[Service]\n{rest}")
    node.run("systemctl daemon-reload").check()


def is_up(node: Node, unit: str) -> bool:
    return node.run(["systemctl", "is-active", unit]).stdout == "active\n"


def prepare_for_pve_cluster(nodes: Lab) -> Node:
    """Applies the steps that pve-cluster needs in order to start, and returns pve1."""
    for step in ("names", "stub"):
        if f"step_{step}()" in nodes.scripts["pve1"]:
            nodes.apply("pve1", "--only", step).expect(0)
    return nodes["pve1"]


def apply_services_step(nodes: Lab, status: int) -> str:
    """Applies the services step and returns its failures; an empty string if it succeeds."""
    done = nodes.apply("pve1", "--only", "services").expect(status)
    return "; ".join(done.failures)


@pytest.mark.target("alt-p11")
def test_apply_starts_a_unit_that_hit_its_start_limit_at_boot(lab: MakeLab) -> None:
    """Without a node name, pve-cluster fails at boot until it hits its start limit. Apply starts it."""
    nodes = lab(description("alt-p11", 1))
    node = nodes["pve1"]
    set_drop_in(node, "pve-cluster", StartLimitIntervalSec="1h", StartLimitBurst="5")
    node.reboot()
    nodes.until(lambda: node.run("systemctl is-active pve-cluster").stdout == "failed\n", "it has failed for good")
    # While it enables a unit, systemd forgets the limits.
    node.run("systemctl enable --now rpcbind").check()
    # An administrator tries to start it manually.
    node.run("for i in 1 2 3 4 5 6; do systemctl start pve-cluster; done")
    prepare_for_pve_cluster(nodes)
    assert node.run("systemctl start pve-cluster").status != 0
    assert "Start request repeated too quickly" in node.run("journalctl -b -u pve-cluster").stdout
    assert apply_services_step(nodes, 0) == ""
    assert is_up(node, "pve-cluster")
