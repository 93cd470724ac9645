"""Plans on real Ceph, and the proof that check, plan and verify change nothing on real Proxmox VE."""

from __future__ import annotations

import pytest
from scripts.nodes import ANSWERS
from scripts.plan_support import OBJECTS, apply_exactly, make_plan
from scripts.read_only_support import assert_read_only

from lab.ceph import NODES, CephLab, describe_ceph
from lab.conftest import MakeLab
from lab.descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE)]


def test_plans_made_on_fresh_ceph_nodes_are_applied_exactly() -> None:
    with CephLab(describe_ceph(NODES[:2], NODES[:2], count=2)) as nodes:
        for name, node in nodes.node.items():
            make_plan(node, path=f"/root/{name}.sh")
        apply_exactly(nodes["pve1"], path="/root/pve1.sh", timeout=400)
        nodes.call("pve1", "admit").expect(0)
        apply_exactly(nodes["pve2"], path="/root/pve2.sh", timeout=400, answers=ANSWERS, tap=False)
        assert len(nodes.ceph("osd", "ls").split()) == 2


def test_check_plan_and_verify_attempt_no_change(lab: MakeLab) -> None:
    nodes = lab(description(PVE, 2, tables=OBJECTS), names=["pve1"])
    assert_read_only(nodes["pve1"], "/root/pve1.sh", "plan")
    make_plan(nodes["pve1"])
    apply_exactly(nodes["pve1"], timeout=400)
    for command in ("check", "verify"):
        assert_read_only(nodes["pve1"], "/root/pve1.sh", command)
