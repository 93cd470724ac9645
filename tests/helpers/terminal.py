"""Runs a command on a terminal of its own, at which a test waits for text and types."""

from __future__ import annotations

import fcntl
import os
import re
import select
import struct
import subprocess
import termios
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Self

from sandbox.patience import LONGEST

CTRL_C = "\x03"
_ROWS, _COLUMNS = 25, 80


class Terminal:
    """A command on an 80-column terminal, for a `with` block. `timeout` limits each wait, in seconds."""

    def __init__(self, command: Sequence[str], folder: Path, env: Mapping[str, str], timeout: float = 60) -> None:
        self._keyboard, device = os.openpty()
        fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("4H", _ROWS, _COLUMNS, 0, 0))
        # Ctrl+C reaches only a process that has the terminal as its controlling one, and does not ignore SIGINT.
        self._process = subprocess.Popen(
            ["setsid", "--ctty", "env", "--default-signal=INT", "--unset=COLUMNS", "TERM=xterm", "NO_COLOR=1", *command],
            cwd=folder, env=env, stdin=device, stdout=device, stderr=device,
        )  # fmt: skip
        os.close(device)
        self._timeout = timeout * LONGEST
        self._output = b""
        self._seen = 0

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait()
        os.close(self._keyboard)
        print(*self.lines, sep="\n")

    @property
    def lines(self) -> list[str]:
        """The lines that remain on the screen. Text that a carriage return has overwritten is omitted."""
        text = self._output.decode("utf-8", "replace").replace("\r\n", "\n").removesuffix("\n")
        return [line.rpartition("\r")[2] for line in text.split("\n")]

    def answer(self, pattern: str, keys: str) -> None:
        """Waits until the command prints text that matches the pattern, and then types the keys."""
        deadline = time.monotonic() + self._timeout
        while not re.search(pattern.encode(), self._output[self._seen :]):
            assert self._read(deadline), f"the command has ended without printing: {pattern}"
        self._seen = len(self._output)
        os.write(self._keyboard, keys.encode())

    def finish(self) -> int:
        """Waits for the end of the command, and returns its exit status."""
        deadline = time.monotonic() + self._timeout
        while self._read(deadline):
            pass
        return self._process.wait(self._timeout)

    def _read(self, deadline: float) -> bool:
        """Reads further output, and returns False once the command has closed the terminal."""
        assert select.select([self._keyboard], [], [], max(deadline - time.monotonic(), 0))[0], "the command hangs"
        try:
            data = os.read(self._keyboard, 4096)
        except OSError:
            return False
        self._output += data
        return bool(data)
