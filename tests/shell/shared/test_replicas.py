"""The age of a guest's replica, from the names of its snapshots."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers.library_support import AWKS, run_library, write_files

NOW = 1_800_000_000
JOBS = "local: 100-0\n\ttarget pve2\n\nlocal: 100-1\n\ttarget pve3\n\tdisable\n\nlocal: 1000-0\n\ttarget pve2\n\tdisable 1\n"


@pytest.mark.parametrize("awk", AWKS)
def test_the_replica_is_as_old_as_the_last_snapshot_of_its_oldest_disk(awk: str) -> None:
    generator = random.Random(1)
    others = ["tank/vm-100-disk-0@daily", "tank/vm-1000-disk-0@__replicate_1000-0_5__", "tank/a__replicate_100-0_5__"]
    assert run_library("get_replica_time 100", "\n".join(others), awk=awk) == []
    for _ in range(10):
        disks = [generator.sample(range(NOW), generator.randint(1, 3)) for _ in range(generator.randint(1, 3))]
        names = [
            f"my_pool/vm-100-disk-{disk}@__replicate_100-{job}_{time}__"
            for disk, times in enumerate(disks)
            for job, time in enumerate(times)
        ]
        lines = generator.sample([*names, *others], len(names) + len(others))
        assert run_library("get_replica_time 100", "\n".join(lines), awk=awk) == [str(min(map(max, disks)))]


@pytest.mark.parametrize(
    ("arguments", "sentence"),
    [
        (f"pve2 {NOW + 600}", "The replica on pve2 is 0 min old."),
        (f"pve2 {NOW - 7199}", "The replica on pve2 is 119 min old."),
        (f"pve2 {NOW - 7200}", "The replica on pve2 is 2 hours old."),
        (f"pve3 {NOW - 40 * 86400}", "The replica on pve3 is 40 days old, and its job is disabled."),
        ("pve2 ''", "No replication snapshot was found on pve2, so the replica may be missing."),
    ],
)
def test_the_age_has_a_fitting_unit_and_names_a_disabled_job(tmp_path: Path, arguments: str, sentence: str) -> None:
    write_files(tmp_path, {"replication.cfg": JOBS})
    assert run_library(f"date() {{ echo {NOW}; }}\nformat_replica_age 100 {arguments}", pve=tmp_path) == [sentence]


def test_only_the_jobs_of_the_guest_are_disabled(tmp_path: Path) -> None:
    write_files(tmp_path, {"replication.cfg": JOBS})
    commands = "format_replication_stop 100; format_replication_stop 10"
    assert run_library(commands, pve=tmp_path) == ["pvesr disable 100-0; pvesr disable 100-1"]
