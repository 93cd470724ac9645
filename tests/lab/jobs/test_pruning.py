"""A plan counts the backups that real Proxmox VE deletes, and vzdump deletes no further ones without that plan."""

from __future__ import annotations

import re

import pytest

from lab import real
from lab.cluster import Lab
from lab.descriptions import description
from lab.guest_support import guest
from lab.node import Node

pytestmark = [pytest.mark.lab, pytest.mark.real]

STORAGE = """
[[storage]]
id = "dumps"
type = "dir"
path = "/srv/dumps"
is_mountpoint = false
content = ["backup"]
{storage_retention}
"""
JOB = """
[[backup]]
id = "nightly"
storage = "dumps"
schedule = "{schedule}"
guests = [100]
{retention}
"""
# Guest 101 is in no job. One backup of guest 100 is protected, one is renamed, and one is that of an earlier container.
ADD_BACKUPS = """
    set -e
    cd /srv/dumps/dump
    for day in $(seq -w 30); do
        echo data | tee vzdump-qemu-100-2025_01_$day-21_00_00.vma.zst >vzdump-qemu-101-2025_01_$day-21_00_00.vma.zst
    done
    touch vzdump-qemu-100-2025_01_20-21_00_00.vma.zst.protected vzdump-qemu-100-before-upgrade.vma.zst
    for day in 1 2 3 4 5 6; do touch vzdump-lxc-100-2024_01_0$day-21_00_00.tar.zst; done
"""
# The scheduler runs a job in the same way (run_jobs in PVE::Jobs).
RUN_JOB = """perl -MPVE::Jobs -MPVE::RPCEnvironment -e '
    PVE::RPCEnvironment->setup_default_cli_env();
    PVE::Jobs::VZDump->run(PVE::Cluster::cfs_read_file("jobs.cfg")->{ids}{nightly}, "nightly")'"""
RUN_MANUALLY = "vzdump 100 --storage dumps"


def describe(retention: str | None, *, storage_retention: str = "", schedule: str = "yearly") -> str:
    """Return a node with a storage, and with a job unless its `retention` is None."""
    tables = STORAGE.format(storage_retention=storage_retention)
    if retention is not None:
        tables += JOB.format(retention=retention, schedule=schedule)
    return description(real.get_target(), 1, tables=tables)


def list_pruned_backups(node: Node, options: str) -> set[str]:
    dry_run = node.run(f"pvesm prune-backups dumps --dry-run --vmid 100 --type qemu {options}").check().stdout
    return set(re.findall(r"(?m)^(\S+) .* remove$", dry_run))


def test_a_lower_retention_is_counted_like_the_dry_run_and_needs_a_plan() -> None:
    with Lab(describe("keep_last = 25")) as lab:
        node = lab["pve1"]
        lab.apply("pve1").expect(0)
        for number in (100, 101):
            guest(lab, "pve1", number, memory=64, start=False)
        lab.apply("pve1").expect(0)
        node.run(ADD_BACKUPS).check()
        pruned_today = list_pruned_backups(node, "--keep-last 25")
        lost = list_pruned_backups(node, "--keep-last 3 --keep-weekly 2") - pruned_today
        assert (len(pruned_today), len(lost)) == (4, 20)

        lab.rebuild(describe("keep_last = 3\nkeep_weekly = 2"))
        lab.carry("pve1")
        assert "job/nightly/backups # TODO by plan" in lab.apply("pve1").expect(0).stdout
        assert "\tprune-backups keep-last=25\n" in node.read("/etc/pve/jobs.cfg")
        assert lab.call("pve1", "verify", "--only", "backup").failure_ids == ["pruning.withheld|thing=job/nightly"]
        lab.call("pve1", "plan", "/root/plan").expect(2)
        assert re.findall(r"(?m)^removal job/nightly/backups: .* (\d+)$", node.read("/root/plan")) == [str(len(lost))]

        node.run("touch /srv/dumps/dump/vzdump-qemu-100-2025_01_31-21_00_00.vma.zst").check()
        lab.call("pve1", "apply", "--plan", "/root/plan").expect(0)
        assert "\tprune-backups keep-last=3,keep-weekly=2\n" in node.read("/etc/pve/jobs.cfg")

        lab.rebuild(describe("keep_last = 10\nkeep_weekly = 2"))
        lab.carry("pve1")
        assert lab.apply("pve1").expect(0).changes == 1
        lab.call("pve1", "verify", "--only", "backup").expect(0)


def add_guest_with_backups(lab: Lab, *years: int) -> None:
    lab.apply("pve1").expect(0)
    guest(lab, "pve1", 100, memory=64, start=False)
    for year in years:
        lab["pve1"].run(f"echo data >/srv/dumps/dump/vzdump-qemu-100-{year}_01_01-21_00_00.vma.zst").check()


def list_backups(node: Node) -> set[str]:
    return set(node.run("pvesm list dumps --vmid 100 | grep -o 'vzdump-[^ ]*'").check().stdout.split())


def count_deleted_backups(node: Node, command: str) -> int:
    """Make one backup with the command, and return the number of backups that it has pruned."""
    before = list_backups(node)
    node.run(command).check()
    after = list_backups(node)
    assert len(after - before) == 1
    return len(before - after)


def apply_without_consent(lab: Lab, text: str) -> list[str]:
    """Return the removals that wait for a plan."""
    lab.rebuild(text)
    lab.carry("pve1")
    return re.findall(r"(\S+) # TODO by plan", lab.apply("pve1").expect(0).stdout)


def apply_with_consent(lab: Lab) -> None:
    lab.call("pve1", "plan", "/root/plan").expect(2)
    lab.call("pve1", "apply", "--plan", "/root/plan").expect(0)
    for step in ("storage", "backup"):
        lab.call("pve1", "verify", "--only", step).expect(0)


def test_the_first_run_of_a_new_job_deletes_a_backup_only_after_consent() -> None:
    with Lab(describe(None)) as lab:
        node = lab["pve1"]
        add_guest_with_backups(lab, 2024)
        assert list_pruned_backups(node, "--keep-last 1") == set()

        assert apply_without_consent(lab, describe("keep_last = 1")) == ["job/nightly/backups"]
        assert count_deleted_backups(node, RUN_JOB) == 0
        apply_with_consent(lab)
        assert count_deleted_backups(node, RUN_JOB) == 2

        assert apply_without_consent(lab, describe("keep_last = 2", schedule="1-1 3:00")) == []
        assert count_deleted_backups(node, RUN_JOB) == 0
        assert apply_without_consent(lab, describe("keep_last = 2", schedule="1,7-1 3:00")) == ["job/nightly/backups"]
        assert "\tschedule 1-1 3:00\n" in node.read("/etc/pve/jobs.cfg")


def test_the_retention_of_a_storage_deletes_a_backup_only_after_consent() -> None:
    with Lab(describe(None)) as lab:
        node = lab["pve1"]
        add_guest_with_backups(lab, 2022, 2023, 2024)
        assert list_pruned_backups(node, "--keep-last 3") == set()

        limit = "keep_last = 3"
        assert apply_without_consent(lab, describe(None, storage_retention=limit)) == ["storage/dumps/backups"]
        assert count_deleted_backups(node, RUN_MANUALLY) == 0
        assert apply_without_consent(lab, describe("", storage_retention=limit)) == ["storage/dumps/backups"]
        assert count_deleted_backups(node, RUN_JOB) == 0
        apply_with_consent(lab)
        assert count_deleted_backups(node, RUN_JOB) == 3

        assert apply_without_consent(lab, describe("", storage_retention="keep_last = 5")) == []
        assert count_deleted_backups(node, RUN_JOB) == 0
        assert count_deleted_backups(node, RUN_MANUALLY) == 0
