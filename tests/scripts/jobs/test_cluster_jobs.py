"""Datacenter options and backup jobs, with and without job IDs."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

JOBS = """
[datacenter]
language = "ru"
migration_network = "10.0.0.0/24"

[[backup]]
id = "nightly"
storage = "local"
time = "21:05"
days = ["sat", "mon"]
exclude = [102, 101]
keep_last = 7
"""


def list_write_calls(box: Sandbox) -> list[list[str]]:
    return [words[:3] for words in box.calls("pvesh")]


def test_options_and_named_backup_jobs_are_changed_only_when_they_differ(make: Make) -> None:
    box = make(support.ONE.format(target="alt-p11") + JOBS.replace("days =", 'comment = "Каждую ночь"\ndays ='))
    support.apply(box).expect(0)
    assert "schedule mon,sat 21:05" in box.read("/etc/pve/jobs.cfg")
    # The next apply records this guest, so that its exclusion can be restored.
    box.put("/etc/pve/nodes/pve1/qemu-server/102.conf", "smbios1: uuid=00000000-0000-4000-8000-000000000102\n")
    box.forget_calls()
    # PVE reformats both files on the next write, which here adds settings that are not described.
    box.run(
        "pvesh set /cluster/options --keyboard en-us; pvesh create /cluster/backup --id own --all 1 --schedule 1:00"
    ).check()
    box.forget_calls()
    assert support.apply(box).expect(0).changes == 0
    assert "not in the description, left unchanged: options/keyboard\n" in support.verify(box).expect(0).stdout
    assert list_write_calls(box) == []
    box.run(
        "pvesh set /cluster/options --migration type=insecure; pvesh set /cluster/backup/nightly --exclude 101"
    ).check()
    box.forget_calls()
    assert "migration=type=insecure" in support.check(box).expect(2).stdout
    assert support.apply(box).expect(0).changes == 2
    assert "migration: network=10.0.0.0/24,type=insecure" in box.read("/etc/pve/datacenter.cfg")
    assert "\texclude 101,102\n" in box.read("/etc/pve/jobs.cfg")


@pytest.mark.weekly
def test_a_backup_job_without_an_id_is_not_duplicated(make: Make) -> None:
    """Before PVE 7.1, jobs have no ID, and PVE would silently create a second job."""
    box = make(support.ONE.format(target="alt-p9") + JOBS)
    support.apply(box).expect(0)
    assert box.read("/etc/pve/vzdump.cron").count("root vzdump") == 1
    box.forget_calls()
    assert support.apply(box).expect(0).changes == 0
    support.verify(box).expect(0)
    assert list_write_calls(box) == []
