"""All nodes of a cluster are planned before any is applied, and apply makes exactly the planned changes."""

from __future__ import annotations

import pytest
from sandbox import Sandbox
from sandbox.requirements import require_system

from . import support
from .ceph_support import install_ceph
from .nodes import ANSWERS, Nodes, description
from .plan_support import OBJECTS, apply_exactly, apply_plan, make_plan, parse_changes
from .qdevice_support import install_qdevice

pytestmark = pytest.mark.sandbox

CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1", "pve2", "pve3"]\nmanagers = ["pve1", "pve2"]\npools = ["guests"]\n'
QDEVICE = '[qdevice]\naddress = "10.0.0.9"\n'
DISK = "/dev/disk/by-id/ata-A"


def plan_all(nodes: Nodes) -> dict[str, str]:
    return {name: make_plan(box, path=f"/root/{name}.sh") for name, box in nodes.node.items()}


def apply_all(nodes: Nodes) -> None:
    """Applies the saved plans in order, and then once more, which must change nothing."""
    for name, box in nodes.node.items():
        apply_exactly(box, path=f"/root/{name}.sh", answers=ANSWERS, tap=False)
        if name == "pve1":
            nodes.call(name, "admit").expect(0)
    nodes.call("pve1", "close").expect(0)
    nodes.agree()
    for name, box in nodes.node.items():
        assert apply_plan(box, path=f"/root/{name}.sh").expect(0).changes == 0


@pytest.mark.ci("pve-9")
@pytest.mark.parametrize("target", ["pve-9", "pve-6", "alt-p11", "alt-p10", "alt-p8"])
def test_two_fresh_nodes(target: str) -> None:
    require_system(target)
    text = description(target, 2, tables=OBJECTS + '[ssh]\nroot_login = "prohibit-password"\n')
    with Nodes(text, key=target != "alt-p11") as nodes:
        plans = plan_all(nodes)
        [join] = [change for change in parse_changes(plans["pve2"]) if "mark irreversible" in change.lines][:1]
        assert any(line.startswith("run pvecm add 10.0.0.251") for line in join.lines)
        writes = " ".join(line for line in join.lines if line.startswith("member pve1: "))
        assert all(path in writes for path in ("authorized_keys", "pvegen-join", "corosync.conf"))
        apply_all(nodes)


def test_ceph_and_a_fourth_node_with_a_qdevice() -> None:
    own = f'ceph_disks = ["{DISK}"]'
    with Nodes(description("pve-9", [own] * 3, tables=CEPH)) as nodes:
        for box in nodes.node.values():
            install_ceph(box, DISK)
        for plan in plan_all(nodes).values():
            [osd] = [change for change in parse_changes(plan) if f"run pveceph osd create {DISK}" in change.lines]
            assert "mark irreversible" in osd.lines and not osd.is_conditional
        apply_all(nodes)

        nodes.rebuild(description("pve-9", [own] * 4, tables=CEPH + QDEVICE))
        install_ceph(nodes.add("pve4"), DISK)
        for box in nodes.node.values():
            install_qdevice(box)
        plans = plan_all(nodes)
        assert [change.name for change in parse_changes(plans["pve2"])] == ["/etc/hosts"]
        assert "\nrun pvecm qdevice setup 10.0.0.9\n" in plans["pve4"]
        apply_all(nodes)
        assert nodes["pve4"].read("/tmp/qdevice") == "qdevice setup 10.0.0.9\n"


def test_an_object_that_waits_for_another_node_is_in_the_first_plan() -> None:
    rule = '[[mapping.dir]]\nid = "share"\nmap = ["node=pve2,path=/srv"]\n'
    with Nodes(description("pve-9", 2, tables=rule)) as nodes:
        plan_all(nodes)
        apply_all(nodes)


@pytest.mark.parametrize("target", ["pve-9", "pve-8", "pve-7", "pve-6", "alt-p11", "alt-p10", "alt-p9", "alt-p8"])
def test_check_counts_the_changes_of_apply(target: str) -> None:
    require_system(target)
    with Sandbox(target, "pve1", absent=["10.0.0.252"]) as box:
        box.put(support.PLACE, support.build(description(target, 2, tables=OBJECTS))["pve1"])
        assert support.check(box).expect(2).changes == support.apply(box).expect(0).changes
