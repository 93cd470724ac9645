"""Units that are not as a script needs them, by real systemd."""

import pytest
from scripts.nodes import TARGETS

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS)
SSHD = "/etc/openssh/sshd_config"


def drop_in(node: Node, unit: str, **keys: str) -> None:
    """Settings of a unit's service by hand, in place of its own; without any, away with them."""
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


def ready(nodes: Lab) -> Node:
    """pve1 with all that pve-cluster needs to come up."""
    for step in ("names", "stub"):
        if f"step_{step}()" in nodes.scripts["pve1"]:
            nodes.apply("pve1", "--only", step).expect(0)
    return nodes["pve1"]


def services(nodes: Lab, status: int) -> str:
    """The reasons why the step of PVE's services does not end well; none where it does."""
    done = nodes.apply("pve1", "--only", "services").expect(status)
    return "; ".join(done.failures)


@pytest.mark.target("alt-p11")
def test_a_unit_has_hit_its_start_limit_at_boot(lab: MakeLab) -> None:
    """pve-cluster failed at boot up to its start limit, for want of a name: apply brings it up."""
    nodes = lab(description("alt-p11", 1))
    node = nodes["pve1"]
    drop_in(node, "pve-cluster", StartLimitIntervalSec="1h", StartLimitBurst="5")
    node.reboot()
    nodes.until(lambda: node.run("systemctl is-active pve-cluster").stdout == "failed\n", "it has failed for good")
    # While it enables a unit, systemd forgets the limits.
    node.run("systemctl enable --now rpcbind").check()
    # Somebody tries what anybody would try.
    node.run("for i in 1 2 3 4 5 6; do systemctl start pve-cluster; done")
    ready(nodes)
    assert node.run("systemctl start pve-cluster").status != 0
    assert "Start request repeated too quickly" in node.run("journalctl -b -u pve-cluster").stdout
    assert services(nodes, 0) == ""
    assert is_up(node, "pve-cluster")
