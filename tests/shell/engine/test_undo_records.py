"""Tests reading the records of the undo, and taking over entries that have none."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import run_runtime

pytestmark = pytest.mark.not_quick

SETUP = """
state_dir=$T/state overwrite='' call=apply phase=want stage='' log='' touched='' on_change='' step=files
plan_from='' is_planning='' planned_changes='' change_marks='' changes=0 line_break='
'
point() { echo "$*"; }
stop() { echo stopped; exit 0; }
open_store
"""


def run_with_store(folder: Path, commands: str) -> list[str]:
    return run_runtime(f"T={folder}\n{SETUP}\n{commands}").splitlines()


def test_kept_lists_may_be_larger_than_an_environment_variable(tmp_path: Path) -> None:
    commands = """
        set -- $(seq -f '/kept/%0100.0f' 2000)
        printf 'files %s found\\n' /gone "$@" >"$state_dir/entries"
        printf 'files - 0 %s\\n' /gone /kept "$@" >>"$state_dir/paths"
        undo_path() { echo "path $1"; }
        undo_entries echo "$@"; undo_paths "$@"
    """
    assert run_with_store(tmp_path, commands) == ["/gone found", "path - /gone"]


def test_an_entry_keeps_its_record_until_its_undo_has_succeeded(tmp_path: Path) -> None:
    commands = """
        printf 'files %s found\\n' /stuck /undone >"$state_dir/entries"
        undo_unless_stuck() { [ "$1" != /stuck ]; }
        undo_entries undo_unless_stuck
        cat "$state_dir/entries"
    """
    assert run_with_store(tmp_path, commands) == ["files /stuck found"]


@pytest.mark.parametrize(
    "commands",
    [
        "awk() { return 2; }; undo_entries echo",
        "awk() { return 2; }; undo_paths",
        "awk() { return 2; }; want_entry thing key",
        "grep() { return 2; }; want_path_record /file",
        'printf() { case $2 in /kept) ;; *) command printf "$@" ;; esac; }; undo_entries echo /kept',
        'printf() { case $2 in /kept) ;; *) command printf "$@" ;; esac; }; undo_paths /kept',
        'mkdir "$state_dir/entries"; need_readable_records',
    ],
)
def test_a_failure_to_read_the_records_stops_the_run(tmp_path: Path, commands: str) -> None:
    assert run_with_store(tmp_path, commands) == ["stopped"]


def test_an_entry_without_a_record_is_pending_until_apply_and_passes_verify(tmp_path: Path) -> None:
    commands = "for call in check verify apply check; do want_entry thing key 'old state'; done; read_entry key"
    assert run_with_store(tmp_path, commands) == [
        "not ok thing TODO take over",
        "ok thing",
        "ok changed: thing: take over",
        "ok thing",
        "old state",
    ]


def test_a_plan_without_the_takeover_allows_it(tmp_path: Path) -> None:
    commands = "plan_from=plan approved_plan='pvegen-plan 1'; want_entry thing key"
    assert run_with_store(tmp_path, commands) == ["ok changed: thing: take over"]


def test_a_file_that_was_taken_over_needs_no_reload_and_stays_after_the_undo(tmp_path: Path) -> None:
    file = tmp_path / "file"
    file.write_text("text\n")
    commands = """
        on_change app; want_path_record $T/file; want_path_record $T/file; list_changed_services
        undo_paths; list_changed_services; sed 1d "$state_dir/paths"
    """
    assert run_with_store(tmp_path, commands) == [f"ok changed: {file}: take over", f"ok {file}"]
    assert file.read_text() == "text\n"
