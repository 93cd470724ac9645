"""Runs that are rolled back, killed and restarted, or started over the same network that they change."""

from functools import partial

import pytest
from sandbox import diff_trees
from sandbox.patience import LONGEST
from sandbox.trees import Tree
from scripts import support
from scripts.join_stages import path_exists
from scripts.rollback_support import FIRST_START

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, TARGETS
from lab.network_change_support import Administrator, assert_no_leftovers, kill_run, read_network, start_without_bridge
from lab.node import Node

pytestmark = pytest.mark.lab

target = pytest.mark.parametrize("target", TARGETS)
# Files that services write themselves, and files that are kept on purpose, such as the log.
OTHERS = (
    "/etc/pve", "/etc/resolv.conf", "/etc/iproute2", "/etc/network/ifstatenew", "/root/.ssh/known_hosts",
    "/etc/machine-id", "/etc/.pwd.lock",
    # This is a regular file after a rollback: a link into /etc/pve would block logins while pve-cluster is stopped.
    "/root/.ssh/authorized_keys",
)  # fmt: skip


def snapshot_disk(node: Node) -> Tree:
    """Returns a snapshot of the directories that the script writes to, without the files that others write."""
    return node.tree("/etc", "/root", support.STATE, skip=OTHERS)


def read_unit_states(nodes: Lab) -> dict[str, str]:
    """Returns whether each unit of the script is enabled and active."""
    names = support.extract_unit_names(nodes.scripts["pve1"])
    show = f"for u in {names}; do echo $u $(systemctl is-enabled $u 2>&1) $(systemctl is-active $u); done"
    text = nodes["pve1"].run(show).stdout
    return {line.split()[0]: line.split(" ", 1)[1] for line in text.splitlines()}


@target
def test_rollback_before_joining_restores_files_network_and_units(lab: MakeLab, target: str) -> None:
    """On real systemd, rollback restores the files, network and units of a standalone node. Apply then works again."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    if target == "alt-p11":
        # Without a node name, pve-cluster fails at boot: five times, or endlessly if that takes ten seconds.
        node.run("systemctl stop pve-cluster; systemctl reset-failed").check()
    # Proxmox VE's services, not the script, write these files when they first resolve the node's name.
    node.run(FIRST_START.replace("10.0.0.251", "10.0.0.11")).check()
    node.until_settled()
    before, unit_states, net = snapshot_disk(node), read_unit_states(nodes), read_network(node)
    nodes.apply("pve1").expect(0)
    assert read_network(node) != net
    nodes.call("pve1", "rollback", timeout=150).expect(0)
    changes = diff_trees(before, snapshot_disk(node))
    assert changes == [], [(str(c), c.before, c.after) for c in changes]
    assert read_network(node) == net
    assert read_unit_states(nodes) == unit_states
    assert_no_leftovers(node)
    assert not node.exists(support.STATE)
    node.reboot()
    assert read_network(node) == net
    nodes.carry("pve1")
    nodes.apply("pve1").expect(0)
    nodes.verify("pve1").expect(0)


# The points at which a run is killed, each identified by a file that exists from then on.
POINTS = (
    "/var/lib/pvegen/mypve/paths", "/etc/pvegen-switch/is-trying", "/var/lib/pvegen/mypve/first/etc/hosts", "/etc/pve/local",
)  # fmt: skip


@target
def test_killed_apply_is_finished_by_the_next_apply(lab: MakeLab, target: str) -> None:
    """Apply is killed at its first file, the network change, the names step and pmxcfs. The next apply finishes."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    # Proxmox VE's installer leaves /etc/hosts correct and pmxcfs running, so its runs do not pass the last two points.
    for path in POINTS[:2] if target == PVE else POINTS:
        node.run("setsid sh /root/pve1.sh apply >/run/said 2>&1 &").check()
        nodes.until(partial(path_exists, node, path), path)
        kill_run(node)
    nodes.apply("pve1", timeout=150).expect(0)
    assert_no_leftovers(node)
    nodes.verify("pve1").expect(0)
    assert nodes.apply("pve1").expect(0).changes == 0


@target
def test_apply_over_ssh_survives_the_network_change(lab: MakeLab, target: str) -> None:
    """Apply runs through ssh over the interface that becomes the bridge port, and the session lasts to the end."""
    nodes = start_without_bridge(lab, target)
    node = nodes["pve1"]
    with Administrator(nodes) as admin, admin.start("sh /root/pve1.sh apply") as login:
        output, _ = login.communicate(timeout=200 * LONGEST)
    assert login.returncode == 0, output
    assert "# Done. Changes:" in output and "the running network is as described" in output, output
    assert_no_leftovers(node)
    nodes.verify("pve1").expect(0)
