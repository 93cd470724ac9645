"""The pruning guard judges the retention that a job or storage inherits once its own is unset."""

from __future__ import annotations

from pathlib import Path

import pytest
from shell.jobs.test_pruning import NAS, list_applied_options, list_losses, make_node

pytestmark = pytest.mark.not_quick

UNSET = "unset:prune-backups.keep-all unset:prune-backups.keep-last"


def test_a_job_inherits_the_lower_retention_of_its_storage_only_by_a_plan(tmp_path: Path) -> None:
    shell, commands = make_node(tmp_path, f"{NAS}; lockwait 5"), f"want_job a unset:lockwait {UNSET}"
    assert list_losses(shell, commands) == ["2"]
    applied = list_applied_options(shell, commands)
    assert "--delete lockwait" in applied and "prune-backups" not in applied


def test_a_higher_inherited_retention_needs_no_plan(tmp_path: Path) -> None:
    assert list_losses(make_node(tmp_path, NAS.replace("=10", "=5")), f"want_job a {UNSET}") == []


@pytest.mark.parametrize(("storage", "losses"), [("nfs nas", ["14"]), ("dir local", ["36"])])
def test_a_storage_inherits_the_retention_of_vzdump_conf(tmp_path: Path, storage: str, losses: list[str]) -> None:
    shell = make_node(tmp_path)
    shell.write("/etc/pve/storage.cfg", "nfs: nas\n\tprune-backups keep-last=8\n")
    shell.write("/etc/vzdump.conf", "prune-backups: keep-last=1\n")
    shell.write("/etc/pve/jobs.cfg", f"vzdump: a\n\tstorage {storage.split()[1]}\n\tall 1\n")
    assert list_losses(shell, f"want_storage {storage} -- {UNSET}") == losses
