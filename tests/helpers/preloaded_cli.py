"""Runs `python -m pvegen` with its modules preloaded, because startup takes longer than most tested commands.

Each pytest worker has one server process with pvegen loaded. The server forks for each command, which gets its own
arguments, working directory, environment and output, so no command affects the next one.
"""

from __future__ import annotations

import gc
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PRELOADED_MODULES = (
    "pvegen.main", "pvegen.commands.build", "pvegen.commands.check", "pvegen.commands.diff", "pvegen.commands.trace",
    "pvegen.commands.runtime", "pvegen.commands.run", "pvegen.commands.receipts", "pvegen.shell.lint", "pvegen.runbook",
)  # fmt: skip
TIMEOUT = 300


def is_usable(env: Mapping[str, str], options: Mapping[str, object]) -> bool:
    """Returns whether a command can be forked. It must not need other Python settings, another locale or time zone."""
    return (
        hasattr(os, "fork")
        and options.keys() <= {"cwd"}
        and _select_startup_variables(env) == _select_startup_variables(os.environ)
    )


def _select_startup_variables(env: Mapping[str, str]) -> dict[str, str]:
    """Returns the environment variables that Python reads at startup."""
    return {
        k: v for k, v in env.items() if (k.startswith(("PYTHON", "LC_", "LANG")) and k != "PYTHONPATH") or k == "TZ"
    }


def run_pvegen(
    arguments: Sequence[str], env: Mapping[str, str], cwd: object = None, given: str = ""
) -> subprocess.CompletedProcess[str]:
    """Runs `python -m pvegen` with these arguments, and with `given` as its standard input."""
    ours, theirs = socket.socketpair()
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as error, tempfile.TemporaryFile() as typed, ours:
        typed.write(given.encode())
        typed.seek(0)
        with theirs:
            asked = [list(arguments), dict(env), os.fspath(cwd or os.getcwd())]  # type: ignore[call-overload]
            files = [typed.fileno(), out.fileno(), error.fileno(), theirs.fileno()]
            socket.send_fds(
                _connect_to_server(os.getpid()), [json.dumps(asked).encode("utf-8", "surrogateescape")], files
            )
        ours.settimeout(TIMEOUT)
        status = ours.recv(16)
        assert status, "pvegen was killed"
        for file in (out, error):
            file.seek(0)
        stdout, stderr = (file.read().decode().replace("\r\n", "\n") for file in (out, error))
        return subprocess.CompletedProcess(["pvegen", *arguments], int(status), stdout, stderr)


@cache
def _connect_to_server(worker: int) -> socket.socket:
    """Returns the socket of this worker's server, starting it on first use. The server exits with the worker."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    ours.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 20)
    with theirs:
        subprocess.Popen([sys.executable, __file__, str(theirs.fileno())], pass_fds=[theirs.fileno()], cwd=ROOT,
                         env={**os.environ, "PYTHONPATH": str(ROOT)}, stdin=subprocess.DEVNULL)  # fmt: skip
    return ours


def _serve(place: socket.socket) -> None:
    import importlib

    for name in PRELOADED_MODULES:
        importlib.import_module(name)
    gc.freeze()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        asked, files, _, _ = socket.recv_fds(place, 1 << 20, 4)
        if not asked:
            return
        if os.fork() == 0:
            place.close()
            _handle_request(json.loads(asked.decode("utf-8", "surrogateescape")), files)
        for file in files:
            os.close(file)


def _handle_request(asked: tuple[list[str], dict[str, str], str], files: Sequence[int]) -> None:
    """Runs one command in the forked process, set up like a new one, and writes its exit status to the last file."""
    import runpy

    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    arguments, env, folder = asked
    *streams, status_file = files
    for number, file in enumerate(streams):
        os.dup2(file, number)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(env)
    sys.argv = ["pvegen", *arguments]
    status = 1
    try:
        runpy.run_module("pvegen", run_name="__main__", alter_sys=True)
        status = 0
    except SystemExit as end:
        status = end.code if isinstance(end.code, int) else int(end.code is not None)
    except BaseException:
        sys.excepthook(*sys.exc_info())
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
        os.write(status_file, str(status).encode())
        os._exit(0)


if __name__ == "__main__":
    _serve(socket.socket(fileno=int(sys.argv[1])))
