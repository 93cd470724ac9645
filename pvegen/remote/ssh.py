"""Runs commands on a node with the workstation's ssh client, so that its configuration, agent and jump hosts apply."""

from __future__ import annotations

import contextlib
import shlex
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.messages.errors import UserError
from pvegen.remote import run_message

# Never prompt, detect dead connections, and do not reuse a shared connection, which may already be dead.
OPTIONS = (
    "-T", "-o", "BatchMode=yes", "-o", "ControlPath=none", "-o", "ConnectTimeout=10",
    "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3",
)  # fmt: skip
# Recent versions of ssh say only at this log level that sshd has closed the connection before any authentication
# (kex_exchange_identification in OpenSSH's kex.c).
_NEW_LOGIN_OPTIONS = ("-o", "ControlPath=none", "-o", "LogLevel=VERBOSE")
LOST = 255
"""The exit status of ssh if it cannot connect, or loses the connection."""


class CommandResult(NamedTuple):
    """The result of a command run over ssh. The status `LOST` means that ssh itself failed."""

    status: int
    out: str
    err: str


class Ssh:
    """Runs commands on one node over ssh.

    - `destination`: USER@HOST, or a host from the ssh configuration.
    - `address`: the node's address in the cluster description. It is also tried when reconnecting, because a network
      change may have moved the node there.
    """

    def __init__(self, destination: str, address: str = "") -> None:
        self.destination = destination
        self._address = "" if destination.rpartition("@")[2] == address else address
        self._address_options: tuple[str, ...] = ()
        self._running: set[subprocess.Popen[bytes]] = set()
        self._is_disconnected = False

    def build_command_line(self, program: str, options: Sequence[str] = ()) -> list[str]:
        """Return the ssh command line that runs a shell program on the node. `options` override the usual ones."""
        return ["ssh", *options, *OPTIONS, *self._address_options, self.destination, program]

    def run(
        self, program: str, stdin: bytes = b"", source: Path | str = "", timeout: float | None = None
    ) -> CommandResult:
        """Run a shell program on the node and wait for it. Raises subprocess.TimeoutExpired after `timeout` seconds.

        `source` says where the data in `stdin` comes from, and is used only in the output of `--dry-run`.
        """
        return self._wait_for_result(self.start(program), stdin, timeout)

    def run_in_new_login(self, program: str, timeout: float | None = None) -> CommandResult:
        """Work like `run`, for a login that must prove that the node accepts one now. It never shares a connection."""
        return self._wait_for_result(self.start(program, _NEW_LOGIN_OPTIONS), b"", timeout)

    def _wait_for_result(self, process: subprocess.Popen[bytes], stdin: bytes, timeout: float | None) -> CommandResult:
        try:
            out, err = process.communicate(stdin, timeout=timeout)
        finally:
            self.close_process(process)
        return CommandResult(process.returncode, out.decode("utf-8", "surrogateescape"), err.decode("utf-8", "replace"))

    def start(self, program: str, options: Sequence[str] = ()) -> subprocess.Popen[bytes]:
        """Start a program on the node. ssh runs in its own session, so Ctrl+C on the workstation does not reach it."""
        process = subprocess.Popen(
            [_find_ssh_executable(), *self.build_command_line(program, options)[1:]],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )
        self._running.add(process)
        if self._is_disconnected:  # another thread disconnected before it could see this process
            process.kill()
        return process

    def close_process(self, process: subprocess.Popen[bytes]) -> None:
        """Kill an ssh process if it is still running, and close its pipes."""
        self._running.discard(process)
        if process.poll() is None:
            process.kill()
            process.wait()
        for stream in (process.stdin, process.stdout, process.stderr):
            if stream:
                with contextlib.suppress(OSError):  # closing flushes the input that ssh has not read
                    stream.close()

    def disconnect(self) -> None:
        """Close all connections and allow no new ones. Scripts on the node keep running."""
        self._is_disconnected = True
        for process in list(self._running):
            process.kill()

    def renew(self) -> Ssh:
        """Return a usable copy after `disconnect`. If a network change has moved the node, it uses the new address."""
        renewed = type(self)(self.destination, self._address)
        renewed._address_options = self._address_options
        return renewed

    def try_other_address(self) -> None:
        """Switch the next ssh connection between the original destination and the node's address in the description.

        At either address, the node must present the host key that is known for the original destination.
        """
        if self._address_options:
            self._address_options = ()
        elif self._address and (known := self.get_host_key_name()):
            self._address_options = ("-o", f"HostName={self._address}", "-o", f"HostKeyAlias={known}")

    def get_host_key_name(self) -> str:
        """Return the name under which known_hosts has the node's key, or "" if `ssh -G` does not report it."""
        done = subprocess.run(
            [_find_ssh_executable(), "-G", self.destination], capture_output=True, text=True, check=False
        )
        found = dict(line.split(" ", 1) for line in done.stdout.splitlines() if " " in line)
        host, port = found.get("hostname", ""), found.get("port", "22")
        return found.get("hostkeyalias") or (host if port == "22" or not host else f"[{host}]:{port}")


class DryRunSsh(Ssh):
    """Prints each ssh command instead of running it, for `--dry-run --verbose`."""

    def run(
        self, program: str, stdin: bytes = b"", source: Path | str = "", timeout: float | None = None
    ) -> CommandResult:
        """Print the command, and return the output that a newly installed node would give."""
        *ssh_command, text = self.build_command_line(program)
        quoted = "'" + text.replace("'", "'\\''") + "'"
        if isinstance(source, Path):
            quoted += f" <{shlex.quote(str(source))}"
        elif source:
            print(f"# {source}")
        print(f"{shlex.join(ssh_command)} {quoted}\n")
        return CommandResult(0, f'pvegen-node 0\nssh-rsa KEY\nfingerprint = "{":".join(["00"] * 32)}"\n', "")


def _find_ssh_executable() -> str:
    """Return the path of ssh. Raises UserError if it is not installed."""
    found = shutil.which("ssh")
    if found is None:
        raise UserError(run_message("no_ssh"))
    return found
