"""Changed and deleted keys of a backup job. PVE accepts some keys only together with others."""

from __future__ import annotations

import re

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.nodes import Nodes, describe_nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

JOB = """
[[backup]]
id = "nightly"
storage = "local"
time = "21:05"
mode = "stop"
keep_last = 7
"""


@pytest.mark.parametrize("pve", ["7.1-5", "7.4-3"])
def test_apply_corrects_a_changed_key_of_a_backup_job(make: Make, pve: str) -> None:
    notes = 'notes_template = "{{guestname}}"\n' if pve == "7.4-3" else ""
    box = make(support.ONE.format(target="pve-7") + JOB + notes)
    box.set_pve_version(pve)
    support.apply(box).expect(0)
    box.run("sed -i 's/mode stop/mode suspend/; s/{{guestname}}/{{node}}/' /etc/pve/jobs.cfg").check()
    support.apply(box).expect(0)
    assert "\tmode stop\n" in box.read("/etc/pve/jobs.cfg")
    assert support.check(box).expect(0).changes == 0


def test_a_new_job_keeps_existing_backups_until_a_plan_prunes_them(make: Make) -> None:
    box = make(support.ONE.format(target="pve-9") + JOB.replace("keep_last = 7\n", ""))
    support.apply(box).expect(0)
    box.run("pvesh delete /cluster/backup/nightly && pvesm set local --prune-backups keep-last=2").check()
    box.run("mkdir -p /etc/pve/local/qemu-server && echo 'memory: 512' >/etc/pve/local/qemu-server/100.conf").check()
    for day in range(1, 6):
        box.put(f"/var/lib/vz/dump/vzdump-qemu-100-2025_01_0{day}-21_00_00.vma.zst", "data\n")

    for _ in range(2):
        assert "job/nightly/backups # TODO by plan" in support.apply(box, "--only", "backup").expect(0).stdout
        assert "\tprune-backups keep-all=1\n" in box.read("/etc/pve/jobs.cfg")
    assert "id: pruning.withheld" in support.run(box, "verify", "--only", "backup").expect(1).stdout

    support.run(box, "plan", "/root/plan", "--only", "backup").expect(2)
    assert re.search(r"\nremoval job/nightly/backups: .* 3\n", box.read("/root/plan"))
    box.run("rm /var/lib/vz/dump/*").check()
    support.apply(box, "--plan", "/root/plan", "--only", "backup").expect(0)
    assert "prune-backups" not in box.read("/etc/pve/jobs.cfg")
    assert not box.read("/etc/pve/pvegen-unpruned").strip()


def test_a_plan_unsets_deleted_keys_and_widens_the_job(make: Make) -> None:
    head = support.ONE.format(target="pve-9")
    box = make(head + JOB + '[datacenter]\nkeyboard = "de"\nlanguage = "de"\n')
    support.apply(box).expect(0)
    box.run("pvesh set /cluster/backup/nightly --vmid 100").check()
    box.put(support.PLACE, support.build(head + JOB.replace('mode = "stop"\n', ""))["pve1"])
    support.run(box, "plan", "/root/plan").expect(2)
    assert "\nchange backup removal job/nightly/guest-selection\n" in box.read("/root/plan")
    support.apply(box, "--plan", "/root/plan").expect(0)
    options = box.read("/etc/pve/jobs.cfg") + box.read("/etc/pve/datacenter.cfg")
    assert "\tall 1\n" in options and not re.search("vmid|mode|keyboard|language", options)
    assert "key " not in box.read("/etc/pve/pvegen-described")


@pytest.mark.weekly
def test_a_plan_counts_the_backups_on_another_nodes_local_storage() -> None:
    with Nodes(describe_nodes("pve-9", 2, tables=JOB), system="pve-9:iso-lvm") as nodes:
        nodes.form()
        other = nodes["pve2"]
        other.run(
            "mkdir -p /etc/pve/local/qemu-server && echo 'memory: 512' >/etc/pve/local/qemu-server/100.conf"
        ).check()
        for day in range(1, 6):
            other.put(f"/var/lib/vz/dump/vzdump-qemu-100-2025_01_0{day}-21_00_00.vma.zst", "data\n")
        nodes.rebuild(describe_nodes("pve-9", 2, tables=JOB.replace("keep_last = 7", "keep_last = 1")))
        nodes.call("pve1", "plan", "/root/plan", "--only", "backup").expect(2)
        assert re.search(r"\nremoval job/nightly/backups: .* 4\n", nodes["pve1"].read("/root/plan"))


def test_only_a_plan_resets_the_deleted_keys_that_limit_a_job(make: Make) -> None:
    described = support.ONE.format(target="pve-9") + JOB
    box = make(described)
    support.apply(box).expect(0)
    box.run("mkdir -p /etc/pve/local/qemu-server && echo 'memory: 512' >/etc/pve/local/qemu-server/100.conf").check()
    box.put(support.PLACE, support.build(described + "enabled = false\nexclude = [100]\n")["pve1"])
    support.apply(box, "--only", "backup").expect(0)
    described = described.replace("21:05", "22:05")
    box.put(support.PLACE, support.build(described)["pve1"])
    assert "job/nightly/enabled,exclude # TODO by plan" in support.apply(box, "--only", "backup").expect(0).stdout
    assert "\tenabled 0\n" in box.read("/etc/pve/jobs.cfg") and "\texclude 100\n" in box.read("/etc/pve/jobs.cfg")
    assert "id: thing.not_reset" in support.run(box, "verify", "--only", "backup").expect(1).stdout

    support.run(box, "plan", "/root/plan", "--only", "backup").expect(2)
    assert "\nchange backup removal job/nightly/enabled,exclude\n" in box.read("/root/plan")
    support.apply(box, "--plan", "/root/plan", "--only", "backup").expect(0)
    assert not re.search("enabled 0|exclude", box.read("/etc/pve/jobs.cfg"))
    assert "key job/nightly e" not in box.read("/etc/pve/pvegen-described")


def add_guest_with_a_backup(box: Sandbox) -> None:
    box.run("mkdir -p /etc/pve/local/qemu-server && echo 'memory: 512' >/etc/pve/local/qemu-server/100.conf").check()
    box.put("/var/lib/vz/dump/vzdump-qemu-100-2025_01_01-21_00_00.vma.zst", "data\n")


def test_a_renamed_job_never_runs_beside_the_old_one(make: Make) -> None:
    head = support.ONE.format(target="pve-9")
    box = make(head + JOB)
    support.apply(box).expect(0)
    add_guest_with_a_backup(box)
    box.put(support.PLACE, support.build(head + JOB.replace("nightly", "daily"))["pve1"])
    assert "job/daily/backups # TODO by plan" in support.apply(box, "--only", "backup").expect(0).stdout
    assert re.findall(r"vzdump: (.*)", box.read("/etc/pve/jobs.cfg")) == ["nightly"]

    support.run(box, "plan", "/root/plan").expect(2)
    assert re.findall(r"(?m)^change \S+ removal (.*)", box.read("/root/plan")) == ["job/nightly"]
    support.apply(box, "--plan", "/root/plan").expect(0)
    assert re.findall(r"vzdump: (.*)", box.read("/etc/pve/jobs.cfg")) == ["daily"]


@pytest.mark.weekly
def test_a_plan_reads_the_retention_in_another_nodes_vzdump_conf() -> None:
    with Nodes(describe_nodes("pve-9", 2), system="pve-9:iso-lvm") as nodes:
        nodes.form()
        add_guest_with_a_backup(nodes["pve2"])
        nodes["pve2"].put("/etc/vzdump.conf", "prune-backups: keep-last=1\n")
        nodes.rebuild(describe_nodes("pve-9", 2, tables=JOB.replace("keep_last = 7\n", "")))
        nodes.call("pve1", "plan", "/root/plan", "--only", "backup").expect(2)
        assert re.search(r"\nremoval job/nightly/backups: .* 1\n", nodes["pve1"].read("/root/plan"))
