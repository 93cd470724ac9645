"""A template that waits for a secret value does not take over a file that a user has edited."""

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.parametrize("is_left_to_user", [True, False])
def test_a_template_is_kept_only_if_its_file_may_be_replaced(is_left_to_user: bool) -> None:
    stubs = (succeeding if is_left_to_user else failing)("report_user_file") + failing("has_applied_template")
    stubs += succeeding("postpone_file_command", "is_there", "require_twice", "provide", "has_file_command")
    commands = f"""{read_chapters("host-file-values")}
        {stubs}
        print_filled_file_diff() {{ :; }}
        differs() {{ echo "$4"; }}
        phase=want call=apply secret='' template_path=/home/anna/.netrc template_owner=anna template_printer=print
        wait_for_values
    """
    assert run_runtime(commands).split() == ([] if is_left_to_user else ["keep_waiting_template"])
