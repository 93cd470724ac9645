"""Which logins can confirm a firewall change on trial, with real processes."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from helpers.runtime_support import mock_output, read_chapters, run_runtime


@pytest.mark.parametrize(
    ("processes", "login"),
    [
        ("5 1 5 sshd\n7 5 7 sshd-session\n8 7 8 bash\nSELF 8 8 sh", "7"),
        ("6 1 6 tmux: server\n8 6 8 bash\nSELF 8 8 sh", "6"),
        ("4 1 4 login\n8 4 4 bash\nSELF 8 4 sh", "4"),
        ("8 1 4 bash\nSELF 8 4 sh", "none"),
        ("8 0 0 bash\nSELF 8 0 sh", "8"),
    ],
    ids=["ssh", "tmux", "console", "leader-has-ended", "container"],
)
def test_the_process_that_began_the_login_is_found(processes: str, login: str) -> None:
    mocks = f'ps() {{ echo {shlex.quote(processes)} | sed "s/SELF/$$/"; }}\n'
    assert run_runtime(f"{read_chapters('firewall')}\n{mocks}find_login_process") == f"{login}\n"


@pytest.mark.not_quick
def test_a_login_is_dated_within_a_second(tmp_path: Path) -> None:
    """The clock stands still at 1000.9, and the login is 0.3 seconds old."""
    (tmp_path / "7").mkdir()
    (tmp_path / "7/stat").write_text(f"7 (a) b) S {'0 ' * 18}4970 0\n")
    (tmp_path / "uptime").write_text("50.00 1.00\n")
    chapter = read_chapters("firewall").replace("/proc/", f"{tmp_path}/")
    mocks = mock_output("date", "1000.9") + "find_login_process() { echo $login; }\n"
    questions = (
        'for login in 7 none; do for since in 1000.5 1000.7 ""; do is_login_newer_than "$since"; echo $?; done; done'
    )
    assert run_runtime(f"{chapter}\n{mocks}{questions}").split() == ["0", "1", "1", "1", "1", "1"]
