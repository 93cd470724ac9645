"""A run that dies before any of its commands: the next one ends where an undisturbed one does, nothing lost.

strace makes the script die before its N-th command. Commands and subshells are counted apart (vfork, clone).
"""

from __future__ import annotations

import re
from typing import Any

import pytest
from sandbox import diff_trees
from scripts.nodes import trash

from faults.killed_support import cells

from . import sample
from .table import COLUMNS, LOCAL, hand_over
from .trials import ADMINS, Trial, commands, end_state, points_of, trial

pytestmark = [pytest.mark.sandbox, pytest.mark.faults]

KILLED, CUT, SIGNAL = (
    "killed before a command, run again",
    "power lost before a command, booted, run again",
    "TERM, INT, HUP before a command",
)
SAMPLE = {
    KILLED: dict(zip(COLUMNS, (2, 1, 1, 1), strict=True)),
    CUT: dict(zip(COLUMNS, (2, 1, 1, 1), strict=True)),
    SIGNAL: dict(zip(LOCAL, (2, 1), strict=True)),
}
STATUS = {"HUP": 129, "INT": 130, "TERM": 143}
FORKS = "/dev/shm/forks"
"""Where strace writes the calls of the kind before one of which a run is sent a signal."""


def killed(tried: Trial, point: tuple[str, int], signal: str = "KILL") -> Any:
    """Runs apply until the script is about to make a command, and is sent the signal there."""
    call, n = point
    words = ["strace", "-qq", "-o", FORKS, "-e", f"trace={call}", "-e", f"inject={call}:signal={signal}:when={n}"]
    return tried.apply(*words)


@pytest.mark.parametrize(("row", "column", "part"), cells(KILLED, CUT))
def test_dead_before_any_command(row: str, column: str, part: int, request: pytest.FixtureRequest) -> None:
    """Where the power is lost the node boots first, with what is on its disk."""
    mine = points_of(row, column, part, SAMPLE[row][column], commands)
    for role, target, point in mine:
        with trial(role, target) as tried:
            died = killed(tried, point)
            # A run that waits for something more shortly may end before it comes to its last commands.
            made = tried.box.read(FORKS).count(f"{point[0]}(")
            assert died.status == 137 or (died.status == 0 and made < point[1]), (point, made, died)
            if row == CUT:
                tried.box.power_cut()
            tried.finish(f"{row}: {role} {target} {point}", booted=row == CUT)
    hand_over(request, row, column, len(mine), part)


@pytest.mark.parametrize(("row", "column", "part"), cells(SIGNAL))
def test_a_signal_before_any_command(row: str, column: str, part: int, request: pytest.FixtureRequest) -> None:
    """The run says so and ends with the status of the signal, or where it must not be broken off goes on to its end."""
    mine = points_of(row, column, part, SAMPLE[row][column], commands)
    for role, target, point in mine:
        name = sample.chance(row, column, point).choice(sorted(STATUS))
        with trial(role, target) as tried:
            before = end_state(tried.box)
            done = killed(tried, point, name)
            why = f"{name}: {role} {target} {point}"
            # Before the run has caught its signals it has done nothing, and may end without a word.
            assert done.status in (0, STATUS[name]), (why, done)
            if done.status and diff_trees(before, end_state(tried.box)):
                assert re.search(r"^Bail out! INTERRUPTED", done.stdout, re.M), (why, done)
            assert [path for path in trash(tried.box) if path.endswith(".pvegen")] == [], why
            tried.finish(why)
    hand_over(request, row, column, len(mine), part)


def test_a_hang_up_after_the_network_was_switched_stops_nothing() -> None:
    """The login that the switch has cut may be given up by sshd minutes later, when pvecm has long been at work."""
    with trial("first", "alt-p8") as tried:
        done = killed(tried, commands("first", "alt-p8")[-40], "HUP")
        assert done.status == 0 and "pvecm create" in done.stdout, done
        tried.finish("hang-up after the switch")


def test_killed_again_and_again_it_gets_to_the_end() -> None:
    """Each run dies a little later than the one before; what the administrator's files were is in the copies of the very first state."""
    with trial("alone", "alt-p8") as tried:
        before = {path: tried.box.read(path) for path in ADMINS if tried.box.exists(path)}
        points = commands("alone", "alt-p8")[60:]
        for point in points[:: 1 if sample.EVERY else len(points) // 5]:
            killed(tried, point)
        tried.finish("many deaths")
        copies = "/var/lib/pvegen/alone/first"
        for path, text in before.items():
            assert tried.box.read(f"{copies}{path}" if tried.box.exists(copies + path) else path) == text, path
