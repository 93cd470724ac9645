"""Runs a command on its own terminal, as a user at the node's console would."""

import contextlib
import fcntl
import os
import platform
import select
import signal
import struct
import subprocess
import termios
import time
from collections.abc import Callable, Mapping

from .patience import PATIENCE

_UNLOCK, _NUMBER = 0x40045431, 0x80045430  # TIOCSPTLCK, TIOCGPTN
_END_OF_INPUT = b"\x04"
_READ = 0 if platform.machine() == "x86_64" else 63  # the number of the system call


def _open_terminal(pid: int) -> tuple[int, int]:
    """Returns the master and slave of a new terminal in the devpts of process PID. Echo is off."""
    folder = f"/proc/{pid}/root/dev/pts"
    ours = os.open(f"{folder}/ptmx", os.O_RDWR | os.O_NOCTTY | os.O_CLOEXEC)
    fcntl.ioctl(ours, _UNLOCK, struct.pack("i", 0))
    number = struct.unpack("i", fcntl.ioctl(ours, _NUMBER, struct.pack("i", 0)))[0]
    theirs = os.open(f"{folder}/{number}", os.O_RDWR | os.O_NOCTTY | os.O_CLOEXEC)
    mode = termios.tcgetattr(theirs)
    mode[1] &= ~termios.ONLCR
    mode[3] &= ~termios.ECHO
    termios.tcsetattr(theirs, termios.TCSANOW, mode)
    return ours, theirs


def _reads_terminal(process: str) -> bool:
    """Returns whether the process with this folder in /proc is blocked in read(2) on a terminal."""
    try:
        with open(f"{process}/syscall") as file:
            number, descriptor, *_ = file.read().split()
        if int(number) != _READ:
            return False
        path = os.readlink(f"{process}/fd/{int(descriptor, 16)}")
    except (OSError, ValueError):
        return False
    return path == "/dev/tty" or path.startswith("/dev/pts/")


def _find_waiting_readers(pid: int) -> set[tuple[str, str]]:
    """Returns the processes that wait for a line on the node whose first process is PID, each with its sleep count.

    The count distinguishes a process that has not yet woken up for a typed line from one that waits for the next
    line.
    """
    found = set()
    node_proc = f"/proc/{pid}/root/proc"
    processes = [f"{node_proc}/{name}" for name in os.listdir(node_proc) if name.isdigit()]
    for process in filter(_reads_terminal, processes):
        with contextlib.suppress(OSError, StopIteration), open(f"{process}/status") as file:
            slept = next(line for line in file if line.startswith("voluntary_ctxt_switches"))
            found.add((process, slept))
    return found


class _Typist:
    """Chooses the next line to type: the next one of TYPED, or the one of ANSWERS whose prompt was just shown.

    An answer is reused for each matching prompt, and None types nothing. An unknown prompt gets end of input.
    """

    def __init__(self, typed: bytes, answers: Mapping[str, str | None] | None) -> None:
        self._lines = [line + b"\n" for line in typed.splitlines()]
        self._answers = answers
        self._seen = 0
        self._since: float | None = None

    def next(self, shown: bytes) -> bytes:
        """Returns the input for a waiting process after the output SHOWN, or nothing if the prompt may be
        incomplete.
        """
        if self._answers is None:
            return self._lines.pop(0) if self._lines else _END_OF_INPUT
        asked = shown[self._seen :].decode(errors="backslashreplace")
        prompt = max(self._answers, key=asked.rfind, default="")
        if prompt in asked and prompt:
            if self._answers[prompt] is None:
                return b""
            self._seen, self._since = len(shown), None
            return f"{self._answers[prompt]}\n".encode()
        self._since = self._since or time.monotonic()
        return _END_OF_INPUT if time.monotonic() - self._since > PATIENCE else b""


class TerminalClosed(Exception):
    """The terminal of a running command was closed, as the test requested."""


def run_on_terminal(
    words: list[str],
    env: dict[str, str],
    typed: bytes,
    timeout: float,
    pid: int,
    answers: Mapping[str, str | None] | None = None,
    closed_when: Callable[[], bool] | None = None,
) -> tuple[int, str, str]:
    """Runs WORDS on a new terminal of the node whose first process is PID, and returns (status, output, "").

    A line of TYPED is typed only when a process waits for one, because ssh and pvecm discard earlier input. End of
    input follows the last line. ANSWERS {part of a prompt: line to type} replaces TYPED, and is typed as the prompts
    appear.

    Raises subprocess.TimeoutExpired with the output so far, or TerminalClosed as soon as CLOSED_WHEN returns true.
    """
    ours, theirs = _open_terminal(pid)
    process = subprocess.Popen(
        ["setsid", "--ctty", "--wait", *words],
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
        env={"TERM": "dumb", **env},
        start_new_session=True,
    )
    os.close(theirs)
    shown = b""
    end = time.monotonic() + timeout
    typist = _Typist(typed, answers)
    served: set[tuple[str, str]] = set()
    try:
        while True:
            if closed_when is not None and closed_when():
                raise TerminalClosed
            # Output may still arrive shortly after the process has exited.
            ended = process.poll() is not None
            if select.select([ours], [], [], 0.5 if ended else 0.1)[0]:
                try:
                    shown += os.read(ours, 65536)
                except OSError:  # the last holder of the terminal has closed it
                    break
            elif ended:
                break
            elif time.monotonic() > end:
                raise subprocess.TimeoutExpired(words, timeout, shown)
            elif (waiting := _find_waiting_readers(pid)) - served and not select.select([ours], [], [], 0)[0]:
                if line := typist.next(shown):
                    os.write(ours, line)
                    served = waiting
                time.sleep(0.02)  # lets the process read the line
        status = process.wait(max(0.1, end - time.monotonic()))
    finally:
        os.close(ours)  # hangs up
        if process.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
    return (status if status >= 0 else 128 - status), shown.decode(errors="backslashreplace"), ""
