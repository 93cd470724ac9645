"""`python -m pvegen` in processes that have loaded what all calls need: a start takes longer than most of what is tested.

One process of each worker waits with pvegen loaded. It forks for each call, which gets its arguments, folder,
environment and output; nothing that a call does is seen by the next one.
"""

from __future__ import annotations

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
LOADED = (
    "pvegen.main", "pvegen.commands.build", "pvegen.commands.check", "pvegen.commands.diff", "pvegen.commands.trace",
    "pvegen.commands.runtime", "pvegen.commands.run", "pvegen.commands.receipts", "pvegen.shell.lint", "pvegen.runbook",
)  # fmt: skip
LONGEST = 300


def can(env: Mapping[str, str], options: Mapping[str, object]) -> bool:
    """Whether a call can do without a start of its own: it may not want another Python, language or time zone."""
    return hasattr(os, "fork") and options.keys() <= {"cwd"} and _of_python(env) == _of_python(os.environ)


def _of_python(env: Mapping[str, str]) -> dict[str, str]:
    """What Python itself looks at when it starts."""
    return {
        k: v for k, v in env.items() if (k.startswith(("PYTHON", "LC_", "LANG")) and k != "PYTHONPATH") or k == "TZ"
    }


def call(
    arguments: Sequence[str], env: Mapping[str, str], cwd: object = None, given: str = ""
) -> subprocess.CompletedProcess[str]:
    """What `python -m pvegen` says to these arguments, and to what it is GIVEN as its input."""
    ours, theirs = socket.socketpair()
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as error, tempfile.TemporaryFile() as typed, ours:
        typed.write(given.encode())
        typed.seek(0)
        with theirs:
            asked = [list(arguments), dict(env), os.fspath(cwd or os.getcwd())]  # type: ignore[call-overload]
            files = [typed.fileno(), out.fileno(), error.fileno(), theirs.fileno()]
            socket.send_fds(_waiting(os.getpid()), [json.dumps(asked).encode("utf-8", "surrogateescape")], files)
        ours.settimeout(LONGEST)
        status = ours.recv(16)
        assert status, "pvegen was killed"
        for file in (out, error):
            file.seek(0)
        said, wrong = (file.read().decode().replace("\r\n", "\n") for file in (out, error))
        return subprocess.CompletedProcess(["pvegen", *arguments], int(status), said, wrong)


@cache
def _waiting(worker: int) -> socket.socket:
    """The process that waits for this worker's calls; it ends with the worker."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    ours.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 20)
    with theirs:
        subprocess.Popen([sys.executable, __file__, str(theirs.fileno())], pass_fds=[theirs.fileno()], cwd=ROOT,
                         env={**os.environ, "PYTHONPATH": str(ROOT)}, stdin=subprocess.DEVNULL)  # fmt: skip
    return ours


def _serve(place: socket.socket) -> None:
    import importlib

    for name in LOADED:
        importlib.import_module(name)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        asked, files, _, _ = socket.recv_fds(place, 1 << 20, 4)
        if not asked:
            return
        if os.fork() == 0:
            place.close()
            _answer(json.loads(asked.decode("utf-8", "surrogateescape")), files)
        for file in files:
            os.close(file)


def _answer(asked: tuple[list[str], dict[str, str], str], files: Sequence[int]) -> None:
    """One call, in a process of its own, which is what a new one is; its status goes to the last of the files."""
    import runpy

    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    arguments, env, folder = asked
    *streams, told = files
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
        os.write(told, str(status).encode())
        os._exit(0)


if __name__ == "__main__":
    _serve(socket.socket(fileno=int(sys.argv[1])))
