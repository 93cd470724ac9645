"""A script records a unit's state before it changes the unit, and never records a state that it could not read."""

from __future__ import annotations

import pytest
from helpers.runtime_support import read_chapters, run_runtime

# systemd answers the first $answers queries.
MOCKS = """
call=apply step=services state_dir=/nonexistent
query_units() { if [ "$answers" -gt 0 ]; then echo "$1 $1.service loaded active - enabled"; fi; }
add_line() { echo "record $2"; }
record_entry() { echo "entry $1 $2"; answers=$((answers - 1)); }
run() { shift; echo "$*"; }
stop() { echo "stopped: $1"; exit 1; }
"""
STOPPED = "stopped: systemctl show cron failed"
RELOAD = "reload_unit cron systemctl reload cron"


@pytest.mark.parametrize(
    ("command", "answers", "expected"),
    [
        ("set_unit cron stop", 1, ["record cron enabled active services stop", "systemctl stop cron.service"]),
        ("set_unit cron stop", 0, [STOPPED]),
        ("set_service cron disable", 0, [STOPPED]),
        ("set_service cron disable", 1, ["entry cron enabled active", STOPPED]),
        (RELOAD, 1, ["record cron enabled active services tell", "systemctl reload cron"]),
        (RELOAD, 0, ["systemctl reload cron"]),
    ],
)
def test_only_a_known_state_is_recorded(command: str, answers: int, expected: list[str]) -> None:
    output = run_runtime(f"{read_chapters('units')}{MOCKS}answers={answers}\n{command}")
    assert output.splitlines() == expected


@pytest.mark.parametrize(("answers", "expected"), [(1, "forgotten: cron"), (0, STOPPED)])
def test_an_undo_is_forgotten_only_if_the_state_is_known(answers: int, expected: str) -> None:
    commands = """
phase=want line_break='\n'
list_gone_entries() { echo 'cron enabled active'; }
record_node_removal() { :; }
forget_entry() { echo "forgotten: $1"; }
undo_units
"""
    assert run_runtime(f"{MOCKS}answers={answers}{commands}").splitlines() == [expected]
