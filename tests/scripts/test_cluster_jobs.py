"""The cluster's options and backup jobs, with and without names."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from . import support
from .conftest import Make

pytestmark = [pytest.mark.sandbox, pytest.mark.ci]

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


def writes(box: Sandbox) -> list[list[str]]:
    return [words[:3] for words in box.calls("pvesh")]


def test_options_and_jobs_with_names(make: Make) -> None:
    box = make(support.ONE.format(target="alt-p11") + JOBS.replace("days =", 'comment = "Каждую ночь"\ndays ='))
    support.apply(box).expect(0)
    assert "schedule mon,sat 21:05" in box.read("/etc/pve/jobs.cfg")
    box.forget_calls()
    # PVE spells both otherwise from the next write on, and somebody adds what is not described.
    box.run(
        "pvesh set /cluster/options --keyboard en-us; pvesh create /cluster/backup --id own --all 1 --schedule 1:00"
    ).check()
    box.forget_calls()
    assert support.apply(box).expect(0).changes == 0
    assert "not in the description, left unchanged: options/keyboard\n" in support.verify(box).expect(0).stdout
    assert writes(box) == []
    box.run(
        "pvesh set /cluster/options --migration type=insecure; pvesh set /cluster/backup/nightly --exclude 101"
    ).check()
    box.forget_calls()
    assert "migration=type=insecure" in support.check(box).expect(2).stdout
    assert support.apply(box).expect(0).changes == 2
    assert "migration: network=10.0.0.0/24,type=insecure" in box.read("/etc/pve/datacenter.cfg")
    assert "\texclude 101,102\n" in box.read("/etc/pve/jobs.cfg")


def test_jobs_without_names(make: Make) -> None:
    """Before PVE 7.1 a second run would make a second job, and says nothing of it."""
    box = make(support.ONE.format(target="alt-p9") + JOBS)
    support.apply(box).expect(0)
    assert box.read("/etc/pve/vzdump.cron").count("root vzdump") == 1
    box.forget_calls()
    assert support.apply(box).expect(0).changes == 0
    support.verify(box).expect(0)
    assert writes(box) == []
