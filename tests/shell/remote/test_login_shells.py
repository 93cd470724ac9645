"""Remote programs arrive unchanged under any login shell, and use sudo only if the account is not root."""

from __future__ import annotations

import os
import shlex
import subprocess
from pathlib import Path

import pytest

from pvegen.remote.shell import wrap_for_login_shell

TEXT = "".join(map(chr, range(1, 128))) + "é€ !! !$ \\\\ \\' '' \\n \\0101 \\c %s $(id) `id` {a,b} ~ \\\n\n#end"
CONNECTION = "10.0.0.9 4000 10.0.0.1 22"


def run_as(uid: int, login_shell: str, program: str, folder: Path) -> subprocess.CompletedProcess[bytes]:
    """Runs a program as sshd would. The mock sudo has the environment of the real one with env_reset."""
    sudo = f'[ "$1 $2" = "-n -H" ] && shift 2 && exec env -i PATH="$PATH" HOME={folder}/root SUDO_UID={uid} "$@"'
    (folder / "root").mkdir()
    for name, text in {"id": f"echo {uid}", "sudo": sudo}.items():
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    env = {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), "SSH_CONNECTION": CONNECTION}
    words = [*login_shell.split(), "-c", wrap_for_login_shell(program)]
    return subprocess.run(words, input=b"input", env=env, cwd=folder, capture_output=True, check=False)


@pytest.mark.not_quick
@pytest.mark.parametrize("uid", [0, 1000])
@pytest.mark.parametrize(
    "login_shell",
    [
        pytest.param(shell, marks=pytest.mark.needs(shell.split()[0]))
        for shell in ("tcsh", "fish", "zsh", "zsh -o rcquotes", "bash", "dash")
    ],
)
def test_text_input_and_exit_status_pass_any_login_shell(tmp_path: Path, login_shell: str, uid: int) -> None:
    done = run_as(uid, login_shell, f'printf %s "$#"{shlex.quote(TEXT)}\ncat\nstatus=7\nexit $status', tmp_path)
    assert (done.returncode, done.stdout.decode(), done.stderr) == (7, f"0{TEXT}input", b"")


@pytest.mark.parametrize(("uid", "expected"), [(0, "none {}"), (1000, "1000 {}/root")])
def test_only_other_accounts_use_sudo_and_the_program_keeps_the_connection(
    tmp_path: Path, uid: int, expected: str
) -> None:
    done = run_as(uid, "sh", 'echo "${SUDO_UID:-none} $PWD $SSH_CONNECTION"', tmp_path)
    assert done.stdout.decode() == f"{expected.format(tmp_path)} {CONNECTION}\n"
