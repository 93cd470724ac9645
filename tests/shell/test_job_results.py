"""The verdicts on backup and replication jobs, from Proxmox VE's state files and task history."""

from __future__ import annotations

import json
import random
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

OWN, OTHER = "--all 1 --quiet 1 --storage pbs", "--all 1 --quiet 1 --storage local"
BACKUP, REPLICATION = "thing=job/night; check_backup_results night", "check_replication_results replication.cfg/100-0"


class Task(NamedTuple):
    """A backup task. It has no status while it runs."""

    start: int
    status: str
    options: str = OWN

    @property
    def upid(self) -> str:
        return f"UPID:pve1:00000001:00000002:{self.start:08X}:vzdump::root@pam:"


def judge(folder: Path, command: str, options: list[str], awk: str = AWKS[0]) -> list[str]:
    """Return "failed ERROR" or "warning TEXT" for each finding of verify on pve1, which has the guest 100."""
    write_files(folder, {"options": "".join(f"job {line}\n" for line in options), "nodes/pve1/lxc/100.conf": ""})
    chapters = read_chapters("job-failures", "backup-results", "replication-results")
    for path in ("/var/lib/pve-manager", "/var/log/pve/tasks", "/etc/pve"):
        chapters = chapters.replace(path, str(folder))
    commands = f"""{chapters}
        in_its_cluster() {{ true; }}
        cluster_values() {{ cat {folder}/options; }}
        failed() {{ echo "failed $5"; }}
        note_warning() {{ echo "warning $1"; }}
        node=pve1 phase=want call=verify job_warnings=''
        {command}
    """
    return run_runtime(commands, awk=awk).splitlines()


def write_history(folder: Path, state: dict[str, Any], tasks: list[Task]) -> None:
    lines = [f"{task.upid} {task.start + 1:08X} {task.status}\n" for task in tasks if task.status]
    logs = {f"{one.start % 16:X}/{one.upid}": f"INFO: starting new backup job: vzdump {one.options}\n" for one in tasks}
    indexes = {"index.1": "".join(lines[:2]), "index": "".join(lines[2:])}
    write_files(folder, {"jobs/vzdump-night.json": json.dumps(state), **logs, **indexes})


def make_stopped_state(task: Task) -> dict[str, Any]:
    return {"state": "stopped", "msg": task.status, "upid": task.upid}


FAILED, RUNNING = Task(100, "job errors"), Task(200, "", "--storage pbs --all 1 --quiet 1")
STARTED = {"state": "started", "upid": RUNNING.upid}
HISTORIES = {
    "never run": ({"state": "created", "time": 1}, [FAILED], False),
    "no guests here": ({"state": "stopped", "msg": "OK", "time": 200}, [FAILED], False),
    "warnings": (make_stopped_state(Task(100, "WARNINGS: 2")), [], False),
    "failed": (make_stopped_state(FAILED), [Task(50, "OK"), FAILED], True),
    "could not start": ({"state": "stopped", "msg": "job errors\n", "time": 100}, [Task(50, "OK")], True),
    "manual backup": (make_stopped_state(FAILED), [FAILED, Task(150, "OK", "100 --storage local")], False),
    "job for the same storage": (
        make_stopped_state(FAILED),
        [FAILED, Task(150, "OK", "100 --quiet 1 --storage pbs")],
        False,
    ),
    "job for another storage": (make_stopped_state(FAILED), [FAILED, Task(150, "OK", OTHER)], True),
    "state is late": ({"state": "started", "upid": FAILED.upid}, [FAILED], True),
    "running after a failure": (STARTED, [FAILED, RUNNING], True),
    "running after a success": (STARTED, [FAILED, Task(150, "OK"), Task(160, "job errors", OTHER), RUNNING], False),
}


@pytest.mark.parametrize("case", HISTORIES)
def test_a_failed_backup_job_counts_until_a_later_backup_succeeds(case: str, tmp_path: Path) -> None:
    state, tasks, has_failed = HISTORIES[case]
    write_history(tmp_path, state, tasks)
    assert judge(tmp_path, BACKUP, ["storage pbs"]) == ["failed job errors"] * has_failed


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_start_times_that_look_like_decimal_numbers_keep_their_order(awk: str, tmp_path: Path) -> None:
    chance = random.Random(1)
    for _ in range(10):
        failure, success = (int("6" + "".join(chance.choices("0129E", k=7)), 16) for _ in range(2))
        write_history(tmp_path, make_stopped_state(Task(failure, "job errors")), [Task(success, "OK")])
        assert bool(judge(tmp_path, BACKUP, ["storage pbs"], awk)) == (success <= failure)


@pytest.mark.parametrize("option", ["enabled 0", "node pve2"])
def test_a_job_that_no_longer_runs_here_is_not_judged(option: str, tmp_path: Path) -> None:
    write_history(tmp_path, make_stopped_state(FAILED), [FAILED])
    assert judge(tmp_path, BACKUP, ["vmid 101", option]) == []


@pytest.mark.parametrize("run", ["call=check", "call=apply", "job_warnings=yes"])
def test_other_runs_only_warn(run: str, tmp_path: Path) -> None:
    write_history(tmp_path, make_stopped_state(FAILED), [FAILED])
    assert [line.split()[0] for line in judge(tmp_path, f"{run}; {BACKUP}", ["all 1"])] == ["warning"]


@pytest.mark.parametrize("task", [FAILED, Task(100, "OK")], ids=["failed", "succeeded"])
def test_the_last_line_and_the_receipt_report_a_job_warning(task: Task, tmp_path: Path) -> None:
    write_history(tmp_path, make_stopped_state(task), [task])
    start = """set +u; job_warnings=yes bad=0 deferred_changes=0; end() { receipt_lines 128; echo "$2"; exit; }"""
    lines = judge(tmp_path, f"{start}; {BACKUP}; finish", ["all 1"])
    assert ("jobs failed" in lines, "healthy" in lines[-1]) == (task == FAILED, task != FAILED)


def test_a_missing_guest_is_a_warning_with_its_number(tmp_path: Path) -> None:
    (warning,) = judge(tmp_path, BACKUP, ["vmid 100,101"])
    assert warning.startswith("warning") and " 101" in warning


@pytest.mark.parametrize(
    ("count", "node", "options", "has_failed"),
    [
        (2, "pve1", ["target pve2"], False),
        (3, "pve1", ["target pve2"], True),
        (10, "pve1", ["target pve2"], True),
        (3, "pve1", ["target pve2", "disable 1"], False),
        (3, "pve1", ["target pve3"], False),
        (3, "pve3", ["target pve2"], False),
    ],
)
def test_replication_fails_on_the_node_of_its_guest_after_three_failures(
    count: int, node: str, options: list[str], has_failed: bool, tmp_path: Path
) -> None:
    state = {"100": {"local/pve2": {"fail_count": count, "error": "out of space"}}}
    write_files(tmp_path, {"pve-replication-state.json": json.dumps(state)})
    assert judge(tmp_path, f"node={node}; {REPLICATION}", options) == ["failed out of space"] * has_failed
