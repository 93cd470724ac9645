"""Scheduled backup jobs of real Proxmox VE are judged by guest, also if the description does not have them."""

from __future__ import annotations

import re

import pytest
from helpers.messages import has_script_message

from lab import real
from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import guest, read_json
from lab.node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real]

SET_UP = """
    set -e
    pvesm add dir dumps --path /srv/dumps --content backup
    mkdir /srv/usb && mount -t tmpfs usb /srv/usb
    pvesm add dir usb --path /srv/usb --content backup --is_mountpoint 1
    umount /srv/usb
    pvesh create /pools --poolid shop && pvesh set /pools/shop --vms 102
    qm set 100 --lock snapshot
"""
JOBS = {
    "database": "--storage dumps --vmid 100,101",  # fails for the locked guest 100
    "deleted": "--storage dumps --vmid 999",  # fails without a guest on this node
    "offsite": "--storage usb --pool shop",  # fails before it names a guest
    "web": "--storage dumps --all 1 --exclude 100,102,103",  # succeeds
}


def read_state(node: Node, job: str) -> dict[str, str]:
    return dict(read_json(node, f"/var/lib/pve-manager/jobs/vzdump-{job}.json"))


def start_jobs(lab: Lab, *jobs: str) -> None:
    """Have the scheduler start each of these jobs once more."""
    node = lab["pve1"]
    earlier = {job: read_state(node, job).get("upid") for job in jobs}
    for job in jobs:
        node.run(f"pvesh set /cluster/backup/{job} --schedule '*/1'").check()
    for job in jobs:
        lab.until(lambda job=job: read_state(node, job).get("upid") not in (None, earlier[job]), f"{job} starts", 180)
        node.run(f"pvesh set /cluster/backup/{job} --schedule yearly").check()


def wait_for_result(lab: Lab, job: str) -> str:
    lab.until(lambda: read_state(lab["pve1"], job)["state"] == "stopped", f"{job} has ended", 180)
    return read_state(lab["pve1"], job)["msg"]


def find_unsaved_guests(lab: Lab) -> dict[str, str]:
    """Return the guests that verify names for each failed job."""
    run = lab.call("pve1", "verify", "--only", "health").expect(1)
    return dict(re.findall(r"not ok .* backup job (\S+) on pve1 .*: (.*)", run.stdout))


def test_a_failed_job_counts_until_each_of_its_guests_is_saved() -> None:
    with Lab(description(real.get_target(), 1)) as lab:
        node = lab["pve1"]
        lab.apply("pve1").expect(0)
        for number in (100, 101, 102, 103):
            guest(lab, "pve1", number, memory=64, start=False)
        assert has_script_message(lab.verify("pve1").expect(0).stdout, "backup.no_job", guests="100, 101, 102, 103")

        node.run(SET_UP).check()
        for job, options in JOBS.items():
            node.run(f"pvesh create /cluster/backup --id {job} --schedule yearly {options}").check()
        start_jobs(lab, *JOBS)
        results = {job: wait_for_result(lab, job) for job in JOBS}
        assert [job for job, result in results.items() if result == "OK"] == ["web"], results
        assert "storage 'usb'" in results["offsite"]
        assert find_unsaved_guests(lab) == {"database": "100", "offsite": "102"}

        node.run("qm unlock 100 && vzdump 100 --storage local && vzdump 101 102 --storage dumps").check()
        assert find_unsaved_guests(lab) == {"database": "100", "offsite": "102"}
        node.run("mount -t tmpfs usb /srv/usb && vzdump 102 --storage usb").check()
        assert find_unsaved_guests(lab) == {"database": "100"}

        # The next run waits for the global lock of vzdump.
        node.run("systemd-run --unit vzdump-lock flock /var/run/vzdump.lock sleep infinity").check()
        start_jobs(lab, "database")
        assert find_unsaved_guests(lab) == {"database": "100"}
        node.run("systemctl stop vzdump-lock").check()
        assert wait_for_result(lab, "database") == "OK"
        assert lab.verify("pve1").expect(1).failure_ids == ["backup.missing_guest|id=deleted|guest=999"]
        node.run("pvesh delete /cluster/backup/deleted").check()
        assert not has_script_message(lab.verify("pve1").expect(0).stdout, "backup.no_job")
