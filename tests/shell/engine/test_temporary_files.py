"""/run holds the temporary files of the shell and of read-only programs, but not those of programs that change a node."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.runtime_support import run_runtime

SHOW = "sh -c 'echo ${TMPDIR:-default}'"


def test_a_change_gets_the_default_directory() -> None:
    assert run_runtime(f"export TMPDIR=/run; {SHOW}; with_commands_allowed {SHOW}").split() == ["/run", "default"]


def test_a_command_outside_of_a_change_gets_the_default_directory(tmp_path: Path) -> None:
    mocks = "".join(f"{name}() {{ :; }}\n" for name in ("log_command", "out", "guard_before_command"))
    mocks += f"mktemp() {{ echo {tmp_path}/output; }}\nexport TMPDIR=/run; step=kernel allows_commands=''\n"
    assert run_runtime(f'{mocks}run sh {SHOW}; echo "$run_output"') == "default\n"


@pytest.mark.not_quick
@pytest.mark.parametrize("shell", ["dash", "bash --posix"])
def test_here_documents_stay_in_memory_during_changes(tmp_path: Path, shell: str) -> None:
    runtime = workstation.get_renderer().get_runtime("none").text.replace("TMPDIR=/run\n", f"TMPDIR={tmp_path}\n")
    # bash uses a pipe for a short one.
    script = f"{runtime}\nstop_exporting_tmpdir\nreadlink /proc/self/fd/0 <<END\n{'x' * 100_000}\nEND\n"
    done = subprocess.run([*shlex.split(shell), "-s"], input=script, capture_output=True, text=True, check=True)
    assert done.stdout.startswith(("pipe:", f"{tmp_path}/"))
