"""The first node is replaced and keeps a guest, and then two nodes become one, by following the printed advice."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from . import states
from .cluster import Lab
from .conftest import MakeLab
from .descriptions import PVE, description
from .node import Node
from .offboarding import Administrator, get_address

pytestmark = [pytest.mark.lab, pytest.mark.real]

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


def run(node: Node, command: str) -> str:
    result = node.run(f"cd /root; {command}", timeout=300)
    print(f"{node.name}# {command}\n{result.stdout}{result.stderr}", flush=True)
    assert result.status in ((0, 2) if "change.sh" in command else (0,))
    return result.stdout


def apply(administrator: Administrator, status: int) -> str:
    result = administrator.run(status, "apply", "--yes", "--no-lint")
    return result.stdout + result.stderr


def wait_for_lost_quorum(nodes: Lab, name: str) -> None:
    nodes.until(lambda: '"quorate": 0' in nodes[name].read("/etc/pve/.members"), f"{name} has lost quorum")


def follow_change(nodes: Lab, survivor: str, output: str) -> None:
    """Types the commands that change.sh prints, on the nodes that it names, until no step is due."""
    while due := re.search(r"DUE +\d+ +(\S+) +(.*)", output):
        commands = re.findall(r"(?m)(?:On (\w+): |: +|^  )(sh \S+ \d.*|(?:mkdir|mv|qm|systemctl) .*)", output)
        for name, command in commands:
            if "powered off" in due[2] and not name:
                nodes[due[1]].run(command)
                nodes[due[1]].until_down(240)
                wait_for_lost_quorum(nodes, survivor)
            else:
                run(nodes[name or due[1]], command)
        previous, output = output, run(nodes[survivor], "sh /root/change.sh")
        assert output != previous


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
    run(pve2, "qm start 101")
    administrator.run(0, "verify", "--no-lint")

    nodes.until(lambda: "lrm pve1 (active" in pve1.run("ha-manager status").stdout, "HA is active", 180, every=5)
    (tmp_path / "cluster.toml").write_text(head + first)
    output = apply(administrator, 4)
    assert "delnode pve1" not in output and "config.db" not in output
    follow_change(nodes, "pve1", output)
    apply(administrator, 0)
    assert "pve2" not in pve1.read("/etc/pve/corosync.conf")
    assert re.findall(r"(10[01]) .* running", run(pve1, "qm list")) == ["100", "101"]
    run(pve1, "systemctl is-active pve-ha-lrm && systemctl is-active pve-ha-crm")
