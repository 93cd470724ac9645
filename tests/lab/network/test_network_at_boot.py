"""Network activation at the next boot: the units that start, test and revert the new network, on real systemd."""

import pytest
from sandbox import diff_trees

from lab.conftest import MakeLab
from lab.descriptions import TARGETS
from lab.network_change_support import (
    assert_no_leftovers,
    has_failed_probe,
    has_new_network,
    has_old_network,
    has_outcome,
    run_bridge_step,
    snapshot_network_files,
    start_without_bridge,
    use_reachable_gateway,
    use_unreachable_gateway,
)

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS)


@target
def test_next_boot_tests_and_keeps_the_new_network(lab: MakeLab, target: str) -> None:
    """With apply --activate reboot, the next boot starts, tests and keeps the new network."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    done = run_bridge_step(nodes, "--activate", "reboot").expect(1)
    assert "The new network starts at the next boot" in done.stdout
    assert has_old_network(node)
    assert run_bridge_step(nodes).status == 78
    node.reboot()
    nodes.until(lambda: has_outcome(node, "kept"), "the new network is kept")
    assert has_new_network(node)
    assert node.run("systemctl is-active pvegen-switch").status != 0
    run_bridge_step(nodes).expect(0)
    assert_no_leftovers(node)
    node.cut_power()
    node.start()
    assert has_new_network(node)
    assert run_bridge_step(nodes).expect(0).changes == 0


@target
def test_network_that_fails_its_test_at_boot_is_reverted(lab: MakeLab, target: str) -> None:
    """With apply --activate reboot and an unreachable gateway, the timeout or another boot reverts the change."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    disk = snapshot_network_files(node)
    use_unreachable_gateway(nodes)
    run_bridge_step(nodes, "--activate", "reboot", "--confirm-within", "60").expect(1)
    node.reboot()
    nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
    assert not has_old_network(node)
    node.cut_power()
    node.start()
    assert has_old_network(node)
    nodes.carry("pve1")
    assert (
        "tried to change the network"
        in run_bridge_step(nodes, "--activate", "reboot", "--confirm-within", "1").expect(1).stdout
    )
    node.run("sed -i s/^RuntimeMaxSec=.*/RuntimeMaxSec=20/ /etc/systemd/system/pvegen-switch.service").check()
    node.reboot()
    nodes.until(lambda: has_outcome(node, "restored"), "the old network is back")
    assert has_old_network(node)
    # The units stay until the next run.
    assert [c.path for c in diff_trees(disk, snapshot_network_files(node)) if "pvegen" not in c.path] == []
    use_reachable_gateway(nodes)
    assert "tried to change the network" in run_bridge_step(nodes).expect(0).stdout
    assert has_new_network(node)
    assert_no_leftovers(node)
