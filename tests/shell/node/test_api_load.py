"""verify loads the API only if a module or library has changed since the last successful load."""

import os
import time
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

MODULE, RECORD = "/usr/share/perl5/PVE/API2.pm", "/run/pvegen/api-loaded"
# Timestamps advance only with the kernel's tick.
CHANGE_MODULE = f"""
for record in /run/pvegen/api-*; do
    until [ -n "$(find {MODULE} -cnewer "$record")" ]; do echo change >>{MODULE}; done
done
"""


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    """A node on which a module has changed since pvedaemon started."""
    shell = ShellRunner(tmp_path)
    shell.mock("pvesh")
    os.utime(shell.write("/run/pvedaemon.pid"), (time.time() - 60,) * 2)
    shell.write(MODULE)
    return shell


def load(shell: ShellRunner) -> tuple[int, int]:
    """Returns the status of the test, and the number of calls of pvesh so far."""
    return shell.run("does_api_load").status, len(shell.list_calls("pvesh"))


def test_a_successful_load_is_remembered(shell: ShellRunner) -> None:
    assert [load(shell), load(shell)] == [(0, 1), (0, 1)]


def test_later_damage_fails_each_run(shell: ShellRunner) -> None:
    assert load(shell) == (0, 1)
    shell.run(CHANGE_MODULE)
    shell.fail("pvesh")
    assert [load(shell), load(shell)] == [(1, 2), (1, 3)]
    assert list(shell.get_path("/run/pvegen").glob("api-*")) == [shell.get_path(RECORD)]


def test_a_change_during_the_load_is_not_covered(shell: ShellRunner) -> None:
    shell.mock("pvesh", CHANGE_MODULE)
    assert [load(shell), load(shell)] == [(0, 1), (0, 2)]


def test_a_record_that_cannot_be_written_is_no_fault(shell: ShellRunner) -> None:
    shell.fail("mkdir")
    done = shell.run("does_api_load")
    assert (done.status, done.output, shell.read(RECORD)) == (0, "", None)
