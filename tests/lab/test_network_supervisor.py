"""What supervises a switch of the network dies, hangs or finds no room: systemd brings back the old network all the same."""

import pytest
from sandbox import diff_trees

from lab.conftest import MakeLab
from lab.descriptions import TARGETS
from lab.switching import (
    DIRECTORY,
    SILENT,
    begins_to_answer,
    bridge,
    clean,
    files,
    is_new,
    is_old,
    on_the_nic,
    seen,
    silent,
    under_way,
)

pytestmark = pytest.mark.lab

HANGS = '#!/bin/sh\n[ -e /run/hung ] || { >/run/hung; sleep 1000; }\nexec /usr/lib/real "$@"\n'
PLACE = {"alt-p8": "/etc/init.d/network", "alt-p11": "/usr/sbin/ifreload"}


@pytest.mark.parametrize("target", TARGETS)
def test_the_unit_of_the_switch_is_disturbed(lab: MakeLab, target: str) -> None:
    """The switch's main process killed, what restores killed, its disk full, nobody confirms: each time the old network."""
    nodes = on_the_nic(lab, target)
    node = nodes["pve1"]
    disk = files(node)
    silent(nodes)
    main = "systemctl kill --kill-who=main --signal=KILL pvegen-switch"
    for disturbance in (
        main,
        f"{main}; until pgrep -f '[n]etwork-back'; do :; done; pkill -KILL -f '[n]etwork-back'",
        "systemctl stop pvegen-switch",
        "fallocate -l 100T /etc/full 2>/dev/null || dd if=/dev/zero of=/etc/full bs=1M count=1 2>/dev/null; " + main,
    ):
        with under_way(nodes, "--confirm-within", "120") as done:
            nodes.until(lambda: seen(node), "the new network was looked at in vain")
            node.run(disturbance)
        assert done[0].status == 1 and is_old(node), (disturbance, done)
        node.run("rm -f /etc/full")
        clean(node)
        assert diff_trees(disk, files(node)) == []
    bridge(nodes, "--confirm-within", "15", "--confirm", "manual").expect(1)
    assert is_old(node)
    with under_way(nodes, "--confirm-within", "120", "--confirm", "manual") as done:
        nodes.until(lambda: seen(node), "the new network was looked at in vain")
        nodes.call("pve1", "confirm").expect(0)
        begins_to_answer(nodes)
    assert done[0].status == 0 and is_new(node, SILENT), done
    clean(node)


@pytest.mark.parametrize("target", TARGETS)
def test_the_power_is_cut_while_the_old_network_is_restored(lab: MakeLab, target: str) -> None:
    """Power cut while the old network is restored: the boot finds it whole."""
    nodes = on_the_nic(lab, target)
    node = nodes["pve1"]
    disk = files(node)
    silent(nodes)
    with under_way(nodes, "--confirm-within", "120"):
        nodes.until(lambda: seen(node), "the new network was looked at in vain")
        node.run("systemctl --no-block stop pvegen-switch; until pgrep -f '[n]etwork-back'; do :; done")
        node.cut_power()
    node.start()
    assert is_old(node)
    assert node.exists(f"{DIRECTORY}/is-restored")
    assert [c.path for c in diff_trees(disk, files(node)) if "pvegen" not in c.path] == []
