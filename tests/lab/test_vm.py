"""The virtual machine, seen from the host: it ends with its parent, keeps its image, and reports missing
requirements.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from sandbox import workdir
from sandbox.patience import LONGEST

from .vm import requirements
from .vm.image import Image, ensure_image
from .vm.machine import BOOT, MachineEnded, VirtualMachine, build_vm_command

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]

_START = """
import sys, time
from pathlib import Path
from lab.vm.image import ensure_image
from lab.vm.machine import VirtualMachine
machine = VirtualMachine(ensure_image(), Path(sys.argv[1]))
print(machine.pid, flush=True)
time.sleep(600)
"""


@pytest.fixture
def empty_archive(tmp_path: Path) -> Path:
    """An empty archive: the machine boots, finds nothing to do and powers off."""
    requirements.require_vm()
    path = tmp_path / "empty.tar"
    path.write_bytes(b"\0" * 10240)
    return path


def is_running(pid: int) -> bool:
    """Returns whether a process exists and is not a zombie."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except FileNotFoundError:
        return False


def test_vm_ends_when_its_parent_process_is_killed(empty_archive: Path) -> None:
    """The virtual machine ends with the process that started it, killed or not."""
    ensure_image()
    words = [sys.executable, "-c", _START, str(empty_archive)]
    environment = {**os.environ, "PYTHONPATH": str(workdir.PROJECT / "tests"), "TMPDIR": str(empty_archive.parent)}
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True, env=environment) as starter:
        assert starter.stdout is not None
        pid = int(starter.stdout.readline())
        assert is_running(pid)
        starter.send_signal(signal.SIGKILL)
    end = time.monotonic() + 10 * LONGEST
    while is_running(pid):
        assert time.monotonic() < end, "QEMU is there still"
        time.sleep(0.1)


def test_vm_exit_is_reported_with_its_console_output(empty_archive: Path) -> None:
    """The exit of a virtual machine is reported with the last lines of its console."""
    with (
        VirtualMachine(ensure_image(), empty_archive) as machine,
        pytest.raises(MachineEnded, match=r"has ended(.|\n)*Power down"),
    ):
        next(machine.read_replies(BOOT))


def test_vm_has_no_network_card_and_read_only_disks(tmp_path: Path) -> None:
    """The QEMU command line has no network card, and both disks are read-only."""
    words = build_vm_command(Image(tmp_path), tmp_path / "share")
    assert words[words.index("-nic") + 1] == "none"
    drives = [word for word in words if word.startswith("file=")]
    assert len(drives) == 2 and all("readonly=on" in drive for drive in drives)


def test_missing_package_skips_vm_tests_and_fails_them_in_ci(monkeypatch: pytest.MonkeyPatch) -> None:
    """Without the required packages, VM tests are skipped with a clear reason. In CI they fail."""
    monkeypatch.setitem(requirements.PROGRAMS, "no-such-program", "some-package")
    reason = requirements.find_missing_requirement()
    assert reason is not None and "Debian packages: some-package" in reason
    monkeypatch.setenv("CI", "true")
    with pytest.raises(pytest.fail.Exception, match="some-package"):
        requirements.require_vm()
    monkeypatch.delenv("CI")
    with pytest.raises(pytest.skip.Exception, match="some-package"):
        requirements.require_vm()


def test_insufficient_space_for_the_image_is_reported(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Insufficient disk space for the image is reported before anything is built."""
    monkeypatch.setenv("PVEGEN_LAB", str(tmp_path / "lab"))
    monkeypatch.setattr(requirements, "ROOM", 1 << 40)
    reason = requirements.find_missing_requirement()
    assert reason is not None and "make room, or set PVEGEN_LAB" in reason
