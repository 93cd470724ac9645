"""Which logins, terminals and answers can confirm a firewall change on trial, with real processes."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

import pytest
from helpers import workstation
from helpers.runtime_support import mock_output, read_chapters, run_runtime
from helpers.terminal import Terminal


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


def test_only_a_screen_or_serial_port_is_a_real_console() -> None:
    real = ["/dev/tty1", "/dev/tty12", "/dev/ttyS0", "/dev/ttyAMA0", "/dev/hvc0"]
    others = ["/dev/pts/1", "/dev/tty", "/dev/ttyp0", "/dev/console", "not a tty"]
    question = 'tty() { echo "$name"; }; if is_real_console; then echo "$name"; fi'
    assert run_runtime(f"for name in {shlex.join(real + others)}; do {question}; done").split() == real


def open_question(folder: Path, setup: str = "") -> Terminal:
    """Starts the question on a terminal, with a trial in that folder."""
    (folder / "pending").touch()
    commands = f"{read_chapters('firewall')}\nfirewall_trial=$PWD\n{setup}\nask_to_keep_firewall </dev/null >output"
    runtime = workstation.get_renderer().get_runtime("etcnet").text
    (folder / "script").write_text(f"{runtime}\n{commands}\n", "utf-8")
    return Terminal(["sh", "script"], folder, os.environ)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("answers", "status"), [(["yes\n"], 0), (["\n", "y\n", "YES\n"], 0), (["no\n"], 1), (["\x04"], 1)]
)
def test_only_yes_keeps_the_rules(tmp_path: Path, answers: list[str], status: int) -> None:
    with open_question(tmp_path) as terminal:
        for answer in answers:
            terminal.answer("Type yes: ", answer)
        assert terminal.finish() == status
    assert (tmp_path / "asking").read_text()


@pytest.mark.not_quick
def test_a_yes_that_was_typed_ahead_is_discarded(tmp_path: Path) -> None:
    with open_question(tmp_path, "echo loading; read -r _") as terminal:
        terminal.answer("loading", "\nyes\nyes\n")
        terminal.answer("Type yes: ", "no\n")
        assert terminal.finish() == 1


@pytest.mark.not_quick
@pytest.mark.parametrize(("event", "reads"), [(":", 3), ("rm pending", 1)])
def test_the_question_ends_after_five_minutes_or_with_the_trial(tmp_path: Path, event: str, reads: int) -> None:
    """Each attempt to read takes 100 seconds."""
    setup = f"""
        : >reads
        cut() {{ echo $(($(wc -l <reads) * 100)); }}
        timeout() {{ echo >>reads; {event}; return 124; }}
    """
    with open_question(tmp_path, setup) as terminal:
        assert terminal.finish() == 1
    assert (tmp_path / "reads").read_text() == "\n" * reads
