"""Fails the command lines of a script one at a time, and judges each run by the two rules for failed queries.

A folder of interceptors precedes the script's PATH. They take it out of the PATH again, so the programs that a mock
starts are not affected.
"""

from __future__ import annotations

import re
import tomllib
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

RULES = tomllib.loads(Path(__file__).with_name("sweep.toml").read_text("utf-8"))
MARK = "marked-failure-7"
SECRET = "planted-password-7"

_INTERCEPTOR = r"""#!/bin/sh
folder=${0%/*} program=${0##*/}
PATH=${PATH#"$folder":}
call="$program $*"
@filter@
printf '%s\0' "$call" >>"$folder/.calls"
IFS= read -r pattern <"$folder/.pattern"
case $call in
    $pattern)
        # A script may ask several nodes at once.
        {
            /usr/bin/flock 5
            read -r status earlier_calls <"$folder/.status"
            echo "$status $((earlier_calls - 1))" >"$folder/.status"
        } 5<"$folder/.calls"
        if [ "$earlier_calls" = 0 ]; then
            echo >"$folder/.pattern"
            echo "$program: @mark@" >&2
            exit "$status"
        fi
        ;;
esac
case $call in @destructive@) exit 0 ;; esac
exec "$program" "$@"
"""
# Lets a call pass unless an argument, the standard input or the working directory is in /etc/pve.
_PVE_FILTER = r"""
uses_pve='' input=''
if [ -f /dev/stdin ]; then input=$(readlink "/proc/$$/fd/0"); fi
case $input in @pve@/*) call="$call <$input" ;; esac
for word in "$@" "$input" "$PWD"; do
    case $word in @pve@ | @pve@/*) uses_pve=yes ;; esac
done
[ -n "$uses_pve" ] || exec "$program" "$@"
"""
# A wait repeats a failed query, so its notice is no result.
_INCIDENTAL = re.compile(rf"[Rr]eceipt|{MARK}|^Waiting for .* [.]{{3}}$")
# Temporary names, process IDs and times differ between runs.
_VOLATILE = re.compile(r"(?<=\.)[A-Za-z0-9]{6}(?:[A-Za-z0-9]{4})?\b(?=/|\s|$)|(?<![\d.])\d{4,}")


@dataclass(frozen=True)
class Subject:
    """A script on a node, which runs with `folder` at the start of its PATH. `pve` is its /etc/pve."""

    folder: str
    programs: Iterable[str]
    put: Callable[[str, str, int], None]
    read: Callable[[str], str]
    run: Callable[[], tuple[int, str]]
    pve: str = "/etc/pve"


@dataclass(frozen=True)
class Outcome:
    """The result of one run. `was_disturbed` is false if the run has not reached the command line that was to fail."""

    status: int
    output: str
    calls: list[str]
    was_disturbed: bool

    def summarize(self) -> tuple[int, list[str]]:
        """Returns what counts as the result: the status, and the output without digits and incidental lines."""
        lines = [line for line in self.output.splitlines() if not _INCIDENTAL.search(line)]
        return self.status, [re.sub(r"\d+", "0", line) for line in lines]


def install_interceptors(subject: Subject, destructive: Sequence[str]) -> None:
    """Intercepts the subject's programs. The command lines that match a DESTRUCTIVE pattern are only recorded."""
    patterns = " | ".join(pattern.replace(" ", r"\ ") for pattern in destructive) or "none"
    text = _INTERCEPTOR.replace("@mark@", MARK).replace("@destructive@", patterns)
    left_out = {program for programs in RULES["programs_left_out"].values() for program in programs.split()}
    file_tools = set(RULES["pve_readers"].split()) | ({pattern.split()[0] for pattern in destructive} & left_out)
    pve_filter = _PVE_FILTER.replace("@pve@", subject.pve)
    # dd also reads disks, so each of its calls counts.
    for program in (set(subject.programs) - left_out) | file_tools | {"dd"}:
        interceptor = text.replace("@filter@", pve_filter if program in file_tools else "")
        subject.put(f"{subject.folder}/{program}", interceptor, 0o755)


def run_subject(subject: Subject, failing: str = "", earlier_calls: int = 0) -> Outcome:
    """Runs the script. One command line that matches the pattern FAILING fails, after EARLIER_CALLS have worked."""
    status = RULES["error_status"].get(failing.partition(" ")[0], 1)
    for name, text in ((".calls", ""), (".pattern", f"{failing}\n"), (".status", f"{status} {earlier_calls}\n")):
        subject.put(f"{subject.folder}/{name}", text, 0o644)
    exit_status, output = subject.run()
    calls = subject.read(f"{subject.folder}/.calls").split("\0")[:-1]
    was_disturbed = subject.read(f"{subject.folder}/.pattern") != f"{failing}\n"
    return Outcome(exit_status, output, calls, was_disturbed)


def convert_to_pattern(call: str) -> str:
    """Returns a shell pattern on one line that matches this command line in every run."""
    return _VOLATILE.sub("*", re.sub(r"[][*?\\\n]|[^ -~]", "?", call))


def list_fault_points(calls: Iterable[str], repeats: bool) -> list[tuple[str, int]]:
    """Returns the pattern of each command line that is to fail, with the number of its calls that work before.

    With REPEATS, each call of a command line is a point: a guard often repeats a question that the script has asked.
    """
    counts = Counter(convert_to_pattern(call) for call in calls)
    return [(pattern, earlier) for pattern in sorted(counts) for earlier in range(counts[pattern] if repeats else 1)]


def find_violation(failing: str, undisturbed: Outcome, disturbed: Outcome, destructive: Iterable[str]) -> str:
    """Returns which rule the disturbed run has broken, or "" if none."""
    starts = tuple(pattern.rstrip("*") for pattern in destructive)
    if harmful := [call for call in disturbed.calls if call.startswith(starts)]:
        return f"it has run {harmful}"
    if SECRET in disturbed.output:
        return "it shows the secret"
    if disturbed.status == 0 and undisturbed.status != 0:
        return "it has succeeded, unlike the undisturbed run"
    if any(re.match(pattern, failing) for pattern in RULES["with_secrets"]):
        return "it shows the message of a program with a secret" if MARK in disturbed.output else ""
    if MARK in disturbed.output or disturbed.summarize() == undisturbed.summarize():
        return ""
    if any(re.match(pattern, failing) for pattern in RULES["without_message"]):
        return ""
    return "its result differs, without the program's message"
