"""The verdicts on backup and replication jobs, from Proxmox VE's state files and task history."""

from __future__ import annotations

import json
import os
import random
import time
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime

OWN, OTHER = "--all 1 --quiet 1 --storage pbs", "--all 1 --quiet 1 --storage local"
BACKUP, REPLICATION = "check_backup_results", "check_replication_results"
BOTH, DAY = (100, 1000), 86400
GUESTS = ("pve1/qemu-server/1000", "pve1/lxc/100", "pve2/qemu-server/200")
UNREACHABLE = "could not activate storage 'pbs': pbs: error fetching datastores"


class Task(NamedTuple):
    """A backup task. It has no status while it runs, and its log has no options until it has reached its storage."""

    start: int
    status: str
    options: str = OWN
    saved: tuple[int, ...] = ()

    @property
    def upid(self) -> str:
        return f"UPID:pve1:00000001:00000002:{self.start:08X}:vzdump::root@pam:"

    @property
    def log(self) -> str:
        lines = [f"INFO: starting new backup job: vzdump {self.options}\n"] if self.options else []
        lines += [f"INFO: Finished Backup of VM {guest} (00:00:01)\n" for guest in self.saved]
        return "".join(lines)


def judge(folder: Path, command: str, options: list[str], awk: str = AWKS[0], guest: int = 100) -> list[str]:
    """Return "failed ERROR", "warning TEXT" or "closing TEXT" for each finding of verify on pve1.

    `options` are those of the backup job "night", and of the replication job of `guest`.
    A failure that lists guests ends in them.
    """
    write_files(folder, {f"nodes/{path}.conf": "memory: 64\n" for path in GUESTS})
    if options:
        lines = "".join(f"\t{line}\n" for line in options)
        write_files(folder, {"jobs.cfg": f"vzdump: night\n{lines}", "replication.cfg": f"local: {guest}-0\n{lines}"})
    chapters = read_chapters("job-failures", "backup-results", "replication-results")
    chapters = chapters.replace("/etc/vzdump.conf", f"{folder}/vzdump.conf")
    for path in ("/var/lib/pve-manager", "/var/log/pve/tasks", "/etc/pve"):
        chapters = chapters.replace(path, str(folder))
    commands = f"""{chapters}
        expect_backup_storage() {{ :; }}
        add_closing_note() {{ echo "closing $1"; }}
        read_user_entries() {{ echo 'pool:web:the shop:100,200::'; }}
        failed() {{ case $3 in *': '*) echo "failed $5: ${{3##*: }}" ;; *) echo "failed $5" ;; esac; }}
        note_warning() {{ echo "warning $1"; }}
        node=pve1 phase=want call=verify
        {command}
    """
    return run_runtime(commands, awk=awk, paths={"/etc/pve": folder}).splitlines()


def list_unsaved_guests(folder: Path, options: list[str], awk: str = AWKS[0]) -> str:
    """Return the guests that the job's failure names, or "" if verify passes."""
    failures = [line for line in judge(folder, BACKUP, options, awk) if line.startswith("failed ")]
    return "; ".join(line.rpartition(": ")[2] for line in failures)


def write_history(folder: Path, state: dict[str, Any], tasks: list[Task]) -> None:
    lines = [f"{task.upid} {task.start + 1:08X} {task.status}\n" for task in tasks if task.status]
    logs = {f"{task.start % 16:X}/{task.upid}": task.log for task in tasks}
    indexes = {"index.1": "".join(lines[:2]), "index": "".join(lines[2:])}
    write_files(folder, {"jobs/vzdump-night.json": json.dumps(state), **logs, **indexes})


def make_stopped_state(task: Task) -> dict[str, Any]:
    return {"state": "stopped", "msg": task.status, "upid": task.upid}


FAILED, PARTLY = Task(100, "job errors"), Task(100, "job errors", saved=(1000,))
NO_STORAGE = Task(100, UNREACHABLE, "")
RUNNING = Task(100 + DAY, "", "--storage pbs --all 1 --quiet 1")
STOPPED, STARTED = make_stopped_state(FAILED), {"state": "started", "upid": RUNNING.upid}
HISTORIES = {
    "never run": ({"state": "created", "time": 1}, [FAILED], ""),
    "no guests at that time": ({"state": "stopped", "msg": "OK", "time": 200}, [FAILED], ""),
    "warnings": (make_stopped_state(Task(100, "WARNINGS: 2")), [], ""),
    "failed": (STOPPED, [Task(50, "OK", saved=BOTH), FAILED], "100, 1000"),
    "failed for one guest": (STOPPED, [PARTLY], "100"),
    "failed after the last guest": (STOPPED, [Task(100, "job errors", saved=BOTH)], ""),
    "could not start": (
        {"state": "stopped", "msg": "no such option\n", "time": 100},
        [Task(50, "OK", saved=BOTH), Task(150, "OK", "100 --storage pbs", (100,))],
        "1000",
    ),
    "unreachable storage": (make_stopped_state(NO_STORAGE), [NO_STORAGE], "100, 1000"),
    "manual backup": (STOPPED, [PARTLY, Task(150, "OK", "100 --storage pbs", (100,))], ""),
    "manual backup of another guest": (STOPPED, [PARTLY, Task(150, "OK", "1000 --storage pbs", (1000,))], "100"),
    "manual backup to another storage": (STOPPED, [PARTLY, Task(150, "OK", "100 --storage pbs2", (100,))], "100"),
    "manual backup to the default storage": (STOPPED, [PARTLY, Task(150, "OK", "100", (100,))], "100"),
    "saved by a task that has failed": (STOPPED, [PARTLY, Task(150, "job errors", saved=(100,))], ""),
    "log was removed": (STOPPED, [], "100, 1000"),
    "state is late": ({"state": "started", "upid": FAILED.upid}, [PARTLY], "100"),
    "state is late, and the log is empty": (
        {"state": "started", "upid": FAILED.upid},
        [Task(100, "can't acquire lock", "")],
        "100, 1000",
    ),
    "starting after a failure": ({"state": "starting", "time": RUNNING.start}, [PARTLY], "100"),
    "running after a failure": (STARTED, [PARTLY, RUNNING], "100"),
    "waiting for the lock after a failure": (STARTED, [PARTLY, RUNNING._replace(options="")], "100"),
    "running, and past the guest": (STARTED, [PARTLY, RUNNING._replace(saved=(100,))], ""),
    "running after an unreachable storage": (STARTED, [NO_STORAGE, RUNNING], "100, 1000"),
    "running after a manual backup has failed": (STARTED, [NO_STORAGE._replace(start=900), RUNNING], ""),
    "running after other jobs have failed": (
        STARTED,
        [Task(50, "OK"), Task(150, "job errors", f"100 {OWN}"), Task(160, "job errors", OTHER), RUNNING],
        "",
    ),
}


@pytest.mark.parametrize("case", HISTORIES)
def test_a_failed_backup_job_counts_until_each_of_its_guests_is_saved(case: str, tmp_path: Path) -> None:
    state, tasks, unsaved = HISTORIES[case]
    write_history(tmp_path, state, tasks)
    assert list_unsaved_guests(tmp_path, ["all 1", "storage pbs"]) == unsaved


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_start_times_that_look_like_decimal_numbers_keep_their_order(awk: str, tmp_path: Path) -> None:
    chance = random.Random(1)
    for _ in range(10):
        failure, success = (int("6" + "".join(chance.choices("0129E", k=7)), 16) for _ in range(2))
        write_history(tmp_path, make_stopped_state(Task(failure, "job errors")), [Task(success, "OK", saved=BOTH)])
        assert bool(list_unsaved_guests(tmp_path, ["all 1", "storage pbs"], awk)) == (success <= failure)


@pytest.mark.parametrize(
    ("options", "unsaved"),
    [
        ("vmid 1000,200", "1000"),
        ("vmid 200", ""),
        ("pool web", "100"),
        ("pool empty", ""),
        ("all 1|exclude 100", "1000"),
        ("exclude 100,1000", ""),
        ("all 1|enabled 0", ""),
        ("all 1|node pve1", "100, 1000"),
        ("all 1|node pve2", ""),
    ],
)
def test_a_job_is_judged_by_its_guests_on_this_node(options: str, unsaved: str, tmp_path: Path) -> None:
    write_history(tmp_path, STOPPED, [FAILED])
    assert list_unsaved_guests(tmp_path, options.split("|")) == unsaved


@pytest.mark.parametrize(
    ("job", "manual", "defaults", "unsaved"),
    [
        ("storage local", "", "#storage: pbs\n", ""),
        ("storage pbs", "", "storage: pbs\n", ""),
        ("mode stop", " --storage pbs", "dumpdir: /srv\nstorage: pbs\n", ""),
        ("mode stop", " --storage local", "dumpdir: /srv\n", "100"),
        ("dumpdir /srv", " --dumpdir /srv", "", ""),
    ],
)
def test_a_backup_without_a_storage_goes_to_the_default(
    job: str, manual: str, defaults: str, unsaved: str, tmp_path: Path
) -> None:
    write_history(tmp_path, STOPPED, [PARTLY, Task(150, "OK", f"100{manual}", (100,))])
    write_files(tmp_path, {"vzdump.conf": defaults})
    assert list_unsaved_guests(tmp_path, ["all 1", job]) == unsaved


@pytest.mark.parametrize(
    ("options", "cron", "guests"),
    [
        ([], "", "100, 1000"),
        (["vmid 100"], "", "1000"),
        (["all 1", "enabled 0"], "", "100, 1000"),
        (["all 1", "exclude 100"], "", ""),
        (["pool web"], "0 21 * * 1  root vzdump 1000 --storage data --quiet 1\n", ""),
    ],
)
def test_guests_in_no_job_and_no_exclusion_get_one_note(
    options: list[str], cron: str, guests: str, tmp_path: Path
) -> None:
    write_files(tmp_path, {"vzdump.cron": cron})
    notes = [line for line in judge(tmp_path, BACKUP, options) if has_script_message(line, "backup.no_job")]
    count = str(guests.count(",") + 1)
    assert [has_script_message(note, "backup.no_job", count=count, guests=guests) for note in notes] == [True] * bool(
        guests
    )


def test_only_ten_of_the_unsaved_guests_are_named(tmp_path: Path) -> None:
    write_files(tmp_path, {f"nodes/pve1/lxc/{guest}.conf": "" for guest in range(101, 131)})
    (note,) = judge(tmp_path, BACKUP, [])
    assert has_script_message(note, "backup.no_job", count="32", guests=", ".join([*map(str, range(100, 110)), "..."]))


@pytest.mark.parametrize(
    ("options", "is_named"),
    [("pool empty", True), ("exclude 100,200,1000", True), ("vmid 200", False), ("pool empty|enabled 0", False)],
)
def test_a_job_that_selects_no_guest_of_the_cluster_is_named(options: str, is_named: bool, tmp_path: Path) -> None:
    lines = judge(tmp_path, BACKUP, options.split("|"))
    assert any(has_script_message(line, "backup.no_guest", id="night") for line in lines) == is_named
    assert all(line.startswith("closing ") for line in lines)


@pytest.mark.parametrize("selection", ["100 1000", "--all 1"])
def test_a_quoted_value_in_vzdump_cron_names_no_guest(selection: str, tmp_path: Path) -> None:
    line = f"0 21 * * 1  root vzdump {selection} --notes-template '{{{{guestname}}}} in rack 7' --quiet 1\n"
    write_files(tmp_path, {"vzdump.cron": line})
    assert judge(tmp_path, BACKUP, []) == []


@pytest.mark.parametrize("rest", ["&& curl https://example.org/7 --pool secret", "2>&1 | mail 7", "; sleep 7"])
def test_a_further_command_in_vzdump_cron_is_not_read(rest: str, tmp_path: Path) -> None:
    write_files(tmp_path, {"vzdump.cron": f"0 21 * * 1  root vzdump 100 1000 --quiet 1 {rest}\n"})
    assert judge(tmp_path, BACKUP, []) == []


def test_a_node_without_jobs_and_guests_starts_no_program(tmp_path: Path) -> None:
    command = f"node=pve3; list_backup_guests() {{ echo unsaved 1 1; }}; PATH=/none; {BACKUP}; {REPLICATION}"
    assert judge(tmp_path, command, []) == []


@pytest.mark.parametrize("run", ["call=check", "call=apply"])
def test_other_runs_only_warn(run: str, tmp_path: Path) -> None:
    write_history(tmp_path, STOPPED, [FAILED])
    (warning,) = judge(tmp_path, f"{run}; {BACKUP}", ["all 1"])
    assert warning.startswith("warning") and "100, 1000" in warning


@pytest.mark.parametrize("task", [FAILED, Task(100, "OK", saved=BOTH)], ids=["failed", "succeeded"])
def test_the_last_line_and_the_receipt_report_a_job_warning(task: Task, tmp_path: Path) -> None:
    write_history(tmp_path, make_stopped_state(task), [task])
    start = """set +u; call=apply bad=0 awaited_tasks=0 changes_left=0 deferred_changes=0; end() { receipt_lines 128; echo "$2"; exit; }"""
    lines = judge(tmp_path, f"{start}; {BACKUP}; finish", ["all 1", "storage pbs"])
    assert ("jobs failed" in lines, "a fault remains" in lines[-1]) == (task == FAILED, task == FAILED)


@pytest.mark.parametrize(
    ("record", "verdict"),
    [
        ("", "failed"),
        ("job/night 101 none -", "warning"),
        ("job/night 101 6e1f -", "failed"),
        ("job/night:exclude 101 none -\njob/night 1011 none -", "failed"),
    ],
)
def test_a_missing_guest_fails_unless_it_is_described_and_has_never_existed(
    record: str, verdict: str, tmp_path: Path
) -> None:
    write_files(tmp_path, {"pvegen-guests": f"{record}\n"})
    (line,) = judge(tmp_path, BACKUP, ["vmid 100,101,200,1000"])
    assert line.split()[0] == verdict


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


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("storage_option", "disk_option", "has_failed"),
    [
        ("nodes pve1", "", True),
        ("nodes pve1,pve22", "", True),
        ("disable 1", "", True),
        ("nodes pve1,pve2", "", False),
        ("sparse 1", "", False),
        ("nodes pve1", ",replicate=0", False),
        ("nodes pve1\n\tshared 1", "", False),
    ],
)
def test_replication_fails_if_its_target_lacks_a_storage_of_the_guest(
    tmp_path: Path, storage_option: str, disk_option: str, has_failed: bool, awk: str
) -> None:
    disks = f"scsi0: tank:vm-101-disk-0{disk_option}\nscsi1: tank:vm-101-disk-1{disk_option}\n"
    storages = f"zfspool: tank\n\t{storage_option}\n\nzfspool: other\n\tnodes pve1\n"
    write_files(tmp_path, {"nodes/pve1/qemu-server/101.conf": disks, "storage.cfg": storages})
    failures = judge(tmp_path, REPLICATION, ["target pve2"], awk, guest=101)
    assert failures == ["failed : tank"] * has_failed


@pytest.mark.parametrize(("state", "hours", "failures"), [("started", 49, 1), ("started", 47, 0), ("stopped", 49, 0)])
def test_a_run_whose_log_has_not_grown_for_two_days_fails(
    tmp_path: Path, state: str, hours: int, failures: int
) -> None:
    task = Task(100, "")
    write_history(tmp_path, {"state": state, "upid": task.upid}, [task])
    written = time.time() - hours * 3600
    os.utime(tmp_path / "4" / task.upid, (written, written))
    assert [task.upid in line for line in judge(tmp_path, BACKUP, ["all 1", "storage pbs"])] == [True] * failures
