"""After a run is killed before any one of its commands, the next run reaches the undisturbed state and loses
nothing.

strace kills the script before its N-th command. Commands (vfork) and subshells (clone) are counted separately.
"""

from __future__ import annotations

import re
from typing import Any

import pytest
from sandbox import diff_trees
from scripts.nodes import list_leftover_files

from faults.killed_support import list_cell_params

from . import sample
from .table import COLUMNS, LOCAL, report_points
from .trials import ADMIN_FILES, Trial, list_kill_points, read_end_state, select_points, start_trial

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
"""The file in which strace logs the system calls of the kind that triggers the signal."""


def apply_until_signal(tried: Trial, point: tuple[str, int], signal: str = "KILL") -> Any:
    """Runs apply, and sends the signal when the script is about to start the command at POINT."""
    call, n = point
    words = ["strace", "-qq", "-o", FORKS, "-e", f"trace={call}", "-e", f"inject={call}:signal={signal}:when={n}"]
    return tried.apply(*words)


@pytest.mark.ci("killed", "ifupdown2")
@pytest.mark.parametrize(("row", "column", "part"), list_cell_params(KILLED, CUT))
def test_next_apply_recovers_after_a_kill_or_power_loss_before_any_command(
    row: str, column: str, part: int, request: pytest.FixtureRequest
) -> None:
    """After a power loss, the node first boots from its disk."""
    mine = select_points(row, column, part, SAMPLE[row][column], list_kill_points)
    for role, target, point in mine:
        with start_trial(role, target) as tried:
            died = apply_until_signal(tried, point)
            # A run that polls less often may end before it reaches the last points.
            made = tried.box.read(FORKS).count(f"{point[0]}(")
            assert died.status == 137 or (died.status == 0 and made < point[1]), (point, made, died)
            if row == CUT:
                tried.box.power_cut()
            tried.finish(f"{row}: {role} {target} {point}", booted=row == CUT)
    report_points(request, row, column, len(mine), part)


@pytest.mark.ci("ifupdown2")
@pytest.mark.parametrize(("row", "column", "part"), list_cell_params(SIGNAL))
def test_signal_before_any_command_ends_the_run_cleanly(
    row: str, column: str, part: int, request: pytest.FixtureRequest
) -> None:
    """The run reports the signal and exits with its status, or finishes if it must not be interrupted."""
    mine = select_points(row, column, part, SAMPLE[row][column], list_kill_points)
    for role, target, point in mine:
        name = sample.make_rng(row, column, point).choice(sorted(STATUS))
        with start_trial(role, target) as tried:
            before = read_end_state(tried.box)
            done = apply_until_signal(tried, point, name)
            why = f"{name}: {role} {target} {point}"
            # Until the script has set its traps, it has changed nothing and may exit silently.
            assert done.status in (0, STATUS[name]), (why, done)
            if done.status and diff_trees(before, read_end_state(tried.box)):
                assert re.search(r"^Bail out! INTERRUPTED", done.stdout, re.M), (why, done)
            assert [path for path in list_leftover_files(tried.box) if path.endswith(".pvegen")] == [], why
            tried.finish(why)
    report_points(request, row, column, len(mine), part)


@pytest.mark.weekly
def test_sighup_after_the_network_change_does_not_stop_the_run() -> None:
    """sshd may close a session minutes after the network change has cut it off, while pvecm is running."""
    with start_trial("first", "alt-p8") as tried:
        done = apply_until_signal(tried, list_kill_points("first", "alt-p8")[-40], "HUP")
        assert done.status == 0 and "pvecm create" in done.stdout, done
        tried.finish("hang-up after the switch")


def test_repeatedly_killed_apply_finishes_and_keeps_the_original_files() -> None:
    """Each run is killed a little later than the last. The copies of the first state keep the administrator's files."""
    with start_trial("alone", "alt-p8") as tried:
        before = {path: tried.box.read(path) for path in ADMIN_FILES if tried.box.exists(path)}
        points = list_kill_points("alone", "alt-p8")[60:]
        for point in points[:: 1 if sample.EVERY else len(points) // 3 + 1]:
            apply_until_signal(tried, point)
        tried.finish("many deaths")
        copies = "/var/lib/pvegen/alone/first"
        for path, text in before.items():
            assert tried.box.read(f"{copies}{path}" if tried.box.exists(copies + path) else path) == text, path
