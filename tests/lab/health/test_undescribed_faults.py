"""A real cluster whose Ceph, HA and jobs were set up with Proxmox's own commands. The description has none of them."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message

from lab import real, states
from lab.ceph import NODES, CephLab, get_disk_path
from lab.container import TIME_SOURCE
from lab.descriptions import description
from lab.guest_support import guest, wait_for_service
from lab.storage_reports import wait_for_report_expiry

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.xdist_group("undescribed-faults")]

SET_UP = """
    set -e
    pveceph mgr create || test -d /var/lib/ceph/mgr/ceph-pve1
    pveceph pool create guests --pg_num 8
    mkdir /srv/usb && mount -t tmpfs usb /srv/usb
    pvesm add dir usb --path /srv/usb --content backup --is_mountpoint 1 --nodes pve1
    pvesh create /cluster/backup --id nightly --schedule yearly --all 1 --storage usb
    ha-manager add vm:100 --state stopped --max_restart 0 --max_relocate 0
"""


@pytest.fixture(scope="module")
def nodes() -> Iterator[CephLab]:
    text = description(real.get_target(), len(NODES))
    with CephLab(text, state=states.state(text, states.formed_by_pvecm)) as lab:
        lab.until_whole()
        for name in NODES:
            lab.apply(name).expect(0)
        lab["pve1"].run("pveceph init --network 10.0.0.0/24 && pveceph mon create", timeout=300).check()
        for name in NODES:
            lab[name].run(f"pveceph osd create $(realpath {get_disk_path(name)})", timeout=300).check()
        guest(lab, "pve1", 100, memory=64, start=False)
        lab["pve1"].run(SET_UP, timeout=300).check()
        lab.wait_until_healthy()
        yield lab


def list_faults(nodes: CephLab) -> list[str]:
    """Returns the keys of the failures in pve1's step `health`."""
    run = nodes.call("pve1", "verify", "--only", "health")
    run.expect(1 if run.failure_ids else 0)
    return [failure.split("|")[0] for failure in run.failure_ids]


def test_the_working_cluster_passes_and_verify_names_what_it_has_tested(nodes: CephLab) -> None:
    for name in NODES:
        assert "Not tested" not in nodes.verify(name).expect(0).stdout
    areas = ", services, quorum, disks, packages, the address at boot, Ceph, HA, backup jobs, storages, the time source"
    assert has_script_message(nodes.verify("pve1").stdout, "closing.tested", areas=areas)


def test_an_osd_that_is_down_fails(nodes: CephLab) -> None:
    nodes.stop_daemon("osd", "pve2")
    nodes.until(lambda: "OSD_DOWN" in nodes.ceph("health", "detail"), "Ceph has noticed the OSD", 120)
    assert "ceph.osds_down" in list_faults(nodes)
    nodes.start_daemons()
    nodes.wait_until_healthy()
    assert list_faults(nodes) == []


def test_an_ha_resource_in_error_fails(nodes: CephLab) -> None:
    node = nodes["pve1"]
    node.run("echo 'args: -no-such-option' >>/etc/pve/qemu-server/100.conf").check()
    node.run("ha-manager set vm:100 --state started").check()
    wait_for_service(nodes, "vm:100", state="error")
    assert list_faults(nodes) == ["ha.error"]
    node.run("ha-manager set vm:100 --state disabled").check()
    wait_for_service(nodes, "vm:100", state="stopped")
    assert list_faults(nodes) == []


@pytest.mark.parametrize(
    ("damage", "fault", "repair"),
    [
        ("umount /srv/usb", "storage.inactive_target", "mount -t tmpfs usb /srv/usb"),
        (
            "pvesh set /nodes/pve1/network/vmbr0 --type bridge --cidr 10.0.0.99/24",
            "health.address",
            "pvesh delete /nodes/pve1/network",
        ),
        (
            f"mv {TIME_SOURCE} /root/ && systemctl restart chrony",
            "health.time",
            f"mv /root/*.sources {TIME_SOURCE} && systemctl restart chrony",
        ),
    ],
    ids=["backup storage", "address", "time source"],
)
def test_a_fault_fails_until_its_repair(nodes: CephLab, damage: str, fault: str, repair: str) -> None:
    nodes["pve1"].run(damage).check()
    if fault.startswith("storage."):
        wait_for_report_expiry(nodes["pve1"], "usb")
    assert list_faults(nodes) == [fault]
    nodes["pve1"].run(repair).check()
    assert list_faults(nodes) == []


def test_a_replication_job_that_keeps_failing_fails(nodes: CephLab) -> None:
    """The lab has no ZFS, and a job for a diskless guest fails at each run."""
    node = nodes["pve1"]
    node.run("printf 'local: 100-0\\n\\ttarget pve2\\n\\tschedule yearly\\n' >/etc/pve/replication.cfg").check()
    assert list_faults(nodes) == []
    for _ in range(3):
        node.run("pvesr run --id 100-0", timeout=120)
    assert list_faults(nodes) == ["replication.last_runs"]
    node.run("pvesr disable 100-0").check()
    assert list_faults(nodes) == []
