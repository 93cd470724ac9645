"""The changes that Proxmox VE makes to other objects when a guest starts, stops, moves or is destroyed."""

from collections.abc import Iterator

import pytest
from lab.cluster import Lab
from lab.guest_support import add_replication_job, guest, wait_for_service

from .support import ON_CLUSTER, pvesh_get

pytestmark = ON_CLUSTER

JOB = "pvesh create /cluster/backup --storage local --schedule yearly --id"


@pytest.fixture
def referenced(cluster: Lab) -> Iterator[Lab]:
    """Yields a cluster with two stopped guests, which permissions and backup jobs refer to."""
    pve1 = cluster["pve1"]
    saved = {name: pve1.run(f"cat /etc/pve/{name}").stdout for name in ("user.cfg", "jobs.cfg")}
    pve1.run("pveum groupadd owners").check()
    for number in (100, 101):
        guest(cluster, "pve1", number, memory=64, start=False)
        pve1.run(f"pveum aclmod /vms/{number} --groups owners --roles PVEVMAdmin").check()
    pve1.run(f"{JOB} both --vmid 100,101 && {JOB} single --vmid 100 && {JOB} rest --all 1 --exclude 100").check()
    yield cluster
    for name, text in saved.items():
        pve1.run(f"cat >/etc/pve/{name}", stdin=text).check()


def test_destroy_drops_permissions_and_only_a_purge_shortens_backup_jobs(referenced: Lab) -> None:
    pve1 = referenced["pve1"]
    pve1.run("qm destroy 101").check()
    assert "/vms/101" not in pve1.read("/etc/pve/user.cfg") and "/vms/100" in pve1.read("/etc/pve/user.cfg")
    assert "\tvmid 100,101\n" in pve1.read("/etc/pve/jobs.cfg")
    pve1.run("qm destroy 100 --purge").check()
    jobs = pve1.read("/etc/pve/jobs.cfg")
    assert "\tvmid 101\n" in jobs and "vzdump: rest" in jobs and "single" not in jobs and "exclude" not in jobs


@pytest.mark.target("pve-9")
def test_ha_resource_follows_its_guest_and_a_purge_shortens_the_rules(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    for number in (100, 101):
        guest(cluster, "pve1", number, memory=64, start=False)
        pve1.run(f"ha-manager add vm:{number} --state stopped").check()
    pve1.run("ha-manager rules add node-affinity home --resources vm:100,vm:101 --nodes pve1").check()
    for verb, state, status, is_running in (("start", "started", "running", 1), ("stop", "stopped", "stopped", None)):
        pve1.run(f"qm {verb} 100").check()
        wait_for_service(cluster, "vm:100", state=state, running=is_running)
        assert f"vm: 100\n\tstate {state}\n" in pve1.read("/etc/pve/ha/resources.cfg")
        assert pvesh_get(cluster["pve2"], "/nodes/pve1/qemu/100/status/current")["status"] == status
    assert "purge" in pve1.run("qm destroy 100").stderr
    pve1.run("qm destroy 100 --purge").check()
    assert "100" not in pve1.read("/etc/pve/ha/resources.cfg")
    assert "\tresources vm:101\n" in pve1.read("/etc/pve/ha/rules.cfg")
    pve1.run("ha-manager remove vm:101").check()
    assert "home" not in pve1.read("/etc/pve/ha/rules.cfg")


def test_migration_reverses_replication_and_a_purge_deletes_it(cluster: Lab) -> None:
    pve1, pve2, path = cluster["pve1"], cluster["pve2"], "/etc/pve/replication.cfg"
    guest(cluster, "pve1", 100, memory=64, start=False)
    add_replication_job(cluster, 100, "pve1", "pve2")
    pve1.run("qm migrate 100 pve2").check()
    assert "\ttarget pve1\n" in pve1.read(path) and "\tsource pve2\n" in pve1.read(path)
    assert "replication job" in pve2.run("qm destroy 100").stderr
    pve2.run("qm destroy 100 --purge").check()
    assert "100-0" not in pve2.read(path)
