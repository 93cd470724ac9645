"""Tests of the sandbox itself: running commands, isolation of files, and cleanup."""

import os
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from . import requirements
from .fixtures import MakeSandbox
from .harness import Sandbox

pytestmark = pytest.mark.sandbox


@pytest.fixture(scope="module")
def node(make_shared: MakeSandbox) -> Sandbox:
    return make_shared()


def test_timeout_kills_all_processes_of_the_command(node: Sandbox) -> None:
    with pytest.raises(subprocess.TimeoutExpired):
        node.run("sleep 77 & sleep 77", timeout=0.2)
    # The killed processes take a moment to disappear.
    gone = "for i in $(seq 100); do pgrep -fx 'sleep 77' || exit 7; sleep 0.1; done"
    assert node.run(gone, timeout=60).status == 7


def test_data_of_the_test_machine_is_not_visible(node: Sandbox) -> None:
    assert node.run("ls -A /root /home /tmp /opt /srv /mnt").stdout.count("\n\n") == 5
    assert not node.exists("/etc/timezone")
    assert not node.exists("/etc/debian_version")


def test_changes_in_a_sandbox_do_not_reach_the_test_machine(make_sandbox: MakeSandbox) -> None:
    node = make_sandbox()
    node.run("echo 'mine' > /etc/hosts; rm -r /etc/net; echo x > /dev/shm/pvegen-test; hostname other").check()
    assert "mine" not in Path("/etc/hosts").read_text()
    assert not os.path.exists("/dev/shm/pvegen-test")
    assert os.uname().nodename != "other"


def test_absolute_symlinks_resolve_inside_the_sandbox(make_sandbox: MakeSandbox) -> None:
    node = make_sandbox()
    node.run("ln -s /etc/pvegen-real /etc/link; ln -s /srv /etc/folder").check()
    node.put("/etc/link", "text")
    node.put("/etc/folder/new/file", "text", 0o600)
    assert node.read("/etc/pvegen-real") == node.read("/srv/new/file") == "text"
    assert not os.path.exists("/etc/pvegen-real")
    node.remove("/etc/folder")
    assert node.exists("/srv/new/file")


def test_changes_lists_the_differences_from_a_fresh_installation(make_sandbox: MakeSandbox) -> None:
    node = make_sandbox()
    assert node.changes() == {}
    node.run("echo new > /etc/new; rm /etc/hosts; chmod 600 /etc/resolv.conf; ln -s x /root/link; mkdir /srv/d").check()
    kinds = {path: entry.kind for path, entry in node.changes().items()}
    assert kinds == {
        "/etc/new": "file", "/etc/hosts": "gone", "/etc/resolv.conf": "file", "/root/link": "link",
        "/srv/d": "directory",
    }  # fmt: skip


def test_power_cut_reboots_without_running_stop_commands(make_sandbox: MakeSandbox) -> None:
    node = make_sandbox()
    node.set_unit("noted", ExecStop="touch /etc/stopped", WantedBy="multi-user.target")
    node.run("systemctl start noted").check()
    node.power_cut()
    assert not node.exists("/etc/stopped")
    assert "10.0.0.251/24" in node.run("ip -br address show eth0").stdout


def _list_processes(namespace: int) -> list[str]:
    """Returns the processes in the network namespace with this inode number."""
    found = []
    for process in filter(str.isdigit, os.listdir("/proc")):
        try:
            if os.stat(f"/proc/{process}/ns/net").st_ino == namespace:
                found.append(process)
        except OSError:
            continue
    return found


def test_closed_sandbox_leaves_no_processes_or_mounts(make_sandbox: MakeSandbox) -> None:
    mounts = Path("/proc/self/mountinfo").read_text()
    with Sandbox(root_password="secret") as node:
        node.run("setsid sleep 44 > /dev/null 2>&1 < /dev/null &").check()
        namespace = os.stat(f"/proc/{node.pid}/ns/net").st_ino
        assert len(_list_processes(namespace)) >= 3
    assert _list_processes(namespace) == []
    assert Path("/proc/self/mountinfo").read_text() == mounts


def test_killed_test_leaves_no_sandbox_processes(eventually: Callable[[Callable[[], bool]], None]) -> None:
    code = (
        f"import sys, os, time; sys.path.insert(0, {str(Path(__file__).parent.parent)!r})\n"
        "from sandbox import Sandbox\n"
        "with Sandbox() as s:\n"
        "    s.run('setsid sleep 33 &')\n"
        "    print(os.stat(f'/proc/{s.pid}/ns/net').st_ino, flush=True)\n"
        "    time.sleep(60)\n"
    )
    with subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        namespace = int(process.stdout.readline())
        assert _list_processes(namespace)
        process.send_signal(signal.SIGKILL)
    eventually(lambda: _list_processes(namespace) == [])


def test_missing_sandbox_requirement_skips_locally_and_fails_in_ci(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(requirements, "missing_requirement", lambda: "a sandbox needs root")
    monkeypatch.delenv("CI", raising=False)
    with pytest.raises(pytest.skip.Exception, match="a sandbox needs root"):
        requirements.require_sandbox()
    monkeypatch.setenv("CI", "true")
    with pytest.raises(pytest.fail.Exception, match="a sandbox needs root"):
        requirements.require_sandbox()
