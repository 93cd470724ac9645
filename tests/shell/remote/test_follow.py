"""The program that follows a detached run ends with that run's exit status."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

from pvegen.remote.shell import build_remote_command

RUN = "/run/pvegen/desk/run1"
KILLED = 137


@pytest.mark.parametrize(("status_file", "status"), [("0\n", 0), ("78\n", 78), (None, KILLED)])
def test_a_run_that_has_left_no_status_counts_as_killed(tmp_path: Path, status_file: str | None, status: int) -> None:
    with subprocess.Popen(["true"]) as ended_process:
        pass
    shell = ShellRunner(tmp_path, script="")
    shell.write(f"{RUN}.pid", f"{ended_process.pid}\n")
    shell.write(f"{RUN}.lines", "ok 1\n")
    if status_file is not None:
        shell.write(f"{RUN}.status", status_file)

    result = shell.run(build_remote_command("follow", id="run1", offset=0))
    assert (result.status, result.stdout) == (status, "\npvegen-lines\nok 1\n")
