"""Tests of external events at any point of a run: a closed terminal, a second run, and a clock that is set back."""

from __future__ import annotations

import contextlib
import threading

import pytest
from sandbox import Result
from sandbox.terminal import TerminalClosed
from sandbox.waiting import wait_until

from faults.killed_support import list_cell_params
from faults.system_calls_support import assert_clean_failure
from faults.table import ETCNET, report_points
from faults.trials import Trial, record_reference_run, select_points, start_trial

pytestmark = [pytest.mark.sandbox, pytest.mark.faults]

CLOSED, TWO, CLOCK = "the terminal closed", "two runs at the same moment", "the clock set back"
SAMPLE = {
    CLOSED: dict.fromkeys(ETCNET, 1),
    TWO: dict.fromkeys(ETCNET, 1),
    CLOCK: dict.fromkeys(ETCNET, 1),
}


def list_progress_points(role: str, target: str) -> list[int]:
    """Returns the points of a run's progress, in fortieths of the lines that it logs."""
    return list(range(1, 40))


def get_log_line(tried: Trial, moment: int) -> int:
    """Returns the number of the log line that corresponds to this progress."""
    return max(1, record_reference_run(tried.role, tried.target).log_lines * moment // 40)


def close_terminal(tried: Trial, moment: int) -> None:
    """Closes the terminal of a run, like a closed window or a dropped connection, and waits for the run to end."""
    at = get_log_line(tried, moment)
    with contextlib.suppress(TerminalClosed):
        tried.apply(tty=True, closed_when=lambda: tried.count_log_lines() >= at)
    over = ["pgrep", "-f", f"^/bin/sh {tried.path} apply"]
    wait_until(lambda: tried.box.run(over).status != 0, "the run has ended", 100)


def run_twice(tried: Trial, moment: int) -> None:
    """Starts a second run, which is refused while the first is active and succeeds after it."""
    at = get_log_line(tried, moment)
    found: list[Result] = []
    first, second = (threading.Thread(target=lambda: found.append(tried.apply())) for _ in range(2))
    first.start()
    wait_until(lambda: tried.count_log_lines() >= at or not first.is_alive(), f"line {at} of the log", 300, every=0.01)
    second.start()
    for thread in (first, second):
        thread.join()
    refused = [done for done in found if done.status == 78]
    assert sorted(done.status for done in found) in ([0, 0], [0, 78]), [str(done) for done in found]
    assert all("another pvegen script is running" in done.stdout for done in refused)


DATE = r"""#!/usr/bin/dash
# The clock goes back by an hour, or by years, when it has been asked for the N-th time.
calls=0
[ ! -r /dev/shm/dates ] || read -r calls </dev/shm/dates
calls=$((calls + 1))
printf '%s\n' "$calls" >/dev/shm/dates
[ "$calls" -gt {after} ] || exec /usr/bin/date "$@"
case $*" " in
    *-d* | *--date* | *-r* | *-s* | *--set*) exec /usr/bin/date "$@" ;;
    *) exec /usr/bin/date -d '{back}' "$@" ;;
esac
"""


def set_clock_back(tried: Trial, moment: int) -> None:
    """Runs apply while the clock jumps back. The run must succeed or report the fault."""
    back = ("1 hour ago", "2000-01-01")[moment % 2]
    tried.box.put("/usr/sbin/date", DATE.replace("{after}", str(moment // 10)).replace("{back}", back), 0o755)
    done = tried.apply()
    tried.box.remove("/usr/sbin/date")
    if done.status:
        assert_clean_failure(done, back)


DISTURB = {CLOSED: close_terminal, TWO: run_twice, CLOCK: set_clock_back}


@pytest.mark.weekly
@pytest.mark.parametrize(("row", "column", "part"), list_cell_params(*DISTURB))
def test_next_apply_recovers_after_a_closed_terminal_second_run_or_clock_jump(
    row: str, column: str, part: int, request: pytest.FixtureRequest
) -> None:
    mine = select_points(row, column, part, SAMPLE[row][column], list_progress_points)
    for role, target, moment in mine:
        with start_trial(role, target) as tried:
            DISTURB[row](tried, moment)
            tried.finish(f"{row}: {moment} of 40: {role} {target}", booted=True)
    report_points(request, row, column, len(mine), part)
