"""If a system call fails on any path that the script writes to, the run reports it and leaves no partial file.

An undisturbed run shows which paths the script and its basic tools write, rename, remove, create or sync. Each
(call, path) then fails with each error for the duration of a run.
"""

from __future__ import annotations

import functools
import re

import pytest
from scripts.support import Run

from faults.killed_support import list_cell_params
from faults.system_calls_support import assert_clean_failure, find_partial_files
from faults.table import LOCAL, report_points
from faults.trials import KINDS, get_reference_state, read_end_state, record_reference_run, select_points, start_trial

pytestmark = [pytest.mark.sandbox, pytest.mark.faults]

CALLS, DISK = "ENOSPC, EIO, EROFS, EACCES on a call that writes", "a full disk"
SAMPLE = {
    CALLS: dict(zip(LOCAL, (3, 2), strict=True)),
    DISK: dict(zip(LOCAL, (1, 1), strict=True)),
}
ERRORS = ("ENOSPC", "EIO", "EROFS", "EACCES")
KIND_OF = {call: kind for kind, calls in KINDS.items() for call in calls.split(",")}
# The shell itself and the basic file tools.
TOOLS = "dash|sh|cp|mv|rm|ln|mkdir|rmdir|chmod|chown|sync|cat|touch|install|tee|mktemp|dd|tar|flock|ssh-keygen"
PLACES = re.compile(r"/(etc|root|var/lib/pvegen|var/log/pvegen|run/pvegen)(/|$)")
# The paths that the mocks of pvecm and systemctl write with the same tools.
OTHERS = re.compile(r"/etc/(pve|systemd|rc\.d|resolv\.conf)|/root/\w+\.sh$")
LINE = re.compile(rf"\d+<(?:{TOOLS})>\s+(\w+)\((.*)")
# The placeholder for a process ID at the end of a file name, which differs in each run.
PID = ".PID"

CallFault = tuple[str, str, str]
"""(kind of call, path, error)"""


@functools.cache
def list_call_faults(role: str, target: str) -> list[CallFault]:
    """Returns every (kind, path, error) for the calls of an undisturbed run."""

    found = {point for line in record_reference_run(role, target).lines for point in _parse_write_call(line)}
    return [(kind, path, error) for kind, path in sorted(found) for error in ERRORS]


def _parse_write_call(line: str) -> list[tuple[str, str]]:
    """Returns the (kind, path) pairs of an strace line, if it is a write by the script itself."""
    line = re.sub(r'(?<=/pvegen/)([^/">]+)\.\d+(?=[">])', rf"\1{PID}", line)
    found = LINE.match(line)
    if not found or found[1] not in KIND_OF:
        return []
    kind, words = KIND_OF[found[1]], found[2]
    if kind == "open" and not re.search("O_WRONLY|O_RDWR|O_CREAT", words):
        return []
    if kind == "write":
        # copy_file_range writes to its second file.
        paths = re.findall(r"\d<(/[^>]*)>", words)[-1 if "copy" in found[1] else 0 :][:1]
    else:
        # mkdir descends one directory at a time, and passes only that name.
        paths = re.findall(r'"((?:[^"\\]|\\.)+)"', words) or re.findall(r"^\d+<(/[^>]*)>", words)
        paths = paths[-1:] if kind in ("rename", "link") else paths
    if kind == "mkdir":
        return [(kind, path) for path in paths if "/" not in path and path not in ("etc", "var", "lib", "root", "run")]
    return [(kind, path) for path in paths if PLACES.match(path) and not OTHERS.match(path)]


def mentions_path(done: Run, path: str) -> bool:
    """Returns whether the output names the path, the file that it replaces, or a parent directory."""
    plain = re.sub(r"/\.?([^/]*?)\.(pvegen|new|next)$", r"/\1", path)
    mentioned = [word.rstrip(".,:;/'") for word in re.findall(r"(?<![\w/])/[\w./@+-]+", done.stdout + done.stderr)]
    return any(
        plain == word or plain.startswith(f"{word}/") or path in word or plain in word
        for word in mentioned
        if len(word) > 4
    )


@pytest.mark.weekly
@pytest.mark.parametrize(("row", "column", "part"), list_cell_params(CALLS))
def test_failed_system_call_is_reported_and_leaves_no_partial_file(
    row: str, column: str, part: int, request: pytest.FixtureRequest
) -> None:
    mine = select_points(row, column, part, SAMPLE[row][column], list_call_faults)
    for role, target, (kind, path, error) in mine:
        why = f"{error} on {kind} of {path}: {role} {target}"
        with start_trial(role, target) as tried:
            before = tried.files()
            calls = KINDS[kind]
            paths = [path.replace(PID, f".{n}") for n in (range(2, 1000) if path.endswith(PID) else [0])]
            words = ["strace", "-f", "-D", "-qq", "--seccomp-bpf", "-o", "/dev/null", *(f"-P{one}" for one in paths)]
            ran = tried.apply(*words, "-e", f"trace={calls}", "-e", f"inject={calls}:error={error}")
            done = Run(ran.status, ran.stdout, ran.stderr)
            if ".receipt" in path and kind != "unlink":
                # The receipt is written last, and does not affect the exit status.
                assert done.status == 0 and re.search("^# No receipt: .", done.stdout, re.M), (why, str(done))
            elif done.status != 0 or kind == "sync":
                assert_clean_failure(done, why)
                assert path.startswith("/") is False or mentions_path(done, path.removesuffix(PID)), (why, str(done))
            assert find_partial_files(before, get_reference_state(role, target), read_end_state(tried.box)) == [], (
                why,
                str(done),
            )
            # Services that the run has started stay under strace: without it their calls would fail.
            if error == "EIO" and role == "alone":
                tried.box.power_cut()
            tried.finish(why, booted=error == "EIO")
    report_points(request, row, column, len(mine), part)


@functools.cache
def list_free_sizes(role: str, target: str) -> list[int]:
    """Returns the numbers of free bytes to try."""
    return [4096 * pages for pages in range(0, 64)]


@pytest.mark.ci("ifupdown2")
@pytest.mark.parametrize(("row", "column", "part"), list_cell_params(DISK))
def test_full_disk_is_reported_and_leaves_no_partial_file(
    row: str, column: str, part: int, request: pytest.FixtureRequest
) -> None:
    mine = select_points(row, column, part, SAMPLE[row][column], list_free_sizes)
    for role, target, free in mine:
        why = f"{free} bytes free: {role} {target}"
        with start_trial(role, target) as tried:
            before = tried.files()
            tried.box.fill_disk(free)
            ran = tried.apply()
            tried.box.empty_disk()
            done = Run(ran.status, ran.stdout, ran.stderr)
            if done.status:
                assert_clean_failure(done, why)
                assert re.search(r"cannot write|No space left|free", done.stdout + done.stderr), (why, str(done))
            assert find_partial_files(before, get_reference_state(role, target), read_end_state(tried.box)) == [], (
                why,
                str(done),
            )
            tried.finish(why, booted=True)
    report_points(request, row, column, len(mine), part)


@pytest.mark.weekly
def test_fault_points_include_the_main_kinds_of_call_and_etc_hosts() -> None:
    """The list has the script's own paths, including the important ones."""
    found = {(kind, path) for kind, path, _ in list_call_faults("alone", "alt-p8")}
    assert {"open", "write", "rename", "unlink", "sync", "mkdir", "mode"} <= {kind for kind, _ in found}
    assert ("rename", "/etc/hosts") in found
