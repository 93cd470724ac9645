"""Starts the virtual machine, communicates with the program in it, and stops it."""

from __future__ import annotations

import json
import os
import select
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from types import TracebackType
from typing import Any, Self

from sandbox.patience import LONGEST

from .image import INIT, Image

# Two processors, emulated by a thread each. The root's disk is an NVMe, for which Debian's kernel needs no module and so
# no initramfs; the archive's is a virtio one. There is no network card. `panic=-1` with -no-reboot ends QEMU at a panic.
_QEMU = [
    "qemu-system-x86_64", "-nodefaults", "-no-user-config", "-no-reboot", "-display", "none", "-nic", "none",
    "-machine", "q35,smm=off", "-accel", "tcg,thread=multi", "-smp", "2",
]  # fmt: skip
_HARDWARE = [
    "-m", "1536", "-device", "nvme,drive=root,serial=root", "-device", "virtio-blk,drive=share", "-device", "virtio-serial",
]  # fmt: skip
_KERNEL = f"console=ttyS0 quiet panic=-1 root=/dev/nvme0n1 rootfstype=ext4 ro init={INIT}"
# Turns off hardening that emulation does not need. With address randomization (which norandmaps disables), QEMU
# translates code again for each process, and shell commands take four times as long.
FASTER = "norandmaps nokaslr mitigations=off init_on_alloc=0 audit=0 apparmor=0 transparent_hugepage=never tsc=reliable"
BOOT = 120 * LONGEST
"""The seconds within which the machine must send its first message."""


class MachineEnded(Exception):
    """The machine has exited or does not respond. The message includes the end of its console output."""


def build_qemu_command(*options: str) -> list[str]:
    """Returns the command that runs QEMU with these options, and ends it together with the process that starts it."""
    # That process may be gone before setpriv has asked for the signal, which then never comes.
    alone = '[ "$PPID" = "$0" ] && exec "$@"'
    return ["setpriv", "--pdeathsig", "KILL", "sh", "-c", alone, str(os.getpid()), *_QEMU, *options]


def build_vm_command(image: Image, share: Path, *more: str, kernel: str = "") -> list[str]:
    """Returns the command that runs the machine of IMAGE with the archive SHARE."""
    words = build_qemu_command(*_HARDWARE)
    for name, path in (("root", image.disk), ("share", share)):
        words += ["-drive", f"file={path},format=raw,if=none,readonly=on,id={name}"]
    return [*words, "-kernel", str(image.kernel), "-append", f"{_KERNEL} {FASTER} {kernel}", *more]


class QemuProcess:
    """A running QEMU. The program in it takes requests, and answers them, as lines of JSON."""

    def __init__(self, command: Sequence[str]) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="pvegen-vm-")
        self._console = Path(self._folder.name, "console")
        words = [*command, "-serial", f"file:{self._console}", *_build_port_options()]
        self._rest = b""
        self._process = subprocess.Popen(
            words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True
        )

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _t: type[BaseException] | None, _v: BaseException | None, _b: TracebackType | None) -> None:
        self.close()

    @property
    def pid(self) -> int:
        """The ID of the QEMU process."""
        return self._process.pid

    def close(self) -> None:
        """Kills QEMU."""
        self._process.kill()
        self._process.communicate()
        self._folder.cleanup()

    def send_request(self, question: dict[str, Any]) -> None:
        """Sends one request line to the program in the machine."""
        assert self._process.stdin is not None
        try:
            self._process.stdin.write(json.dumps(question).encode() + b"\n")
            self._process.stdin.flush()
        except BrokenPipeError:
            raise MachineEnded(self._format_failure("has ended")) from None

    def read_replies(self, seconds: float) -> Iterator[dict[str, Any]]:
        """Yields the replies from the machine. Raises MachineEnded if none arrives for SECONDS."""
        while True:
            while b"\n" in self._rest:
                line, _, self._rest = self._rest.partition(b"\n")
                yield json.loads(line)
            self._read(time.monotonic() + seconds)

    def _read(self, end: float) -> None:
        assert self._process.stdout is not None
        ready, _, _ = select.select([self._process.stdout], [], [], max(0, end - time.monotonic()))
        if not ready:
            raise MachineEnded(self._format_failure("says nothing"))
        data = os.read(self._process.stdout.fileno(), 65536)
        if not data:
            raise MachineEnded(self._format_failure("has ended"))
        self._rest += data

    def log(self) -> str:
        """Returns the console output."""
        return self._console.read_text(errors="replace") if self._console.exists() else ""

    def _format_failure(self, what: str) -> str:
        error = ""
        if self._process.poll() is not None and self._process.stderr is not None:
            error = self._process.stderr.read().decode(errors="replace")
        return f"the virtual machine {what}\n{error}--- its console\n{self.log()[-4000:]}"


class VirtualMachine(QemuProcess):
    """The running machine of IMAGE, which runs the tests of the archive SHARE."""

    def __init__(self, image: Image, share: Path) -> None:
        super().__init__(build_vm_command(image, share))


def _build_port_options() -> Sequence[str]:
    """Returns the options for a channel between QEMU's standard input and output and /dev/vport*p1 in the machine."""
    return ["-chardev", "stdio,id=host,signal=off", "-device", "virtserialport,chardev=host,nr=1,name=lab"]
