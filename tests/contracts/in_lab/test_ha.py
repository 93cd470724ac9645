"""The HA manager: its commands, /etc/pve/ha/manager_status and lrm_status (PVE::HA::Manager, PVE::HA::LRM)."""

import re

import pytest
from lab.cluster import Lab
from lab.guest_support import (
    add_to_ha,
    guest,
    hold_ha_manager,
    hold_migrations,
    read_manager_status,
    read_service,
    running,
    wait_for_service,
)

from .support import ON_CLUSTER, each_version, pvesh_get, read_lrm_status, read_version

pytestmark = ON_CLUSTER
MAINTENANCE = "ha-manager crm-command node-maintenance"


def wait_for_node(lab: Lab, name: str, state: str) -> None:
    lab.until(
        lambda: read_manager_status(lab["pve1"]).get("node_status", {}).get(name) == state, f"{name} is {state}", 120
    )


def wait_for_queue(lab: Lab) -> None:
    """Wait until the master has taken all commands, and has written its status since."""
    pve1 = lab["pve1"]
    lab.until(lambda: not pve1.run("cat /etc/pve/ha/crm_commands").stdout, "the queue is empty", 120)
    before = read_manager_status(pve1).get("timestamp")
    lab.until(lambda: read_manager_status(pve1).get("timestamp") != before, "the master has finished a round", 120)


@each_version
def test_help_lists_the_commands_of_the_version(cluster: Lab, target: str) -> None:
    pve1 = cluster["pve1"]
    for command in ("ha-manager help", "ha-manager help crm-command"):
        text = pve1.run(command).check().stdout
        assert "crm-command node-maintenance enable <node>" in text
        assert ("crm-command disarm-ha" in text) == (read_version(pve1) >= (9, 1, 7))
    assert pve1.run("ha-manager crm-command unknown").status != 0


def test_a_closed_pipe_is_reported_on_standard_error(cluster: Lab) -> None:
    """Perl reports it if the reader has exited before the last block of output, as `grep -q` may have."""
    closed = (
        "exec 3>&1; { until ! (echo) 2>/dev/null; do sleep 0.01; done; ha-manager status 2>&3; echo $? >&3; } | true"
    )
    assert cluster["pve1"].run(closed).stdout == "Unable to flush stdout: Broken pipe\n1\n"


def test_migrate_only_queues_a_request(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    add_to_ha(cluster, "vm:100")
    status = pve1.run("ha-manager status").check().stdout
    assert status.startswith("quorum OK\n") and "\nservice vm:100 (pve1, started)\n" in status
    assert re.search(r"^master pve\d \(active, ", status, re.M) and "\nlrm pve1 (active, " in status
    with hold_migrations(cluster):
        with hold_ha_manager(cluster):
            done = pve1.run("qm migrate 100 pve2 --online").check()
            assert done.stdout == "Requesting HA migration for VM 100 to node pve2\n"
            # The master may have taken the command by now, but then it has not finished it.
            assert pve1.read("/etc/pve/ha/crm_commands") in ("migrate vm:100 pve2\n", "")
            assert read_service(pve1, "vm:100")["node"] == "pve1"
        wait_for_service(cluster, "vm:100", state="migrate", node="pve1", target="pve2", running=None, cmd=None)
        assert pve1.read("/etc/pve/ha/crm_commands") == ""
    wait_for_service(cluster, "vm:100", state="started", node="pve2", target=None, running=1)
    assert running(cluster) == {"pve1": [], "pve2": ["100"], "pve3": []}
    # The old node accepts a start, although the guest is not there.
    assert pve1.run("qm start 100").check().stdout == "Requesting HA start for VM 100\n"
    assert pve1.run("qm status 100").status == 2


def test_shutdown_and_start_change_the_requested_state(cluster: Lab) -> None:
    """HA stops a guest by force if it ignores the request. A stopped guest stays on a node in maintenance."""
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100, "# deaf\n")
    add_to_ha(cluster, "vm:100")
    assert pve1.run("qm shutdown 100 --timeout 1").check().stdout == "Requesting HA stop for VM 100\n"
    wait_for_service(cluster, "vm:100", state="stopped")
    assert running(cluster)["pve1"] == [] and "vm: 100\n\tstate stopped\n" in pve1.read("/etc/pve/ha/resources.cfg")
    pve1.run(f"{MAINTENANCE} enable pve1").check()
    wait_for_node(cluster, "pve1", "maintenance")
    wait_for_service(cluster, "vm:100", state="stopped", node="pve1", maintenance_node=None)
    pve1.run(f"{MAINTENANCE} disable pve1").check()
    wait_for_node(cluster, "pve1", "online")
    assert pve1.run("qm start 100").check().stdout == "Requesting HA start for VM 100\n"
    assert "\tstate started\n" in pve1.read("/etc/pve/ha/resources.cfg")
    wait_for_service(cluster, "vm:100", state="started", node="pve1", running=1)
    # HA forgets an ignored resource, and qm then acts directly.
    pve1.run("ha-manager set vm:100 --state ignored").check()
    wait_for_service(cluster, "vm:100", state=None)
    assert "service vm:100 (pve1, ignored)" in pve1.run("ha-manager status").stdout
    assert pve1.run("qm stop 100").check().stdout == "" and running(cluster)["pve1"] == []


def test_maintenance_moves_guests_away_and_back(cluster: Lab) -> None:
    """A paused guest stays paused, and a request to migrate to the node in maintenance is dropped without an error."""
    pve1, pve2 = cluster["pve1"], cluster["pve2"]
    guest(cluster, "pve1", 100)
    add_to_ha(cluster, "vm:100")
    pve1.run("qm suspend 100").check()
    assert pve1.run(f"{MAINTENANCE} enable pve1").check().stdout == ""
    wait_for_service(cluster, "vm:100", state="started", node="pve2", maintenance_node="pve1")
    status = read_manager_status(pve1)
    assert status["node_status"] == {"pve1": "maintenance", "pve2": "online", "pve3": "online"}
    assert (
        status["node_request"]["pve1"] == {"maintenance": 1} and read_lrm_status(pve1, "pve1")["mode"] == "maintenance"
    )
    assert "\nlrm pve1 (maintenance mode, " in pve1.run("ha-manager status").stdout
    pve2.run("qm migrate 100 pve1 --online").check()
    wait_for_queue(cluster)
    wait_for_service(cluster, "vm:100", state="started", node="pve2", cmd=None)
    with hold_migrations(cluster):
        pve1.run(f"{MAINTENANCE} disable pve1").check()
        # The record forgets the node as soon as the guest starts to move back.
        wait_for_service(cluster, "vm:100", state="migrate", target="pve1", maintenance_node=None)
    wait_for_service(cluster, "vm:100", state="started", node="pve1")
    assert read_manager_status(pve1)["node_request"]["pve1"] == {}
    assert pve1.run("qm status 100").stdout == "status: paused\n"


def test_a_failed_migration_is_retried_indefinitely(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100, "ide2: local:iso/a.iso,media=cdrom\n")
    add_to_ha(cluster, "vm:100")
    pve1.run(f"{MAINTENANCE} enable pve1").check()
    attempts = set()

    def has_retried() -> bool:
        service = read_service(pve1, "vm:100")
        assert service["node"] == "pve1" and service["state"] in ("started", "migrate")
        attempts.update([service["uid"]] if service["state"] == "migrate" else [])
        return len(attempts) >= 3

    cluster.until(has_retried, "HA has tried three times", 180)
    assert running(cluster)["pve1"] == ["100"]
    # A requested state takes effect between two attempts.
    pve1.run("ha-manager set vm:100 --state stopped").check()
    wait_for_service(cluster, "vm:100", state="stopped", node="pve1", maintenance_node="pve1")


@pytest.mark.target("pve-9")
def test_rules_keep_guests_on_a_node_in_maintenance(cluster: Lab) -> None:
    """Negative affinity blocks a node in the preconditions. A strict node affinity must be read from rules.cfg."""
    pve1 = cluster["pve1"]
    for node, vmid in (("pve1", 100), ("pve2", 101), ("pve3", 102), ("pve1", 103)):
        guest(cluster, node, vmid)
    add_to_ha(cluster, "vm:100", "vm:101", "vm:102", "vm:103")
    pve1.run(
        "ha-manager rules add resource-affinity apart --affinity negative --resources vm:100,vm:101,vm:102"
    ).check()
    pve1.run("ha-manager rules add node-affinity home --nodes pve1 --strict 1 --resources vm:103").check()
    rules = pve1.read("/etc/pve/ha/rules.cfg")
    assert "resource-affinity: apart\n\taffinity negative\n\tresources vm:100,vm:101,vm:102\n" in rules
    assert "node-affinity: home\n\tnodes pve1\n\tresources vm:103\n\tstrict 1\n" in rules
    found = pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate")
    assert (found["allowed_nodes"], found["dependent-ha-resources"]) == ([], [])
    assert found["not_allowed_nodes"]["pve2"] == {
        "blocking-ha-resources": [{"sid": "vm:101", "cause": "resource-affinity"}]
    }
    refused = pve1.run("qm migrate 100 pve2 --online")
    assert refused.status != 0 and "cannot migrate resource 'vm:100' to node 'pve2'" in refused.stdout + refused.stderr
    pve1.run(f"{MAINTENANCE} enable pve1").check()
    for sid in ("vm:100", "vm:103"):
        wait_for_service(cluster, sid, state="started", node="pve1", maintenance_node="pve1")
    wait_for_queue(cluster)
    assert running(cluster)["pve1"] == ["100", "103"]
    # Such a guest can still be shut down.
    pve1.run("qm shutdown 100").check()
    wait_for_service(cluster, "vm:100", state="stopped", node="pve1")


@pytest.mark.target("pve-9")
def test_positive_affinity_moves_guests_together(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    for vmid in (100, 101):
        guest(cluster, "pve1", vmid)
    add_to_ha(cluster, "vm:100", "vm:101")
    pve1.run("ha-manager rules add resource-affinity together --affinity positive --resources vm:100,vm:101").check()
    assert pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate")["dependent-ha-resources"] == ["vm:101"]
    assert "also migrate resource 'vm:101'" in pve1.run("qm migrate 100 pve3 --online").check().stdout
    for sid in ("vm:100", "vm:101"):
        wait_for_service(cluster, sid, state="started", node="pve3")


@pytest.mark.target("pve-8")
def test_a_restricted_group_keeps_a_guest_on_a_node_in_maintenance(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    pve1.run("ha-manager groupadd home --nodes pve1 --restricted 1 && ha-manager add vm:100 --group home").check()
    assert "group: home\n\tnodes pve1\n" in pve1.read("/etc/pve/ha/groups.cfg") and "\trestricted 1\n" in pve1.read(
        "/etc/pve/ha/groups.cfg"
    )
    wait_for_service(cluster, "vm:100", state="started", running=1)
    assert sorted(pvesh_get(pve1, "/nodes/pve1/qemu/100/migrate")["allowed_nodes"]) == ["pve2", "pve3"]
    pve1.run(f"{MAINTENANCE} enable pve1").check()
    wait_for_service(cluster, "vm:100", state="started", node="pve1", maintenance_node="pve1")


@pytest.mark.target("pve-9")
def test_disarmed_ha_rejects_maintenance_and_drops_migrations(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    add_to_ha(cluster, "vm:100")
    pve1.run("ha-manager crm-command disarm-ha freeze").check()
    cluster.until(
        lambda: read_manager_status(pve1).get("disarm") == {"mode": "freeze", "state": "disarmed"},
        "HA is disarmed",
        120,
    )
    assert {read_lrm_status(pve1, name)["mode"] for name in cluster.node} == {"disarm"}
    assert "\nfencing disarmed, resource mode: freeze (CRM watchdog released)\n" in pve1.run("ha-manager status").stdout
    rejected = pve1.run(f"{MAINTENANCE} enable pve1 2>&1")
    assert rejected.status != 0
    assert "cannot enable maintenance mode for node 'pve1' - HA stack is disarmed" in rejected.stdout
    pve1.run(f"{MAINTENANCE} disable pve1 && qm migrate 100 pve2 --online").check()
    wait_for_queue(cluster)
    assert not read_manager_status(pve1).get("node_request", {}).get("pve1")
    wait_for_service(cluster, "vm:100", state="freeze", node="pve1", cmd=["migrate", "pve2", {}])
    # The migration is dropped when the service thaws.
    pve1.run("ha-manager crm-command arm-ha").check()
    wait_for_service(cluster, "vm:100", state="started", node="pve1", running=1, cmd=None)
    assert "disarm" not in read_manager_status(pve1)


@pytest.mark.target("pve-9")
def test_guests_are_managed_directly_while_ha_ignores_them(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)
    add_to_ha(cluster, "vm:100")
    pve1.run("ha-manager crm-command disarm-ha ignore").check()
    cluster.until(
        lambda: read_manager_status(pve1).get("disarm") == {"mode": "ignore", "state": "disarmed"},
        "HA is disarmed",
        120,
    )
    assert "migration finished successfully" in pve1.run("qm migrate 100 pve2 --online", timeout=120).check().stdout
    wait_for_service(cluster, "vm:100", state="started", node="pve1", running=None)
    pve1.run("ha-manager crm-command arm-ha").check()
    wait_for_service(cluster, "vm:100", state="started", node="pve2", running=1)


def test_services_are_frozen_while_the_lrm_is_stopped(cluster: Lab) -> None:
    pve2 = cluster["pve2"]
    guest(cluster, "pve2", 100)
    add_to_ha(cluster, "vm:100")
    pve2.run("systemctl stop pve-ha-lrm", timeout=120).check()
    assert read_service(pve2, "vm:100")["state"] == "freeze" and running(cluster)["pve2"] == ["100"]
    assert '"mode":"restart"' in pve2.read("/etc/pve/nodes/pve2/lrm_status")
    pve2.run("systemctl start pve-ha-lrm").check()
    wait_for_service(cluster, "vm:100", state="started", node="pve2", running=1)


def test_a_guest_that_cannot_start_enters_the_error_state(cluster: Lab) -> None:
    """Only the state `disabled` clears the error."""
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100, "# broken\nargs: -no-such-option\n", start=False)
    pve1.run("ha-manager add vm:100 --max_restart 0 --max_relocate 0").check()
    wait_for_service(cluster, "vm:100", state="error", node="pve1")
    for command in ("qm start 100", "qm migrate 100 pve2", "ha-manager set vm:100 --state ignored"):
        refused = pve1.run(command)
        assert (
            refused.status != 0
            and "in error state, must be disabled and fixed first" in refused.stdout + refused.stderr
        )
    pve1.run("ha-manager set vm:100 --state disabled").check()
    wait_for_service(cluster, "vm:100", state="stopped")
