"""A node in QEMU with systemd and a writable disk. It takes shell commands through agent.py."""

from __future__ import annotations

import shlex
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Self

from sandbox.machine import Result
from sandbox.patience import LONGEST

from .machine import MachineEnded, QemuProcess

# On a busy machine, emulated services miss systemd's usual time limits.
PATIENT = "systemd.default_timeout_start_sec=900 systemd.default_device_timeout_sec=900 systemd.service_watchdogs=0"


class PowerCut(Exception):
    """The node lost power while it ran a command."""


class QemuNode(ABC):
    """A node whose disks are the files *.disk in FOLDER. They keep their content from one `boot` to the next."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._process: QemuProcess | None = None

    def __enter__(self) -> Self:
        self.boot()
        return self

    def __exit__(self, *_: object) -> None:
        self.cut_power()
        for disk in self._folder.glob("*.disk"):
            disk.unlink()

    def boot(self) -> None:
        """Cuts the power if the node runs, starts it, and waits until it takes commands."""
        self.cut_power()
        self._process = QemuProcess(self._build_command())
        self.run("systemctl is-system-running --wait; udevadm settle").check()

    def reboot(self) -> None:
        """Shuts the node down cleanly, and boots it again."""
        assert self._process is not None
        with suppress(MachineEnded):
            self.run("systemctl reboot")
            for _ in self._process.read_replies(600):
                pass
        self.boot()

    def cut_power(self) -> None:
        if self._process:
            self._process.close()
            self._process = None

    def run(self, command: str, stdin: str = "") -> Result:
        """Runs a shell command as root. Raises PowerCut if the node resets itself meanwhile."""
        assert self._process is not None
        try:
            self._process.send_request({"command": command, "stdin": stdin})
            return Result(**next(self._process.read_replies(600 * LONGEST)))
        except MachineEnded:
            if "sysrq: Resetting" in self._process.log():
                raise PowerCut from None
            raise

    def put(self, path: str, content: str, mode: int = 0o644) -> None:
        quoted = shlex.quote(path)
        self.run(f'mkdir -p "$(dirname {quoted})" && cat >{quoted} && chmod {mode:o} {quoted}', content).check()

    @abstractmethod
    def _build_command(self) -> list[str]:
        """Returns the command that starts QEMU for the next boot."""


def create_system_disk(root: Path, folder: Path, files: Mapping[str, str], unwanted: Sequence[Path] = ()) -> None:
    """Copies ROOT into FOLDER/system.disk, without the UNWANTED paths of it, and adds FILES.

    FILES must have the unit lab-agent.service, which multi-user.target then starts.
    """
    disk = str(folder / "system.disk")
    subprocess.run(["mke2fs", "-q", "-t", "ext4", "-d", str(root), disk, "4G"], check=True, capture_output=True)
    commands = [f"rm /{path.relative_to(root)}" for path in unwanted]
    agent = {"/usr/lib/lab-agent.py": Path(__file__).with_name("agent.py").read_text()}
    for number, (path, content) in enumerate({**files, **agent}.items()):
        (folder / f"file{number}").write_text(content)
        commands += [f"rm {path}", f"write {folder}/file{number} {path}"]
    wants = "/etc/systemd/system/multi-user.target.wants"
    commands.append(f"symlink {wants}/lab-agent.service /usr/lib/systemd/system/lab-agent.service")
    script = "\n".join(commands).encode()
    subprocess.run(["debugfs", "-w", "-f", "-", disk], input=script, check=True, capture_output=True)
