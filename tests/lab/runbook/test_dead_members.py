"""Two of five nodes survive, and remove the others. Each survivor makes corosync reload its configuration."""

from __future__ import annotations

import pytest

from lab import states
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.recovery.test_repairs import install_change

from .test_node_replacement import run, wait_for_lost_quorum

# Five nodes with real Proxmox VE would need too much memory.
pytestmark = [pytest.mark.lab, pytest.mark.mock_only]


def test_two_survivors_keep_quorum_while_they_remove_three_members(lab: MakeLab) -> None:
    nodes = lab(description(PVE, 5), states.formed_by_pvecm)
    nodes.until_whole()
    pve1, pve2, *dead = nodes.node.values()
    install_change(pve1, description(PVE, 5), description(PVE, 2))
    for node in (pve1, pve2):
        run(node, "systemctl start pve-ha-crm pve-ha-lrm")
    for node in dead:
        node.cut_power()
    wait_for_lost_quorum(nodes, "pve1")
    run(pve1, "pvecm expected 2")
    nodes.until_whole("pve1", "pve2")

    output = ""
    # These steps remove each dead member, and then its files.
    for step in (4, 5, 11, 12, 18, 19):
        output += run(pve1, f"sh change.sh {step} anyway")
        assert nodes.is_healthy("pve1", "pve2")
    assert "+ pvecm expected 2" in output and "All steps are done" in output
    assert output.count("+ systemctl stop pve-ha-lrm    # on pve2") == 2
    run(pve2, "systemctl is-active pve-ha-lrm && systemctl is-active pve-ha-crm")
