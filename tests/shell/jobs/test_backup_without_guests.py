"""A backup job whose described guests were all deleted."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime

DELETED_GUESTS = """
    described_option=100
    find_described_option() { true; }
    select_references() { true; }
    print_job_guests() { :; }
    judge_references() { false; }
    keeps_guest_record() { false; }
    with_replaced_option() { echo "$3"; }
"""


@pytest.mark.parametrize(("exists", "calls"), [("true", ["want_job"]), ("false", [])])
def test_the_job_is_kept_but_never_created_because_it_would_save_all_guests(exists: str, calls: list[str]) -> None:
    commands = f"value_of() {{ {exists}; }}; with_backup_guests want_job nightly"
    assert run_runtime(read_chapters("backup-guests") + DELETED_GUESTS + commands).split() == calls
