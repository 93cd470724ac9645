"""Tests which commands of a deleted [[file]] can run again."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from helpers.outcome_tables import Outcome, assert_outcomes
from helpers.shell_runner import ShellRunner


@pytest.mark.parametrize(
    ("command", "can_repeat"),
    [
        ("cat", True),
        ("cat /etc/site.service.d /etc/my-site.service", True),
        ("postmap hash:/etc/site.service", True),
        ("postalias /etc/site.service", True),
        ("cp /etc/site.service /etc/copy", False),
        ("cat --file=/etc/site.service", False),
        ("sh -c 'cd /etc; cat site.service'", False),
        ("cat enable site", False),
        ("removed-program", False),
    ],
)
def test_a_command_is_skipped_if_it_needs_the_removed_file_or_program(
    tmp_path: Path, command: str, can_repeat: bool
) -> None:
    stubs = "postmap() { :; }; postalias() { :; }"
    result = ShellRunner(tmp_path).run(f"{stubs}; can_repeat_command /etc/site.service {shlex.quote(command)}")
    assert (result.status, result.output) == (0 if can_repeat else 1, "")


@pytest.mark.parametrize(
    "before",
    [
        'touch "$path"',
        'mkdir -p "$state_dir/first${path%/*}"; touch "$state_dir/first$path"; call=check; provide original "$path"',
    ],
    ids=["restored", "to be restored"],
)
def test_a_command_may_name_a_file_that_has_an_original(tmp_path: Path, before: str) -> None:
    code = f'path=/etc/site; {before}; can_repeat_command "$path" "cp $path /etc/copy"'
    assert ShellRunner(tmp_path).run(code).status == 0


@pytest.mark.parametrize(("command", "outcome"), [("cat", "requested"), ("cat /etc/site", "skipped")])
def test_the_undo_requests_only_a_command_that_can_run(tmp_path: Path, command: str, outcome: str) -> None:
    stubs = "leave_to_people() { echo skipped; }; request_undo() { echo requested; false; }"
    result = ShellRunner(tmp_path).run(f"call=apply; {stubs}; undo_file_command /etc/site '{command}'")
    assert (result.status, result.output) == (1, f"{outcome}\n")


def test_a_skipped_command_stays_a_task_until_it_is_done_or_dismissed(tmp_path: Path) -> None:
    setup = """
        call=verify path=/etc/systemd/system/tunnel.service command='systemctl enable --now tunnel' state=inactive
        systemctl() { :; }
        require_unit_state() { unit_active=$state; }
    """
    link = "mkdir -p /etc/systemd/system/a.wants; ln -s $path /etc/systemd/system/a.wants"
    task = Outcome(1, "", "files.command_skipped")
    table = {
        "": Outcome(),
        "state=failed": Outcome(),
        "state=active": task,
        link: task,
        "state=active call=check undone_units=tunnel": Outcome(),
        "command='removed-program'": task,
        "path=/etc/systemd/system/a.d/tunnel.service": task,
        "state=active declined_undos='run*/tunnel.service'": Outcome(),
    }
    assert_outcomes(ShellRunner(tmp_path), 'undo_file_command "$path" "$command"', table, setup=setup)
