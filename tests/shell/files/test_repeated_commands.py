"""Tests which commands of a deleted [[file]] can run again."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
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
    stubs = "is_undo_declined() { false; }; note_warning() { echo skipped; }; request_undo() { echo requested; false; }"
    result = ShellRunner(tmp_path).run(f"call=apply; {stubs}; undo_file_command /etc/site '{command}'")
    assert result.output == f"{outcome}\n"
