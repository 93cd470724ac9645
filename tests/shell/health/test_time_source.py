"""The verdict on a node's time source, from the reports of chronyc."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

NORMAL, OWN_CLOCK, FREE = "0A000001,10.0.0.1,3,Normal", "7F7F0101,,10,Normal", "00000000,,0,Not synchronised"
SILENT = "^,?,10.0.0.1,0,6,0,4294967295"
MOCKS = """phase=want call=verify undoes_deletions=yes unit_active=active
look_at_unit() { :; }
timeout() { shift && "$@"; }
chronyc() { case $* in *sources) echo "$sources" ;; *tracking) echo "$tracking" ;; esac; }
wait_for() { shift 2 && "$@"; }
same() { echo passes; }
fail_or_warn() { echo "$3"; }
note() { echo "$1"; }
"""


def judge(role: str, tracking: str, sources: str, setup: str = "", awk: str = AWKS[0]) -> str:
    commands = f"tracking='{tracking}' sources='{sources}' {setup}\nexpect_time_source chrony {role}"
    return run_runtime(read_chapters("time-source") + MOCKS + commands, awk=awk).strip()


CASES = {
    "selected": ("client", NORMAL, f"{SILENT}\n^,*,10.0.0.2,2,10,377,5000", "passes"),
    "reference clock": ("client", NORMAL, "#,*,PHC0,0,-2,377,0", "passes"),
    "briefly away": ("client", NORMAL, "^,?,10.0.0.1,2,7,0,3600", "passes"),
    "own clock of a server": ("server", OWN_CLOCK, SILENT, "passes"),
    "own clock of a client": ("client", OWN_CLOCK, SILENT, "health.time"),
    "never answered": ("server", FREE, SILENT, "health.time"),
    "dead": ("client", NORMAL, "^,*,10.0.0.1,2,10,0,3601", "health.time"),
    "only rejected answers": ("client", NORMAL, "^,*,10.0.0.1,2,6,377,5000", "health.time"),
    "disagreeing": ("client", NORMAL, "^,x,10.0.0.1,2,6,377,5\n^,x,10.0.0.2,2,6,377,5", "health.time"),
    "unresolved": ("client", FREE, "", "health.time"),
    "hanging daemon": ("client", "", "", "health.time"),
}


@pytest.mark.parametrize("awk", AWKS)
def test_a_source_counts_by_its_reach_and_the_age_of_its_last_sample(awk: str) -> None:
    for name, (role, tracking, sources, verdict) in CASES.items():
        assert judge(role, tracking, sources, awk=awk) == verdict, name


@pytest.mark.parametrize(
    ("role", "setup", "key"),
    [
        ("undescribed", "", "health.time_undescribed"),
        ("client", "unit_active=inactive", "health.time_untested"),
        ("server", "undoes_deletions= call=check", "health.time_format"),
    ],
)
def test_undescribed_servers_other_services_and_older_formats_get_only_a_note(role: str, setup: str, key: str) -> None:
    (line,) = judge(role, FREE, SILENT, setup).splitlines()
    assert has_script_message(line, key)


def test_another_time_service_is_not_made_a_server() -> None:
    (line,) = run_runtime(MOCKS + "want_time_serving ntpsec /nonexistent 'serve allow 10.0.0.1'").splitlines()
    assert has_script_message(line, "time.cannot_serve", unit="ntpsec")
