"""Table rows for the functions of update.sh: a state, a failing program, and the expected status and changes."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from helpers.shell_runner import ShellResult, ShellRunner
from helpers.update_support import LOCK, build_script

DONE, FAILED, USAGE, REFUSED = 0, 1, 64, 78

_PROGRAMS = (
    "apt-get", "apt-repo", "ceph", "dpkg", "ha-manager", "pct", "proxmox-boot-tool", "qm", "rpm", "ssh", "step",
    "systemctl", "systemd-run", "update-initramfs", "update-kernel",
)  # fmt: skip
_QUERY = re.compile(r" (is-active|is-enabled|is-system-running|ok-to-stop|list)\b|^rpm -q|^apt-get -s")
# pve1 and pve2 are online, without guests, HA and Ceph. Each wait makes one attempt.
_IDLE_CLUSTER = """
action='' off='' force='' source_dir='' stop_node='' kind=- state='- is up to date'
list_nodes() { say pve1 pve2; }
list_offline_nodes() { :; }
is_quorate() { true; }
has_ha() { false; }
has_ceph() { false; }
list_running_guests() { :; }
list_running_tasks() { :; }
get_major_version() { say "$oldest_major"; }
wait_for() { shift 2; "$@" >/dev/null; }
on_node() { ssh "$@"; }
call_ceph() { ceph "$@"; }
call_apt() { shift; apt-get "$@"; }
"""


def answer(**outputs: str) -> str:
    """Returns shell code that makes each function print a text."""
    return "".join(f"{function}() {{ say {shlex.quote(text)}; }}\n" for function, text in outputs.items())


def trace(*functions: str) -> str:
    """Returns shell code that replaces each function by the program `step`, whose calls count as changes."""
    return "".join(f"{function}() {{ step {function}; }}\n" for function in functions)


def note(*lines: str) -> str:
    """Returns shell code that adds lines to the update lock."""
    return f'say {shlex.join(lines)} >>"$lock"\n'


@dataclass(frozen=True)
class UpdateCase:
    """One run of a function on pve1, which holds the update lock.

    - `changes`: a part of each state-changing command that must run, in order. No other one may run.
    - `state`: shell code that runs first.
    - `failing`: a program that fails, and a glob for its arguments.
    - `text`: a part of the output.
    - `files`: the contents of files afterwards; None for a missing file.
    """

    name: str
    status: int
    changes: Sequence[str] = ()
    state: str = ""
    failing: str = ""
    text: str = ""
    files: Mapping[str, str | None] = field(default_factory=dict)

    def check(self, node: ShellRunner, command: str, healthy_state: str = "") -> ShellResult:
        if self.failing:
            program, _, arguments = self.failing.partition(" ")
            node.fail(program, arguments or "*")
        result = node.run("\n".join([_IDLE_CLUSTER, healthy_state, self.state, command]))

        changes = [call for call in node.list_calls(*_PROGRAMS) if not _QUERY.search(call)]
        assert (result.status, len(changes)) == (self.status, len(self.changes)), (changes, result)
        assert all(part in change for part, change in zip(self.changes, changes, strict=True)), changes
        assert self.text in result.output, result
        files = {path: node.read(path) for path in self.files}
        assert files == self.files, files
        return result


def for_cases(*cases: UpdateCase) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("case", cases, ids=[case.name for case in cases])


def create_node(folder: Path, target: str = "pve-9", tables: str = "") -> ShellRunner:
    node = ShellRunner(folder, build_script(folder, tables, target=target))
    for program in _PROGRAMS:
        node.mock(program)
    node.mock("uname", "echo pve1")
    node.write(LOCK, "format 2\n")
    return node
