"""All nodes of a cluster are planned before any is applied, and apply makes exactly the planned changes."""

from __future__ import annotations

import pytest
from sandbox.requirements import require_system

from scripts.ceph_support import install_ceph
from scripts.join_api_support import BY_API, read_fingerprint
from scripts.nodes import ANSWERS, PASSWORD, Nodes, describe_nodes
from scripts.plan_support import OBJECTS, apply_exactly, apply_plan, make_plan, parse_changes
from scripts.qdevice_support import install_qdevice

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
        # The real pmxcfs copies this file to every node; the mock of the QDevice setup writes only its own node's.
        box.run("cp /etc/pve/corosync.conf /etc/corosync/corosync.conf").check()
        assert apply_plan(box, path=f"/root/{name}.sh").expect(0).changes == 0


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["pve-9", "pve-6", "alt-p11", "alt-p10", "alt-p8"])
def test_two_fresh_nodes_form_a_cluster_as_planned(target: str) -> None:
    require_system(target)
    text = describe_nodes(target, 2, tables=OBJECTS + '[ssh]\nroot_login = "prohibit-password"\n')
    with Nodes(text, key=target != "alt-p11") as nodes:
        plans = plan_all(nodes)
        [join] = [change for change in parse_changes(plans["pve2"]) if "mark irreversible" in change.lines][:1]
        assert any(line.startswith("run pvecm add 10.0.0.251") for line in join.lines)
        writes = " ".join(line for line in join.lines if line.startswith("member pve1: "))
        assert all(path in writes for path in ("authorized_keys", "pvegen-join", "corosync.conf"))
        apply_all(nodes)


@pytest.mark.weekly
def test_ceph_and_a_fourth_node_with_a_qdevice_are_applied_as_planned() -> None:
    own = f'ceph_disks = ["{DISK}"]'
    with Nodes(describe_nodes("pve-9", [own] * 3, tables=CEPH)) as nodes:
        for box in nodes.node.values():
            install_ceph(box, DISK)
        for plan in plan_all(nodes).values():
            [osd] = [change for change in parse_changes(plan) if f"run pveceph osd create {DISK}" in change.lines]
            assert "mark irreversible" in osd.lines and not osd.is_conditional
        apply_all(nodes)

        nodes.rebuild(describe_nodes("pve-9", [own] * 4, tables=CEPH + QDEVICE))
        install_ceph(nodes.add("pve4"), DISK)
        for box in nodes.node.values():
            install_qdevice(box)
        plans = plan_all(nodes)
        assert [change.name for change in parse_changes(plans["pve2"])] == ["/etc/hosts"]
        assert "\nrun pvecm qdevice setup 10.0.0.9\n" in plans["pve4"]
        apply_all(nodes)
        assert nodes["pve4"].read("/tmp/qdevice") == "qdevice setup 10.0.0.9\n"


@pytest.mark.weekly
def test_an_api_join_and_a_job_that_depends_on_it_are_applied_as_planned() -> None:
    """The member has no fingerprint yet when the plans are made, and the replication job needs a second run on pve1."""
    job = '[[replication]]\nid = "100-0"\ntarget = "pve2"\n'
    with Nodes(describe_nodes("pve-9", 2, tables=job, cluster=BY_API), system="pve-9:iso") as nodes:
        nodes["pve1"].put("/etc/pve/nodes/pve1/qemu-server/100.conf", "memory: 512\n")
        [planned_job] = [change for change in parse_changes(plan_all(nodes)["pve1"]) if change.step == "replication"]
        assert planned_job.is_conditional
        apply_exactly(nodes["pve1"])
        options = ("--fingerprint", read_fingerprint(nodes), "--password-fd", "0")
        apply_exactly(nodes["pve2"], *options, path="/root/pve2.sh", stdin=f"{PASSWORD}\n")
        assert apply_plan(nodes["pve1"]).expect(0).changes == 1
        assert "100-0" in nodes["pve1"].read("/etc/pve/replication.cfg")


@pytest.mark.weekly
def test_a_cluster_with_key_based_trust_is_formed_from_plans() -> None:
    """Starting pve-cluster turns root's authorized_keys into a link between the plan and the step that adds keys."""
    trust = '[ssh]\ntrust = "keys"'
    with Nodes(describe_nodes("alt-p8", 2, tables=trust)) as nodes:
        keys = [nodes.call(name, "keys").expect(0).stdout for name in nodes.node]
        nodes.rebuild(describe_nodes("alt-p8", keys, tables=trust))
        plan_all(nodes)
        for name, box in nodes.node.items():
            apply_plan(box, path=f"/root/{name}.sh").expect(0)
        nodes.agree()
