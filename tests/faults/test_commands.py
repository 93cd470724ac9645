"""A command that fails, hangs or prints garbage is never treated as a success, and never blocks a run forever.

A mock precedes one command in the script's PATH and misbehaves at its K-th call, or from that call on. It affects
only the script: all other callers, including the mocks of systemctl and pvecm, get the real command.
"""

from __future__ import annotations

import functools
import re
import threading
import time
from collections.abc import Callable

import pytest
from helpers.strace_output import count_started_commands
from sandbox import Result, diff_trees
from scripts.support import Run

from faults.system_calls_support import assert_clean_failure, find_partial_files

from .killed_support import list_cell_params
from .table import COLUMNS, ETCNET, report_points
from .trials import (
    Trial,
    get_reference_state,
    read_end_state,
    record_reference_run,
    select_points,
    start_trial,
    strip_state_contents,
)

pytestmark = [pytest.mark.sandbox, pytest.mark.faults]

FAILS, NONSENSE, HANGS = "a command fails", "a command prints nonsense", "a command hangs"
SAMPLE = {
    FAILS: dict(zip(COLUMNS, (2, 1, 1, 1), strict=True)),
    NONSENSE: dict.fromkeys(ETCNET, 1),
    HANGS: dict.fromkeys(ETCNET, 1),
}
# The script processes text with these commands, and cannot detect wrong output from them.
TEXT = {"awk", "cat", "sed", "tr", "tail", "head", "grep", "cut", "sort", "uniq", "wc", "diff", "cmp", "tac", "paste"}
# These commands have side effects, so their mocks print garbage and then run the real command.
WITH_SIDE_EFFECTS = {
    "cp",
    "mv",
    "rm",
    "ln",
    "mkdir",
    "rmdir",
    "chmod",
    "chown",
    "sync",
    "touch",
    "tee",
    "install",
    "sleep",
    "ssh-keygen",
}

CommandFault = tuple[str, str, str]
"""(the full path of a command, the call at which it misbehaves, "once" or "on")"""
CALLS: dict[str, Callable[[int], int]] = {
    "first": lambda count: 1,
    "third": lambda count: (count + 2) // 3,
    "two thirds": lambda count: (2 * count + 2) // 3,
    "last": lambda count: count,
}
"""Computes a call's number from the count in an undisturbed run. That count varies for commands that poll."""

WRAPPER = r"""#!/usr/bin/dash
# For the script alone: it is the parent, or the parent of what starts other commands.
up=$PPID
for _ in 1 2 3; do
    line=''
    IFS= read -r line <"/proc/$up/cmdline"
    case $line in
        *{script}*) break ;;
        timeout* | setsid* | nohup* | env* | nice*) read -r _ _ _ up _ <"/proc/$up/stat" ;;
        *) exec {real} "$@" ;;
    esac
done
calls=0
[ ! -r /dev/shm/calls ] || read -r calls </dev/shm/calls
calls=$((calls + 1))
printf '%s\n' "$calls" >/dev/shm/calls
[ "$calls" {test} {at} ] || exec {real} "$@"
: >/dev/shm/bad
{bad}
"""
NOISE = r"printf '\033[31m%%$(nonsense)`x`\n\n999999 ok = { \"quorate\": 7 } \377\376 -- * ;\n'"
# For these commands, status 1 means "no" and is not an error.
PREDICATES = {"grep", "cmp", "diff"}
BAD = {
    FAILS: "echo {name}: Input/output error >&2; exit {status}",
    HANGS: "exec sleep 3600",
}


@functools.cache
def count_calls(role: str, target: str) -> dict[str, int]:
    """Returns how often an undisturbed run calls each command, by full path. Services, which start the same way, are
    omitted.
    """
    found = count_started_commands(record_reference_run(role, target).lines)
    own = re.compile(r"/(usr/)?s?bin/(?!(pmxcfs|pveproxy|corosync)$)[^/]+")
    return {path: count for path, count in sorted(found.items()) if own.fullmatch(path)}


def list_faults(role: str, target: str, left_out: frozenset[str] = frozenset()) -> list[CommandFault]:
    """Returns a fault for every command at its first call, its last call and two calls in between."""
    return [
        (path, at, how)
        for path, count in count_calls(role, target).items()
        if path.rpartition("/")[2] not in left_out
        for at in {number(count): name for name, number in reversed(CALLS.items())}.values()
        for how in ("once", "on")
    ]


def list_garbage_faults(role: str, target: str) -> list[CommandFault]:
    return list_faults(role, target, frozenset(TEXT))


def list_hang_faults(role: str, target: str) -> list[CommandFault]:
    return [place for place in list_faults(role, target) if place[2] == "once"]


POINTS = {FAILS: list_faults, NONSENSE: list_garbage_faults, HANGS: list_hang_faults}


def install_faulty_command(tried: Trial, row: str, place: CommandFault) -> None:
    """Installs the mock where the script finds it first."""
    path, at, how = place
    name = path.rpartition("/")[2]
    real = path
    if path.startswith(("/usr/sbin/", "/sbin/")):
        # This copy outlasts the mock, because sshd re-executes its own file when it is reloaded.
        real = f"/dev/shm/real/{name}"
        keep = f"mkdir -p /usr/lib/real /dev/shm/real && cp /usr/sbin/{name} {real}"
        tried.box.run(f"{keep} && mv /usr/sbin/{name} /usr/lib/real/").check()
    noise = f'{NOISE}; exec {real} "$@"' if name in WITH_SIDE_EFFECTS else f"{NOISE}; exit 0"
    bad = {**BAD, NONSENSE: noise}[row].replace("{name}", name)
    bad = bad.replace("{status}", "2" if name in PREDICATES else "1")
    number = CALLS[at](count_calls(tried.role, tried.target)[path])
    test = "-eq" if how == "once" else "-ge"
    words = {"script": tried.path, "real": real, "test": test, "at": str(number), "bad": bad}
    text = functools.reduce(lambda text, word: text.replace(f"{{{word[0]}}}", word[1]), words.items(), WRAPPER)
    tried.box.put(f"/usr/sbin/{name}", text, 0o755)


def restore_command(tried: Trial, place: CommandFault) -> None:
    """Restores the real command."""
    name = place[0].rpartition("/")[2]
    tried.box.remove(f"/usr/sbin/{name}")
    tried.box.run(f"[ ! -e /usr/lib/real/{name} ] || mv /usr/lib/real/{name} /usr/sbin/; rm -rf /usr/lib/real").check()


def apply_and_interrupt(tried: Trial) -> Result:
    """Runs apply. If one of its commands hangs, waits a moment and sends SIGINT until the run ends."""
    found: list[Result] = []
    thread = threading.Thread(target=lambda: found.append(tried.apply()))
    thread.start()
    while thread.is_alive() and not tried.box.exists("/dev/shm/bad"):
        time.sleep(0.05)
    for _ in range(40):
        thread.join(2)
        if not thread.is_alive():
            break
        tried.box.run(["pkill", "-INT", "-f", f"^(sleep 3600|/bin/sh {tried.path} apply)$"])
    thread.join()
    assert found, "the run has not ended"
    return found[0]


@pytest.mark.ci("ifupdown2")
@pytest.mark.parametrize(("row", "column", "part"), list_cell_params(FAILS, NONSENSE, HANGS))
def test_next_apply_recovers_after_a_command_fails_hangs_or_prints_garbage(
    row: str, column: str, part: int, request: pytest.FixtureRequest
) -> None:
    mine = select_points(row, column, part, SAMPLE[row][column], POINTS[row])
    for role, target, place in mine:
        why = f"{row}: {place}: {role} {target}"
        with start_trial(role, target) as tried:
            before, untouched = tried.files(), read_end_state(tried.box)
            install_faulty_command(tried, row, place)
            ran = apply_and_interrupt(tried) if row == HANGS else tried.apply()
            restore_command(tried, place)
            done = Run(ran.status, ran.stdout, ran.stderr)
            now = read_end_state(tried.box)
            if done.status == 0:
                tried.settle()
                lost = diff_trees(
                    strip_state_contents(get_reference_state(role, target)),
                    strip_state_contents(read_end_state(tried.box)),
                )
                assert lost == [], (why, str(done), [(str(c), c.before, c.after) for c in lost])
            elif done.status == 130 and row == HANGS:
                # Until the script has set its traps, it has changed nothing and may exit silently.
                assert "Bail out! INTERRUPTED" in done.stdout or diff_trees(untouched, now) == [], (why, str(done))
            else:
                assert_clean_failure(done, why)
            assert find_partial_files(before, get_reference_state(role, target), now) == [], (why, str(done))
            tried.finish(why, booted=True)
    report_points(request, row, column, len(mine), part)
