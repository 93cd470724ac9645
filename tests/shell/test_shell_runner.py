"""The shared runner keeps shell code within its folder, and lets no test pass by accident."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner


@pytest.mark.parametrize("path", ["/etc/hosts", "/run", "/var/lib/x", "/proc/sys/net", "/usr/local/sbin", "/boot"])
def test_paths_of_the_node_are_moved_below_the_root(tmp_path: Path, path: str) -> None:
    shell = ShellRunner(tmp_path, "")
    result = shell.run(f'path={path}; echo "$path ${{#path}}"')
    assert result.stdout == f"{path} {len(str(shell.get_path(path)))}\n"


def test_only_the_matching_call_fails(tmp_path: Path) -> None:
    shell = ShellRunner(tmp_path, "")
    shell.fail("touch", when="*/etc/b", status=3)
    assert shell.run("touch /etc/a && touch /etc/b").status == 3
    assert (shell.read("/etc/a"), shell.read("/etc/b")) == ("", None)
    assert shell.list_calls("touch") == ["touch /etc/a", "touch /etc/b"]


def test_failure_that_never_happens_fails_the_test(tmp_path: Path) -> None:
    shell = ShellRunner(tmp_path, "")
    shell.fail("touch", when="*/etc/b")
    with pytest.raises(AssertionError, match="touch has not failed"):
        shell.run("touch /etc/a")


@pytest.mark.parametrize("commands", ["uname", "echo $unknown"])
def test_unlisted_program_or_unset_variable_fails_the_test(tmp_path: Path, commands: str) -> None:
    shell = ShellRunner(tmp_path, "export PATH=/usr/sbin:/usr/bin:/sbin:/bin\n")
    with pytest.raises(AssertionError, match=r"not found|not set"):
        shell.run(commands)


@pytest.mark.parametrize(
    ("commands", "status"),
    [("stop why", 1), ("phase=need; stop why", 78), ("within 600 false", 1), ("differs a b '' run what true", 0)],
)
def test_commands_run_in_the_real_engine(tmp_path: Path, commands: str, status: int) -> None:
    result = ShellRunner(tmp_path).run(commands)
    assert (result.status, result.stderr) == (status, "")
