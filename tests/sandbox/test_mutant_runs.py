"""`make mutants` isolates each run, and counts only a failed test as a catch."""

from __future__ import annotations

import os
import socket
import sys
from pathlib import Path

import pytest
from mutants.__main__ import build_pytest_command, isolate_project, parse_options
from mutants.isolation import Isolation
from mutants.runner import Outcome, Runner, Verdict
from mutants.selection import list_mutants

from sandbox.base import get_base_root

pytestmark = pytest.mark.sandbox

PATIENCE = 600
CONNECT = """
import socket, sys
family, address = (socket.AF_INET, ("127.0.0.1", int(sys.argv[1]))) if sys.argv[1].isdigit() else (socket.AF_UNIX, sys.argv[1])
print("connected" if socket.socket(family).connect_ex(address) == 0 else "refused")
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "project").mkdir()
    return tmp_path / "project"


@pytest.fixture
def isolation(project: Path) -> Isolation:
    folders = (project, Path(sys.prefix), Path(sys.base_prefix))
    return Isolation(project, {folder: folder for folder in folders})


def run_shell(isolation: Isolation, code: str) -> str:
    result = isolation.run(["sh", "-ec", code], PATIENCE)
    assert result.status == 0, result.output
    return result.output


def test_changed_and_deleted_files_stay_as_they_were(isolation: Isolation, project: Path) -> None:
    (project / "changed").write_text("old\n")
    (project / "deleted").write_text("old\n")
    (project.parent / "outside").write_text("old\n")
    changes = "echo new >changed; rm deleted; touch created; rm -f ../outside; touch ../beside; ls; cat changed"

    assert run_shell(isolation, changes).split() == ["changed", "created", "new"]
    files = {path.name: path.read_text() for path in project.parent.rglob("*") if path.is_file()}
    assert files == {"changed": "old\n", "deleted": "old\n", "outside": "old\n"}
    assert run_shell(isolation, "ls; cat changed").split() == ["changed", "deleted", "old"]


def test_every_writable_mount_is_a_throwaway_one(isolation: Isolation) -> None:
    mounts = [line.split() for line in run_shell(isolation, "cat /proc/mounts").splitlines()]
    writable = {target: kind for _, target, kind, options, *_ in mounts if options.startswith("rw")}
    assert writable["/"] == "overlay"
    assert {target for target, kind in writable.items() if kind not in ("overlay", "tmpfs")} == {
        "/dev/pts",
        "/proc/sys/net",
    }


def test_there_is_no_disk_and_no_privilege_to_set_the_clock(isolation: Isolation) -> None:
    assert run_shell(isolation, "find /dev -type b") == ""
    capabilities = run_shell(isolation, "setpriv --dump | grep 'bounding set'")
    assert "sys_admin" in capabilities and "sys_time" not in capabilities and "sys_module" not in capabilities


def test_the_only_network_is_a_loopback_of_its_own(isolation: Isolation) -> None:
    assert run_shell(isolation, "ip -brief link show up | cut -d ' ' -f 1; ip route") == "lo\n"
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = str(server.getsockname()[1])
        assert isolation.run([sys.executable, "-c", CONNECT, port], PATIENCE).output == "refused\n"


def test_a_socket_file_leads_to_no_process_outside(
    isolation: Isolation, project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(project)
    with socket.create_server("socket", family=socket.AF_UNIX):
        assert run_shell(isolation, "ls") == "socket\n"
        assert isolation.run([sys.executable, "-c", CONNECT, "socket"], PATIENCE).output == "refused\n"


def test_processes_and_variables_from_outside_are_invisible(
    isolation: Isolation, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SSH_AUTH_SOCK", "agent")
    namespace, agent = run_shell(isolation, 'readlink /proc/self/ns/pid; echo "${SSH_AUTH_SOCK:-unset}"').split()
    assert namespace != os.readlink("/proc/self/ns/pid") and agent == "unset"


def test_the_time_limit_ends_a_command(isolation: Isolation) -> None:
    assert isolation.run(["sleep", "infinity"], seconds=0.5).status is None


def test_a_sandbox_boots_in_the_isolation(tmp_path: Path) -> None:
    get_base_root()
    test = "tests/sandbox/test_isolation.py::test_only_network_settings_are_writable_in_proc_and_sys"
    command = [*build_pytest_command(parse_options(["--tests", test])), test]
    result = isolate_project(tmp_path).run(command, PATIENCE)
    assert result.status == 0, result.output


def judge_limit(isolation: Isolation, project: Path, assertion: str) -> Outcome:
    (project / "limit.py").write_text("def is_small(number):\n    return number < 10\n")
    (project / "test_limit.py").write_text(f"from limit import is_small\ndef test_limit():\n    assert {assertion}\n")
    (mutant,) = list_mutants(project, "limit.py")
    command = ["env", "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1", sys.executable, "-m", "pytest"]
    outcome = Runner(isolation, command).judge(mutant, ["test_limit.py"])
    assert (project / "limit.py").read_text() == mutant.source
    return outcome


def test_a_failing_test_catches_the_mutant(isolation: Isolation, project: Path) -> None:
    assert judge_limit(isolation, project, "not is_small(10)") == (Verdict.CAUGHT, "test_limit.py::test_limit")


def test_a_mutant_survives_a_test_that_misses_the_boundary(isolation: Isolation, project: Path) -> None:
    assert judge_limit(isolation, project, "is_small(1)").verdict == Verdict.SURVIVED


def test_a_test_that_fails_without_the_mutant_is_no_catch(isolation: Isolation, project: Path) -> None:
    assert judge_limit(isolation, project, "is_small(20)").verdict == Verdict.UNTESTED


def test_a_crash_of_pytest_is_no_catch(isolation: Isolation, project: Path) -> None:
    crash = "not is_small(10) or __import__('os')._exit(1)"
    assert judge_limit(isolation, project, crash).verdict == Verdict.UNTESTED
