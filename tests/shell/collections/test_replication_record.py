"""The guest of a replication job is recorded only once the job exists."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime

MISSING_JOB = """
    phase=want described_option=pve2
    select_references() { true; }
    skip_if_orphaned() { false; }
    find_described_option() { true; }
    cluster_values() { :; }
    judge_references() { true; }
    has_guest_or_replica() { false; }
    keeps_guest_record() { true; }
    value_of() { [ -n "$job" ]; }
    record_references() { echo "$1"; }
"""


@pytest.mark.parametrize(("creation", "recorded"), [("job=created", ["100"]), ("job=", [])])
def test_a_job_that_was_not_created_is_not_recorded(creation: str, recorded: list[str]) -> None:
    commands = f"want_after() {{ {creation}; }}; want_replication '' replication/100-0"
    assert run_runtime(read_chapters("replication-jobs") + MISSING_JOB + commands).split() == recorded
