"""Nodes are replaced and keep their guests, and two nodes become one, by following the printed advice."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from lab import states
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.node import Node
from lab.offboarding import Administrator, get_address

pytestmark = [pytest.mark.lab, pytest.mark.real]

CEPH_WAIT = "wait until Ceph notices"
LOCAL_DISK_FAULT = "HA cannot recover guest 100"
"""The fault that remains while the HA guest has a local disk, and the cluster has two nodes."""

# A file system in memory takes the place of the data disk. The storage is active only while it is mounted.
MOUNT_DATA_DISK = (
    "mkdir -p /srv/tank && mount -t tmpfs tank /srv/tank && mkdir -p /srv/tank/images/100 && "
    "truncate -s 1M /srv/tank/images/100/vm-100-disk-0.raw"
)
CREATE_GUESTS = (
    "pvesm add dir tank --path /srv/tank --is_mountpoint 1 --content images --nodes pve1 && "
    "qm create 100 --kvm 0 --memory 64 --scsi0 tank:100/vm-100-disk-0.raw,cache=writeback,aio=threads && "
    "qm create 101 --kvm 0 --memory 64"
)
GUEST_REFERENCES = """
[[ha.resource]]
sid = "vm:100"
state = "started"

[[group]]
name = "ops"

[[acl]]
path = "/vms/101"
groups = ["ops"]
roles = ["PVEVMAdmin"]
"""


def run(node: Node, command: str) -> str:
    result = node.run(f"cd /root; {command}", timeout=300)
    print(f"{node.name}# {command}\n{result.stdout}{result.stderr}", flush=True)
    assert result.status in ((0, 2) if "change.sh" in command else (0,))
    return result.stdout


def apply(administrator: Administrator, status: int) -> str:
    result = administrator.run(status, "apply", "--yes", "--no-lint")
    return result.stdout + result.stderr


def assert_guest_is_back(administrator: Administrator) -> None:
    output = administrator.run(4, "verify", "--no-lint").stdout
    assert LOCAL_DISK_FAULT in output and "manual action needed" not in output


def wait_for_lost_quorum(nodes: Lab, name: str) -> None:
    nodes.until(lambda: '"quorate": 0' in nodes[name].read("/etc/pve/.members"), f"{name} has lost quorum")


def follow_change(nodes: Lab, survivor: str, output: str) -> list[str]:
    """Types the commands that change.sh prints, on the nodes that it names, until no step is due. Returns them."""
    typed = []
    while due := re.search(r"DUE +\d+ +(\S+) +(.*)", output):
        programs = "mkdir|mv|qm|systemctl|ha-manager|pvesr|pvesh create"
        commands = re.findall(rf"(?m)(?:On (\w+): |: +|^  )(sh \S+ \d.*|(?:{programs}) .*)", output)
        monitor_repair = output.partition("Remove them from the monitor map")[2]
        commands += [("", command) for command in re.findall(r"(?m)^    (\S.*)", monitor_repair)]
        for name, command in commands:
            typed.append(command)
            if "powered off" in due[2] and not name:
                nodes[due[1]].run(command)
                nodes[due[1]].until_down(240)
                wait_for_lost_quorum(nodes, survivor)
            else:
                run(nodes[name or due[1]], command)
        if CEPH_WAIT in output:
            nodes.until(
                lambda: CEPH_WAIT not in run(nodes[survivor], "sh /root/change.sh"), "Ceph misses the dead node", 300
            )
        previous, output = output, run(nodes[survivor], "sh /root/change.sh")
        assert output != previous
    return typed


def test_the_first_node_is_replaced_with_its_guest_and_then_remains_alone(lab: MakeLab, tmp_path: Path) -> None:
    text = description(PVE, 2)
    head, first, second = re.split(r"(?=\[\[node\]\])", text)
    nodes = lab(text, states.formed_by_pvecm)
    nodes.until_whole()
    administrator = Administrator(nodes, tmp_path)
    apply(administrator, 0)
    run(nodes["pve1"], f"{MOUNT_DATA_DISK} && {CREATE_GUESTS}")

    nodes["pve1"].cut_power()
    output = apply(administrator, 1)
    assert "Replace a dead boot disk" in output and "change.sh" not in output
    nodes.reinstall("pve1", text)
    pve1, pve2 = nodes["pve1"], nodes["pve2"]
    administrator.authorize_on(pve1, get_address(1))
    wait_for_lost_quorum(nodes, "pve2")
    assert "move the [[node]] table of pve2 to the top" in apply(administrator, 1)
    assert not pve1.exists("/etc/pve/corosync.conf")

    (tmp_path / "cluster.toml").write_text(head + second + first)
    follow_change(nodes, "pve2", apply(administrator, 4))
    assert run(pve2, "pvesh get /cluster/nextid").strip() == "102"
    output = apply(administrator, 4)
    assert "make storage tank active on pve1" in output and "mv -n" not in output
    run(pve1, MOUNT_DATA_DISK)
    [command] = re.findall(r"run on pve1: (mv -n .*)", administrator.run(4, "verify", "--no-lint").stdout)
    run(pve1, command)
    run(pve1, "qm start 100 && ha-manager add vm:100")
    run(pve2, "qm status 101 | grep -q running")  # change.sh has printed its start
    assert_guest_is_back(administrator)

    nodes.until(lambda: "lrm pve1 (active" in pve1.run("ha-manager status").stdout, "HA is active", 180, every=5)
    (tmp_path / "cluster.toml").write_text(head + first)
    output = apply(administrator, 4)
    assert "delnode pve1" not in output and "config.db" not in output
    follow_change(nodes, "pve1", output)
    apply(administrator, 0)
    assert "pve2" not in pve1.read("/etc/pve/corosync.conf")
    assert re.findall(r"(10[01]) .* running", run(pve1, "qm list")) == ["100", "101"]
    run(pve1, "systemctl is-active pve-ha-lrm && systemctl is-active pve-ha-crm")


def list_guest_commands(output: str) -> list[str]:
    """Returns the commands that the output advises for guests, in the printed order."""
    commands = r"mv -n \S+ \S+/|ha-manager set \S+ --state \w+|pveum acldel .*? --roles \w+"
    return re.findall(commands, " ".join(output.split()))


def wait_for_ha_status(nodes: Lab, name: str, text: str) -> None:
    nodes.until(lambda: text in nodes[name].run("ha-manager status").stdout, f"HA shows {text}", 300, every=5)


def revoke_permission_of_lost_guest(administrator: Administrator, node: Node) -> None:
    """Deletes guest 101 as a remote migration does, and follows the advice for its permission."""
    run(node, "rm /etc/pve/nodes/*/qemu-server/101.conf && qm create 101 --kvm 0 --memory 64")
    [command] = set(list_guest_commands(administrator.run(4, "verify", "--no-lint").stdout))
    run(node, command)
    administrator.run(0, "pull", "--yes")
    assert "/vms/101" not in node.read("/etc/pve/user.cfg") + (administrator.folder / "cluster.toml").read_text()


def remove_job_to_former_node(administrator: Administrator, nodes: Lab) -> None:
    """Creates what "pvecm delnode pve3" leaves of a replication target, and follows the advice."""
    pve1 = nodes["pve1"]
    run(pve1, "mkdir /etc/pve/nodes/pve3")
    pve1.run("cat >/etc/pve/replication.cfg", stdin="local: 101-0\n\ttarget pve3\n\tsource pve1\n").check()
    follow_change(nodes, "pve1", apply(administrator, 4))
    assert "pve3" not in run(pve1, "cat /etc/pve/replication.cfg; ls /etc/pve/nodes")


def test_the_ha_guest_of_a_dead_node_returns_by_the_printed_advice(lab: MakeLab, tmp_path: Path) -> None:
    text = description(PVE, 2, tables=GUEST_REFERENCES)
    nodes = lab(text, states.formed_by_pvecm)
    nodes.until_whole()
    administrator, pve1 = Administrator(nodes, tmp_path), nodes["pve1"]
    run(nodes["pve2"], f"{MOUNT_DATA_DISK} && {CREATE_GUESTS.replace('pve1', 'pve2')}")
    # The lab has no ZFS, so this job never succeeds.
    pve1.run("cat >/etc/pve/replication.cfg", stdin="local: 100-0\n\ttarget pve1\n\tsource pve2\n").check()
    # An HA master that loses quorum is fenced, so that must be the node that dies.
    run(pve1, "systemctl stop pve-ha-crm")
    run(nodes["pve2"], "ha-manager add vm:100")
    wait_for_ha_status(nodes, "pve1", "service vm:100 (pve2, started)")
    run(pve1, "systemctl start pve-ha-crm")
    assert LOCAL_DISK_FAULT in apply(administrator, 4)

    nodes["pve2"].cut_power()
    nodes.reinstall("pve2", text)
    pve2 = nodes["pve2"]
    administrator.authorize_on(pve2, get_address(2))
    wait_for_lost_quorum(nodes, "pve1")
    follow_change(nodes, "pve1", apply(administrator, 4))
    assert pve1.exists("/etc/pve/nodes/pve2-saved/qemu-server/100.conf")
    output = apply(administrator, 4)
    assert "make storage tank active on pve2" in output and list_guest_commands(output) == []
    wait_for_ha_status(nodes, "pve1", "master pve1 (active")

    run(pve2, MOUNT_DATA_DISK)
    commands = list_guest_commands(administrator.run(4, "verify", "--no-lint").stdout)
    assert [command.split()[0] for command in commands] == ["mv", "ha-manager"]
    for command in commands:
        run(pve2, command)
    nodes.until(lambda: "running" in pve2.run("qm status 100").stdout, "the guest runs on pve2", 300, every=5)
    assert_guest_is_back(administrator)
    assert "pve2-saved" not in run(pve1, "journalctl -u pve-ha-crm")

    revoke_permission_of_lost_guest(administrator, pve1)
    remove_job_to_former_node(administrator, nodes)
