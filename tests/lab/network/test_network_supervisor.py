"""The supervisor of a network change dies, hangs or runs out of disk space. systemd still restores the old network."""

import pytest
from sandbox import diff_trees

from lab.conftest import MakeLab
from lab.descriptions import TARGETS
from lab.network_change_support import (
    DIRECTORY,
    SILENT,
    apply_in_background,
    assert_no_leftovers,
    has_failed_probe,
    has_new_network,
    has_old_network,
    run_bridge_step,
    set_gateway_responding,
    snapshot_network_files,
    start_without_bridge,
    use_unreachable_gateway,
)

pytestmark = pytest.mark.lab

HANGS = '#!/bin/sh\n[ -e /run/hung ] || { >/run/hung; sleep 1000; }\nexec /usr/lib/real "$@"\n'
PLACE = {"alt-p8": "/etc/init.d/network", "alt-p11": "/usr/sbin/ifreload"}


@pytest.mark.parametrize("target", TARGETS)
def test_old_network_is_restored_if_the_supervisor_is_killed_or_unconfirmed(lab: MakeLab, target: str) -> None:
    """The old network returns after a killed supervisor, a killed restore, a full disk or a missing confirmation."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    disk = snapshot_network_files(node)
    use_unreachable_gateway(nodes)
    main = "systemctl kill --kill-who=main --signal=KILL pvegen-switch"
    for disturbance in (
        main,
        f"{main}; until pgrep -f '[n]etwork-back'; do :; done; pkill -KILL -f '[n]etwork-back'",
        "systemctl stop pvegen-switch",
        "fallocate -l 100T /etc/full 2>/dev/null || dd if=/dev/zero of=/etc/full bs=1M count=1 2>/dev/null; " + main,
    ):
        with apply_in_background(nodes, "--confirm-within", "120") as done:
            nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
            node.run(disturbance)
        assert done[0].status == 1 and has_old_network(node), (disturbance, done)
        node.run("rm -f /etc/full")
        assert_no_leftovers(node)
        assert diff_trees(disk, snapshot_network_files(node)) == []
    run_bridge_step(nodes, "--confirm-within", "15", "--confirm", "manual").expect(1)
    assert has_old_network(node)
    with apply_in_background(nodes, "--confirm-within", "120", "--confirm", "manual") as done:
        nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
        nodes.call("pve1", "confirm").expect(0)
        set_gateway_responding(nodes)
    assert done[0].status == 0 and has_new_network(node, SILENT), done
    assert_no_leftovers(node)


@pytest.mark.parametrize("target", TARGETS)
def test_power_cut_during_the_restore_boots_the_old_network(lab: MakeLab, target: str) -> None:
    """After a power cut during the restore, the node boots with the old network intact."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    disk = snapshot_network_files(node)
    use_unreachable_gateway(nodes)
    with apply_in_background(nodes, "--confirm-within", "120"):
        nodes.until(lambda: has_failed_probe(node), "the new network has failed a test")
        node.run("systemctl --no-block stop pvegen-switch; until pgrep -f '[n]etwork-back'; do :; done")
        node.cut_power()
    node.start()
    assert has_old_network(node)
    assert node.exists(f"{DIRECTORY}/is-restored")
    assert [c.path for c in diff_trees(disk, snapshot_network_files(node)) if "pvegen" not in c.path] == []
