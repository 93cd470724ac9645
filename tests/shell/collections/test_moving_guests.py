"""HA resources, HA rules and replication jobs, after their guests have started, stopped, moved or gone."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guest_references_support import Cluster

pytestmark = pytest.mark.not_quick

RESOURCES, RULES = "ha/resources.cfg", "ha/rules.cfg"
CREATE, SET = "pvesh create /cluster/ha/resources --sid vm:100", "pvesh set /cluster/ha/resources/vm:100"
APART = "".join(f'[[ha.resource]]\nsid = "vm:{number}"\n' for number in (100, 101, 102)) + (
    '[[ha.rule]]\nrule = "apart"\ntype = "resource-affinity"\naffinity = "negative"\n'
    'resources = ["vm:100", "vm:101", "vm:102"]\n'
)
CREATE_RULE = "pvesh create /cluster/ha/rules --rule apart --type resource-affinity --affinity negative --resources"
REPLICATION = '[[replication]]\nid = "100-0"\ntarget = "pve2"\nrate = 50\n'
SET_RATE = "pvesh set /cluster/replication/100-0 --rate 50"
CREATE_JOB = "pvesh create /cluster/replication --id 100-0 --type local --target pve2 --rate 50"


def describe_resource(state: str) -> str:
    return '[[ha.resource]]\nsid = "vm:100"\n' + (f'state = "{state}"\n' if state else "")


@pytest.fixture
def cluster(tmp_path: Path) -> Cluster:
    cluster = Cluster(tmp_path)
    for number in (100, 101, 102):
        cluster.create_vm(number)
    return cluster


def adopt_resource(cluster: Cluster, state: str) -> None:
    cluster.write(RESOURCES, f"vm: 100\n\tstate {state or 'started'}\n")
    cluster.adopt(describe_resource(state))


@pytest.mark.parametrize(
    ("applied", "present", "described", "is_set"),
    [
        ("stopped", "started", "stopped", False),
        ("started", "stopped", "started", False),
        ("enabled", "stopped", "started", False),
        ("started", "stopped", "", False),
        ("started", "started", "stopped", True),
        ("", "stopped", "started", True),
        ("disabled", "disabled", "started", True),
        ("disabled", "started", "disabled", True),
        ("ignored", "started", "ignored", True),
    ],
)
def test_started_and_stopped_are_set_only_when_the_description_changes(
    cluster: Cluster, applied: str, present: str, described: str, is_set: bool
) -> None:
    adopt_resource(cluster, applied)
    cluster.write(RESOURCES, f"vm: 100\n\tstate {present}\n")
    assert cluster.run(describe_resource(described))[:2] == ([f"{SET} --state {described}"] * is_set, [])


def test_state_that_could_not_be_set_stays_pending(cluster: Cluster) -> None:
    adopt_resource(cluster, "started")
    cluster.run(describe_resource("stopped"), "apply")
    assert cluster.run(describe_resource("stopped")).commands == [f"{SET} --state stopped"]


def test_resource_that_somebody_has_disabled_is_a_task(cluster: Cluster) -> None:
    adopt_resource(cluster, "started")
    cluster.write(RESOURCES, "vm: 100\n\tstate disabled\n")
    assert cluster.run(describe_resource("started"))[:2] == ([], ["ha.suspended"])


@pytest.mark.parametrize(
    ("state", "after_move"), [("started", ([], ["ha.suspended"])), ("disabled", ([f"{SET} --state disabled"], []))]
)
def test_saved_guest_returns_to_ha_only_after_it_has_moved_back(
    cluster: Cluster, state: str, after_move: tuple[list[str], list[str]]
) -> None:
    adopt_resource(cluster, state)
    cluster.write(RESOURCES, "vm: 100\n\tstate ignored\n")
    cluster.create_vm(100, node="pve1-saved")
    assert cluster.run(describe_resource(state), "apply")[:2] == ([], [])
    cluster.create_vm(100)
    assert cluster.run(describe_resource(state))[:2] == after_move


def test_saved_guest_gets_no_resource_rule_or_replication_job(cluster: Cluster) -> None:
    cluster.create_vm(100, node="pve2-saved")
    result = cluster.run(APART + REPLICATION)
    assert result.tasks == [] and result.commands[-1] == f"{CREATE_RULE} vm:101,vm:102"
    assert "100" not in "".join(result.commands)
    # The described target had the guest, so this replica may be its only copy.
    cluster.write("replication.cfg", "local: 100-0\n\ttarget pve1\n")
    assert cluster.run(REPLICATION)[:2] == ([], [])


@pytest.mark.parametrize(
    ("described", "status", "expected"),
    [
        ("stopped", "running", ([f"{CREATE} --state started"], [])),
        ("started", "stopped", ([f"{CREATE} --state stopped"], [])),
        ("", "stopped", ([f"{CREATE} --state stopped"], [])),
        ("disabled", "running", ([f"{CREATE} --state disabled stops-guest"], [])),
        ("started", "offline", ([], ["ha.no_status"])),
    ],
)
def test_restored_resource_leaves_its_guest_running_or_stopped(
    cluster: Cluster, described: str, status: str, expected: tuple[list[str], list[str]]
) -> None:
    adopt_resource(cluster, described)
    cluster.write(RESOURCES, "")
    (cluster.folder / status).touch()
    assert cluster.run(describe_resource(described), variables="is_planning=yes")[:2] == expected


def test_new_resource_waits_for_its_guest_and_then_gets_its_state(cluster: Cluster) -> None:
    cluster.delete_guest(100)
    cluster.write("nodes/pve1/lxc/100.conf", "memory: 64\n")
    waiting = cluster.run(describe_resource("stopped"), "apply")
    assert waiting[:2] == ([], []) and "guest vm:100 does not exist" in waiting.output
    cluster.create_vm(100)
    (cluster.folder / "running").touch()
    planned = cluster.run(describe_resource("stopped"), variables="is_planning=yes")
    assert planned.commands == [f"{CREATE} --state stopped stops-guest"]


def test_rule_leaves_out_lost_guests_and_is_not_created_with_too_few(cluster: Cluster) -> None:
    assert cluster.run(APART).commands[-1] == f"{CREATE_RULE} vm:100,vm:101,vm:102"
    cluster.write(RESOURCES, "vm: 100\n\nvm: 101\n\nvm: 102\n")
    cluster.write(RULES, "resource-affinity: apart\n\taffinity negative\n\tresources vm:100,vm:101,vm:102\n")
    cluster.adopt(APART)
    cluster.create_vm(102, "b")
    cluster.write(RESOURCES, "vm: 100\n\nvm: 101\n")
    cluster.write(RULES, "")
    assert cluster.run(APART)[:2] == ([f"{CREATE_RULE} vm:100,vm:101"], ["guest.replaced"] * 2)
    renamed = cluster.run(APART.replace("apart", "other"))
    assert renamed.commands[0].endswith(" vm:100,vm:101") and renamed.tasks == ["guest.replaced", "ha.no_resource"]
    cluster.delete_guest(101)
    cluster.write(RESOURCES, "vm: 100\n")
    assert cluster.run(APART)[:2] == ([], ["guest.gone", "guest.replaced"] * 2)


@pytest.mark.parametrize(
    ("node", "targets", "expected"),
    [
        ("pve2", {"100-0": "pve1"}, ([SET_RATE], [])),
        ("pve3", {"100-0": "pve1", "100-1": "pve2"}, ([SET_RATE], [])),
        ("pve3", {"100-0": "pve1", "1100-0": "pve2"}, ([SET_RATE], ["replication.other_target"])),
        ("pve1", {}, ([CREATE_JOB], [])),
        ("pve2", {}, ([], ["replication.taken_target"])),
        ("pve1", {"100-1": "pve2"}, ([], ["replication.taken_target"])),
    ],
)
def test_replication_target_holds_if_it_has_the_guest_or_a_replica(
    cluster: Cluster, node: str, targets: dict[str, str], expected: tuple[list[str], list[str]]
) -> None:
    cluster.create_vm(100, node=node)
    cluster.write("replication.cfg", "".join(f"local: {job}\n\ttarget {to}\n\n" for job, to in targets.items()))
    assert cluster.run(REPLICATION)[:2] == expected


@pytest.mark.parametrize(("target", "command"), [("pve3", "delete 100-0\n"), ("removed", "delete 100-0 --force\n")])
def test_only_a_job_to_a_removed_node_is_deleted_by_force(cluster: Cluster, target: str, command: str) -> None:
    cluster.write("replication.cfg", f"local: 100-0\n\ttarget {target}\n")
    assert f"pvesr {command}" in cluster.run(REPLICATION).output


def test_replication_is_restored_only_for_its_guest(cluster: Cluster) -> None:
    cluster.write("replication.cfg", "local: 100-0\n\ttarget pve2\n\trate 50\n")
    cluster.adopt(REPLICATION)
    cluster.write("replication.cfg", "")
    assert cluster.run(REPLICATION).commands == [CREATE_JOB]
    cluster.create_vm(100, "b")
    assert cluster.run(REPLICATION)[:2] == ([], ["guest.replaced"])
