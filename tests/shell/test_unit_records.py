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
