"""A systemd timer closes root's login again after `admit`. So does the next boot, because nothing is stored on disk."""

import pytest
from sandbox.waiting import wait_until
from scripts.nodes import read_root_login_settings

from lab.conftest import MakeLab
from lab.descriptions import TARGETS, description
from lab.node import Node

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS[1:])
CLOSED, OPEN = ("prohibit-password", "yes"), ("yes", "yes")
ADMISSION = "/run/pvegen/sshd_config"


def assert_login_closed(node: Node) -> None:
    """Asserts that sshd is configured for and enforces key-only root logins, and that `admit` has left nothing
    behind.
    """
    assert read_root_login_settings(node) == CLOSED
    wait_until(lambda: not can_log_in_by_password(node), "sshd has read its file", 15)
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


def can_log_in_by_password(node: Node) -> bool:
    """Returns whether root can really log in with a password, tested from the node itself."""
    words = ["ssh", "-o", "PubkeyAuthentication=no", "-o", "StrictHostKeyChecking=no", "root@127.0.0.1", "true"]
    return node.run(words, answers={"assword": "secret"}, timeout=30).status == 0


@target
def test_admit_closes_the_password_login_after_its_timeout(lab: MakeLab, target: str) -> None:
    """The root login that `admit` opened closes after its timeout, long after the opening session has ended."""
    text = description(target, 2, tables='[ssh]\nroot_login = "prohibit-password"\nopen_minutes = 1')
    nodes = lab(text, names=["pve1"])
    node = nodes["pve1"]
    nodes.apply("pve1").expect(0)
    # A failed unit remains from an earlier `admit` that could not close the login.
    node.run("systemd-run --unit=pvegen-close --wait false")
    nodes.call("pve1", "admit").expect(0)
    assert read_root_login_settings(node) == OPEN
    wait_until(lambda: can_log_in_by_password(node), "sshd has read its file", 15)
    assert "pvegen-close.timer" in node.run("systemctl list-timers").stdout
    assert node.run("systemctl show -p AccuracyUSec pvegen-close.timer").stdout == "AccuracyUSec=1s\n"
    # One minute, plus a margin for a busy machine.
    assert nodes.until(lambda: not node.exists(ADMISSION), "it is closed", 120) < 120
    nodes.until(lambda: "pvegen" not in node.run("systemctl list-units --all 'pvegen*'").stdout, "nothing is armed")
    assert_login_closed(node)
    assert nodes.apply("pve1").expect(0).changes == 0
