"""The new network comes with the next boot: the units that try it there, prove it and take it back, by real systemd."""

import pytest
from sandbox import diff_trees

from lab.conftest import MakeLab
from lab.descriptions import TARGETS
from lab.switching import bridge, clean, decided, files, is_new, is_old, on_the_nic, right, seen, silent

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS)


@target
def test_the_next_boot_proves_the_new_network(lab: MakeLab, target: str) -> None:
    """apply --activate reboot: the boot tries, proves and keeps the new network."""
    nodes = on_the_nic(lab, target)
    node = nodes["pve1"]
    done = bridge(nodes, "--activate", "reboot").expect(1)
    assert "The new network starts at the next boot" in done.stdout
    assert is_old(node)
    assert bridge(nodes).status == 78
    node.reboot()
    nodes.until(lambda: decided(node, "kept"), "the new network is kept")
    assert is_new(node)
    assert node.run("systemctl is-active pvegen-switch").status != 0
    bridge(nodes).expect(0)
    clean(node)
    node.cut_power()
    node.start()
    assert is_new(node)
    assert bridge(nodes).expect(0).changes == 0


@target
def test_the_next_boot_does_not_prove_the_new_network(lab: MakeLab, target: str) -> None:
    """apply --activate reboot with a gateway that does not answer: taken back in time, or by one more boot."""
    nodes = on_the_nic(lab, target)
    node = nodes["pve1"]
    disk = files(node)
    silent(nodes)
    bridge(nodes, "--activate", "reboot", "--confirm-within", "60").expect(1)
    node.reboot()
    nodes.until(lambda: seen(node), "the new network was looked at in vain")
    assert not is_old(node)
    node.cut_power()
    node.start()
    assert is_old(node)
    nodes.carry("pve1")
    assert (
        "tried to change the network" in bridge(nodes, "--activate", "reboot", "--confirm-within", "1").expect(1).stdout
    )
    node.run("sed -i s/^RuntimeMaxSec=.*/RuntimeMaxSec=20/ /etc/systemd/system/pvegen-switch.service").check()
    node.reboot()
    nodes.until(lambda: decided(node, "restored"), "the old network is back")
    assert is_old(node)
    # The units stay until the next run.
    assert [c.path for c in diff_trees(disk, files(node)) if "pvegen" not in c.path] == []
    right(nodes)
    assert "tried to change the network" in bridge(nodes).expect(0).stdout
    assert is_new(node)
    clean(node)
