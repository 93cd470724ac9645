"""An ssh connection of pvegen's own that several commands use, so that they need only one login."""

import contextlib
import os
import re
import subprocess
import sys
import tempfile
import weakref
from collections.abc import Sequence
from pathlib import Path
from typing import IO

# The path of a socket has at most 103 bytes on macOS, and ssh first appends 17 to it (muxserver_listen in OpenSSH's
# mux.c). pvegen adds 27 to the temporary folder. ssh would expand characters such as % and $.
_USABLE_TEMPORARY_FOLDER = re.compile(r"/[\w./+-]{0,58}", re.ASCII)
# Runs ssh ("$@"). At the end of standard input, a background job removes the socket's folder ($0) and kills the process
# group: ssh and its proxy commands. Only pvegen has the other end of that pipe, so this works even if it is killed.
_SUPERVISOR = """
exec 3<&0 </dev/null
{ read -r _ <&3; rm -rf "$0"; kill 0; } &
exec "$@" 3<&-
"""
IS_SUPPORTED = os.name == "posix" and sys.platform not in ("cygwin", "msys")
"""Whether ssh can pass a command's input and output to another ssh process on this system."""


class SharedConnection:
    """An ssh master process with its socket in a private folder. It ends with the last reference to this object.

    `ssh_arguments` are the options and the destination. Raises OSError if the folder cannot be created.
    """

    def __init__(self, ssh_executable: str, ssh_arguments: Sequence[str]) -> None:
        parent = tempfile.gettempdir()
        folder = tempfile.mkdtemp(
            prefix="pvegen-ssh-", dir=parent if _USABLE_TEMPORARY_FOLDER.fullmatch(parent) else "/tmp"
        )
        self.socket = Path(folder, "socket")
        self._log = tempfile.TemporaryFile(dir=folder)  # noqa: SIM115
        # Unlike LogLevel, -v also applies to jump hosts. ControlPersist would discard their errors
        # (ssh_proxy_connect in OpenSSH's sshconnect.c).
        master = [ssh_executable, "-M", "-N", "-v", "-S", str(self.socket), "-o", "ControlPersist=no", *ssh_arguments]
        self._process = subprocess.Popen(
            ["/bin/sh", "-c", _SUPERVISOR, folder, *master],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=self._log,
            start_new_session=True,
        )
        weakref.finalize(self, _end_master, self._process, self._log)

    def is_open(self) -> bool:
        """Return whether ssh has logged in, and has not lost the connection since."""
        return self._process.poll() is None and self.socket.exists()

    def wait_for_exit(self, seconds: float) -> int | None:
        """Return the exit status of ssh, or None if it is still running after that time."""
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(seconds)
        return self._process.returncode

    def read_log(self) -> str:
        """Return what ssh has written to standard error so far."""
        descriptor = self._log.fileno()
        return os.pread(descriptor, os.fstat(descriptor).st_size, 0).decode("utf-8", "replace")


def _end_master(process: subprocess.Popen[bytes], log: IO[bytes]) -> None:
    assert process.stdin
    process.stdin.close()
    with contextlib.suppress(subprocess.TimeoutExpired):
        process.wait(5)
    log.close()
