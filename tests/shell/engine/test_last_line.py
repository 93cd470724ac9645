"""The last line of a node script's run."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.parametrize(
    ("tasks", "start"), [(0, "Failed checks: 1; see above."), (2, "Failed checks: 1. Manual tasks: 2.")]
)
def test_a_failed_check_does_not_hide_the_manual_tasks(tasks: int, start: str) -> None:
    commands = (
        f"""end() {{ echo "$1 $2"; exit; }}; call=verify again=pve1.sh tap='' bad=1 changes_left={tasks}; finish"""
    )
    assert run_runtime(commands).startswith(f"1 {start} ")


@pytest.mark.parametrize(
    ("state", "lines"), [("activating busy", ["continues"]), ("failed -", ["cluster.down", "Bail out!"])]
)
def test_verify_ends_without_pve_cluster_unless_it_is_starting(state: str, lines: list[str], tmp_path: Path) -> None:
    commands = f"""
        state='{state}'
        query_units() {{ echo "pve-cluster pve-cluster.service loaded $state enabled"; }}
        sleep() {{ state='active -'; ln -s nodes/pve1 {tmp_path}/local; }}
        failed() {{ echo "$2"; }}
        subtest_end() {{ true; }}
        end() {{ echo "$3"; exit; }}
        phase=want call=verify again=pve1.sh unit_names=''
        end_verify_without_pmxcfs
        echo continues
    """
    assert run_runtime(commands, paths={"/etc/pve": tmp_path}).splitlines() == lines


def finish_run(setup: str) -> str:
    """Returns the exit status and the last line of a run without changes."""
    start = "bad=0 changes=0 changes_left=0 awaited_tasks=0 others_changes=0 deferred_changes=0 step_names='time access watch'"
    return run_runtime(f"""end() {{ echo "$1 $2"; exit; }}; {start}; {setup}; finish""")


@pytest.mark.parametrize("part", ["only=time", "from=time"])
@pytest.mark.parametrize("run", ["call=check", "call=apply", "call=verify"])
def test_a_partial_run_speaks_only_for_its_steps(run: str, part: str) -> None:
    line = finish_run(f"{run} {part}")
    assert line.startswith("0 Only the step") and " time " in line and "node is" not in line


@pytest.mark.parametrize(
    ("part", "status"), [("", 2), ("only=access", 2), ("from=time", 2), ("only=time", 0), ("only=access secret=x", 0)]
)
def test_an_apply_that_leaves_a_deleted_user_exits_with_2(part: str, status: int) -> None:
    line = finish_run(f"call=apply dropped_objects='access user/anna@pve' {part}")
    assert line.startswith(f"{status} ") and ("user/anna@pve" in line) == (status == 2)


TASK = "leave_to_people condition task advice false"
FAULT = "fail_or_warn jobs --fault backup.last_run 'the job has failed' '' advice"


@pytest.mark.parametrize(
    ("results", "status"),
    [
        (FAULT, 0),
        (TASK, 2),
        (f"is_part_of_ask=yes; {TASK}", 2),
        (f"secret=x; {TASK}", 0),
        (f"await_other_nodes {TASK}", 0),
        (f"await_other_nodes {TASK}; {TASK}", 2),
    ],
)
def test_the_status_of_apply_says_whether_it_has_left_work_undone(results: str, status: int) -> None:
    assert finish_run(f"call=apply quiet=yes; {results}").startswith(f"{status} ")


@pytest.mark.parametrize("task", ["true", TASK])
def test_the_last_line_of_apply_names_the_changes_and_the_fault(task: str) -> None:
    line = finish_run(f"call=apply quiet=yes changes=3; {FAULT}; {task}")
    assert "Apply has finished, but a fault remains: the job has failed. Changes: 3." in line


@pytest.mark.parametrize(
    ("kind", "members", "status"), [("rbd", "pve1", 0), ("nfs", "pve1", 2), ("rbd", "pve1 pve2", 2)]
)
def test_only_a_ceph_storage_may_wait_for_a_join(kind: str, members: str, status: int) -> None:
    setup = f"""{read_chapters("cluster")}
        call=apply phase=want quiet=yes step_names=ceph other_nodes=pve2=10.0.0.2
        look_member() {{ member_nodes='{members}'; }}
        read_storages() {{ echo data {kind} 1 1 -; }}
        await_ceph_storage data {TASK}"""
    assert finish_run(setup).startswith(f"{status} ")


@pytest.mark.not_quick
@pytest.mark.parametrize("digest", ["old", "new"])
def test_only_the_newest_script_advises_a_removal(digest: str, tmp_path: Path) -> None:
    (tmp_path / "builds").write_text("old\nnew\n")
    setup = f"call=verify state_dir={tmp_path} digest={digest} line_break='\n'"
    failed = finish_run(f"{setup}; failed --fault 'exclusive.undescribed|thing=x' x help 'Remove it.'")
    assert ("Remove it." in failed) == (digest == "new")
    for output in (failed, finish_run(setup)):
        assert output.endswith("/newest.sh verify\n") == (digest == "old")
