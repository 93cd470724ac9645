"""What comes from outside at any moment: a closed terminal, a second run, a clock that is set back."""

from __future__ import annotations

import contextlib
import threading

import pytest
from sandbox import Result
from sandbox.terminal import TerminalClosed
from sandbox.waiting import until

from faults.killed_support import cells
from faults.system_calls_support import ended_well
from faults.table import ETCNET, hand_over
from faults.trials import Trial, points_of, seen, trial

pytestmark = [pytest.mark.sandbox, pytest.mark.faults]

CLOSED, TWO, CLOCK = "the terminal closed", "two runs at the same moment", "the clock set back"
SAMPLE = {
    CLOSED: dict.fromkeys(ETCNET, 1),
    TWO: dict.fromkeys(ETCNET, 1),
    CLOCK: dict.fromkeys(ETCNET, 1),
}


def moments(role: str, target: str) -> list[int]:
    """How far a run has come, in fortieths of the lines that it writes into its log."""
    return list(range(1, 40))


def line(tried: Trial, moment: int) -> int:
    """The line of the log with which a run has come so far."""
    return max(1, seen(tried.role, tried.target).told * moment // 40)


def close_terminal(tried: Trial, moment: int) -> None:
    """The terminal of a run goes away, as when a window is closed or a line drops; then the run is over in time."""
    at = line(tried, moment)
    with contextlib.suppress(TerminalClosed):
        tried.apply(tty=True, closed_when=lambda: tried.told() >= at)
    over = ["pgrep", "-f", f"^/bin/sh {tried.path} apply"]
    until(lambda: tried.box.run(over).status != 0, "the run has ended", 100)


def run_twice(tried: Trial, moment: int) -> None:
    """The second run is refused while the first one is at work, and comes to nothing new after it."""
    at = line(tried, moment)
    found: list[Result] = []
    first, second = (threading.Thread(target=lambda: found.append(tried.apply())) for _ in range(2))
    first.start()
    until(lambda: tried.told() >= at or not first.is_alive(), f"line {at} of the log", 300, every=0.01)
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


def set_back(tried: Trial, moment: int) -> None:
    """A run under a clock that jumps: it ends well, or says what is wrong."""
    back = ("1 hour ago", "2000-01-01")[moment % 2]
    tried.box.put("/usr/sbin/date", DATE.replace("{after}", str(moment // 10)).replace("{back}", back), 0o755)
    done = tried.apply()
    tried.box.remove("/usr/sbin/date")
    if done.status:
        ended_well(done, back)


DISTURB = {CLOSED: close_terminal, TWO: run_twice, CLOCK: set_back}


@pytest.mark.parametrize(("row", "column", "part"), cells(*DISTURB))
def test_what_comes_at_a_moment(row: str, column: str, part: int, request: pytest.FixtureRequest) -> None:
    mine = points_of(row, column, part, SAMPLE[row][column], moments)
    for role, target, moment in mine:
        with trial(role, target) as tried:
            DISTURB[row](tried, moment)
            tried.finish(f"{row}: {moment} of 40: {role} {target}", booted=True)
    hand_over(request, row, column, len(mine), part)
