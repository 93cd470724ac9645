"""Runs a mock as a daemon, and reports its readiness to the caller as systemd expects."""

import contextlib
import ctypes
import os
import signal
from collections.abc import Callable
from pathlib import Path

from .settings import RUNNING, replace

_PR_SET_NAME = 15


def daemonize(name: str, serve: Callable[[Callable[[], None]], None]) -> int:
    """Runs SERVE(ready) in a background process called NAME. Returns the exit status of the foreground process.

    The foreground waits until SERVE calls ready() (status 0) or exits (status 1). The PID is then in the daemon's
    PID file, and in the file where the systemctl mock expects the PID of the starting unit. Under real systemd, the
    output goes to the journal.
    """
    waiting, ready_pipe = os.pipe()
    if os.fork() > 0:
        os.close(ready_pipe)
        return 0 if os.read(waiting, 1) else 1
    os.close(waiting)
    os.setsid()
    os.chdir("/")
    ctypes.CDLL(None).prctl(_PR_SET_NAME, name.encode(), 0, 0, 0)
    os.dup2(os.open("/dev/null", os.O_RDONLY), 0)
    if "JOURNAL_STREAM" not in os.environ:
        log = os.open(_log(name), os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
        os.dup2(log, 1)
        os.dup2(log, 2)

    def ready() -> None:
        unit = os.environ.get("UNIT")
        if unit:
            replace(RUNNING / "pids" / unit, f"{os.getpid()}\n")
        replace(pid_file(name), f"{os.getpid()}\n")
        os.write(ready_pipe, b"\n")
        os.close(ready_pipe)

    try:
        serve(ready)
    except SystemExit:
        pass
    except BaseException:
        import traceback

        traceback.print_exc()
        os._exit(1)
    os._exit(0)  # keep the PID file: open files and ports are only released once the process has exited


def pid_file(name: str) -> Path:
    """Returns the path of the PID file of the daemon NAME."""
    RUNNING.mkdir(exist_ok=True)
    return RUNNING / f"{name}.pid"


def _log(name: str) -> Path:
    (RUNNING / "log").mkdir(parents=True, exist_ok=True)
    return RUNNING / "log" / name


def on_signal(number: signal.Signals, act: Callable[[], None]) -> None:
    """Calls ACT when the signal arrives."""
    signal.signal(number, lambda *_: act())


def alive(name: str) -> int:
    """Returns the PID of the daemon NAME that daemonize() started, or 0 if it is not running."""
    with contextlib.suppress(OSError, ValueError):
        pid = int(pid_file(name).read_text())
        os.kill(pid, 0)
        return pid
    return 0
