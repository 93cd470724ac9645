"""What closes root's login again after `admit`: systemd's own timer, or the next boot, for nothing of it is on the disk."""

import pytest
from sandbox.waiting import until
from scripts.nodes import login

from lab.conftest import MakeLab
from lab.descriptions import TARGETS, description
from lab.node import Node

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS[1:])
CLOSED, OPEN = ("prohibit-password", "yes"), ("yes", "yes")
ADMISSION = "/run/pvegen/sshd_config"


def closed(node: Node) -> None:
    """Root gets in by key only, sshd says and does so, and nothing of `admit` is left."""
    assert login(node) == CLOSED
    until(lambda: not gets_in_by_password(node), "sshd has read its file", 15)
    assert not node.exists(ADMISSION)
    assert (
        node.run(
            "ls /etc/systemd/system/*/pvegen* /etc/systemd/system/pvegen* /run/systemd/transient/pvegen* /run/systemd/system/*/pvegen*"
        ).stdout
        == ""
    )
    assert (
        "pvegen"
        not in node.run("systemctl list-timers --all; systemctl list-units --all 'pvegen*'; systemctl --failed").stdout
    )


def gets_in_by_password(node: Node) -> bool:
    """Whether a login of root by password really succeeds; the node asks itself."""
    words = ["ssh", "-o", "PubkeyAuthentication=no", "-o", "StrictHostKeyChecking=no", "root@127.0.0.1", "true"]
    return node.run(words, answers={"assword": "secret"}, timeout=30).status == 0


@pytest.mark.both_targets
@target
def test_it_closes_after_its_time(lab: MakeLab, target: str) -> None:
    """Root's login that `admit` opened closes after its time, the session that opened it long gone."""
    text = description(target, 2, tables='[ssh]\nroot_login = "prohibit-password"\nopen_minutes = 1')
    nodes = lab(text, names=["pve1"])
    node = nodes["pve1"]
    nodes.apply("pve1").expect(0)
    # An earlier one that could not close by itself.
    node.run("systemd-run --unit=pvegen-close --wait false")
    nodes.call("pve1", "admit").expect(0)
    assert login(node) == OPEN
    until(lambda: gets_in_by_password(node), "sshd has read its file", 15)
    assert "pvegen-close.timer" in node.run("systemctl list-timers").stdout
    assert node.run("systemctl show -p AccuracyUSec pvegen-close.timer").stdout == "AccuracyUSec=1s\n"
    # A minute, and what a busy machine adds.
    assert nodes.until(lambda: not node.exists(ADMISSION), "it is closed", 120) < 120
    nodes.until(lambda: "pvegen" not in node.run("systemctl list-units --all 'pvegen*'").stdout, "nothing is armed")
    closed(node)
    assert nodes.apply("pve1").expect(0).changes == 0
