"""Runs commands on a node with the workstation's ssh client, so that its configuration, agent and jump hosts apply."""

import contextlib
import math
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from pvegen.messages.errors import UserError
from pvegen.remote import run_message, shared_connection
from pvegen.remote.shared_connection import SharedConnection
from pvegen.remote.shell import wrap_for_login_shell

# Never prompt, and detect dead connections. Like scp, ignore the settings that are meant for interactive logins.
OPTIONS = (
    "-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=5",
    "-o", "ServerAliveCountMax=3", "-o", "RemoteCommand=none", "-o", "ClearAllForwardings=yes", "-o", "ForwardX11=no",
    "-o", "PermitLocalCommand=no", "-o", "LogLevel=ERROR", "-o", "Compression=yes",
)  # fmt: skip
# Only this log level says that sshd has closed the connection before any authentication, and which key it accepts.
_TRACE_OPTIONS = ("-o", "LogLevel=DEBUG1")
# These lines explain no failure. After one from mux_client, ssh has opened a separate connection.
_TRACE_LINE = re.compile(
    r"^(debug\d: |OpenSSH_|Authenticated to |Transferred: |Bytes per second: |mux_client_\w+: ).*\n?", re.MULTILINE
)
# The file system has no sockets or hard links, or ssh is the Windows program, called from WSL.
_SHARING_ERROR = re.compile(r"^(unix_listener|muxserver_listen|getsockname failed)", re.MULTILINE)
LOST = 255
"""The exit status of ssh if it cannot connect, or loses the connection."""


class CommandResult(NamedTuple):
    """The result of a command run over ssh. The status `LOST` means that ssh itself failed.

    `trace` is the standard error including the debug output of ssh, if the command needed a login.
    """

    status: int
    out: str
    err: str
    trace: str = ""


def _decode_result(status: int, out: bytes, trace: str) -> CommandResult:
    return CommandResult(status, out.decode("utf-8", "surrogateescape"), _TRACE_LINE.sub("", trace), trace)


@dataclass
class _LoginState:
    """What the copies of one `Ssh` have in common."""

    connection: SharedConnection | None = None
    can_share: bool = shared_connection.IS_SUPPORTED
    has_logged_in: bool = False


class Ssh:
    """Runs shell programs as root on one node, over one shared connection where ssh can do that.

    - `destination`: USER@HOST, or a host from the ssh configuration.
    - `address`: the node's address in the cluster description. It is also tried when reconnecting, because a network
      change may have moved the node there.
    - `as_root`: whether an account other than root runs the programs through sudo.
    """

    def __init__(self, destination: str, address: str = "", *, as_root: bool = True) -> None:
        self.destination = destination
        self._as_root = as_root
        self._address = "" if destination.rpartition("@")[2] == address else address
        self._address_options: tuple[str, ...] = ()
        self._state = _LoginState()
        # The reference keeps a replaced connection open until its last command has ended.
        self._running: dict[subprocess.Popen[bytes], SharedConnection | None] = {}
        self._is_disconnected = False

    def run(
        self, program: str, stdin: bytes = b"", source: Path | str = "", timeout: float | None = None
    ) -> CommandResult:
        """Run a shell program on the node and wait for it. Raises subprocess.TimeoutExpired after `timeout` seconds.

        `source` says where the data in `stdin` comes from, and is used only in the output of `--dry-run`.
        """
        # If the connection has broken unnoticed, ssh waits for its end, and then opens a separate one.
        connection = self._get_open_connection()
        if connection or (self._state.has_logged_in and not self._state.can_share):
            return self._wait_for_result(self._start(program, connection), stdin, timeout)
        return self._log_in_and_run(program, stdin, timeout)

    def run_in_new_login(self, program: str, timeout: float | None = None) -> CommandResult:
        """Work like `run`, for a login that must prove that the node accepts one now.

        If the program succeeds, later commands share this login.
        """
        return self._log_in_and_run(program, stdin=b"", timeout=timeout)

    def start(self, program: str) -> subprocess.Popen[bytes]:
        """Start a program on the node, in the shared connection if that is open."""
        return self._start(program, self._get_open_connection())

    def _get_open_connection(self) -> SharedConnection | None:
        connection = self._state.connection
        return connection if connection and connection.is_open() else None

    def _log_in_and_run(self, program: str, stdin: bytes, timeout: float | None) -> CommandResult:
        deadline = time.monotonic() + (timeout or math.inf)
        connection = self._connect(deadline)
        if isinstance(connection, CommandResult):
            return connection

        # A shared connection has its own log of the login.
        process = self._start(program, connection, () if connection else _TRACE_OPTIONS)
        if timeout:
            timeout = deadline - time.monotonic()
        result = self._wait_for_result(process, stdin, timeout)

        # A failed login must not replace a working connection.
        if result.status == 0 or not self._get_open_connection():
            self._state.connection = connection
        if result.status != LOST:
            self._state.has_logged_in = True
        if connection:
            return result._replace(trace=connection.read_log() + result.trace)
        return result

    def _connect(self, deadline: float) -> SharedConnection | CommandResult | None:
        """Log in, and return the connection, or the result of a failed login. Return None if ssh cannot share one."""
        if not self._state.can_share or self._is_disconnected:
            return None
        try:
            connection = SharedConnection(_find_ssh_executable(), self._list_arguments())
        except OSError:
            self._state.can_share = False
            return None

        while (status := connection.wait_for_exit(0.01)) is None:
            if connection.is_open():
                return connection
            if self._is_disconnected:
                return CommandResult(LOST, out="", err="")
            if time.monotonic() > deadline:
                raise subprocess.TimeoutExpired("ssh", 0)

        failure = _decode_result(LOST, out=b"", trace=connection.read_log())
        # A rejected login is not repeated, because sites run fail2ban.
        if status == LOST and not _SHARING_ERROR.search(failure.err):
            return failure
        self._state.can_share = False
        return None

    def _list_arguments(self) -> list[str]:
        return [*OPTIONS, *self._address_options, self.destination]

    def _wait_for_result(self, process: subprocess.Popen[bytes], stdin: bytes, timeout: float | None) -> CommandResult:
        try:
            out, err = process.communicate(stdin, timeout=timeout)
        finally:
            self.close_process(process)
        return _decode_result(process.returncode, out, err.decode("utf-8", "replace"))

    def _start(
        self, program: str, connection: SharedConnection | None, options: Sequence[str] = ()
    ) -> subprocess.Popen[bytes]:
        """ssh runs in its own session, so Ctrl+C on the workstation does not reach it. `options` have precedence."""
        sharing = ("-o", "ControlMaster=no", "-o", f"ControlPath={connection.socket if connection else 'none'}")
        command = wrap_for_login_shell(program, as_root=self._as_root)
        process = subprocess.Popen(
            [_find_ssh_executable(), *options, *sharing, *self._list_arguments(), command],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )
        self._running[process] = connection
        if self._is_disconnected:  # another thread disconnected before it could see this process
            process.kill()
        return process

    def close_process(self, process: subprocess.Popen[bytes]) -> None:
        """Kill an ssh process if it is still running, and close its pipes."""
        self._running.pop(process, None)
        if process.poll() is None:
            process.kill()
            process.wait()
        for stream in (process.stdin, process.stdout, process.stderr):
            if stream:
                with contextlib.suppress(OSError):  # closing flushes the input that ssh has not read
                    stream.close()

    def disconnect(self) -> None:
        """End all commands and allow no new ones. Scripts on the node keep running, and `renew` keeps the login."""
        self._is_disconnected = True
        for process in list(self._running):
            process.kill()

    def renew(self) -> Ssh:
        """Return a usable copy after `disconnect`. If a network change has moved the node, it uses the new address."""
        renewed = type(self)(self.destination, self._address, as_root=self._as_root)
        renewed._address_options, renewed._state = self._address_options, self._state
        return renewed

    def try_other_address(self) -> None:
        """Switch the next ssh connection between the original destination and the node's address in the description.

        At either address, the node must present the host key that is known for the original destination.
        """
        self._state.connection = None
        if self._address_options:
            self._address_options = ()
        elif self._address and (host_key_name := self.get_host_key_name()):
            self._address_options = ("-o", f"HostName={self._address}", "-o", f"HostKeyAlias={host_key_name}")

    def get_host_key_name(self) -> str:
        """Return the name under which known_hosts has the node's key, or "" if `ssh -G` does not report it."""
        settings = self._read_configuration()
        if alias := settings.get("hostkeyalias"):
            return alias
        host, port = settings.get("hostname", ""), settings.get("port", "22")
        return f"[{host}]:{port}" if host and port != "22" else host

    def get_proxy(self) -> str:
        """Return the jump hosts or the proxy command through which ssh reaches the node, or ""."""
        settings = self._read_configuration()
        return settings.get("proxyjump") or settings.get("proxycommand", "")

    def _read_configuration(self) -> dict[str, str]:
        done = subprocess.run(
            [_find_ssh_executable(), "-G", self.destination], capture_output=True, text=True, check=False
        )
        return dict(line.split(" ", 1) for line in done.stdout.splitlines() if " " in line)


class DryRunSsh(Ssh):
    """Prints each ssh command instead of running it, for `--dry-run --verbose`."""

    def run(
        self, program: str, stdin: bytes = b"", source: Path | str = "", timeout: float | None = None
    ) -> CommandResult:
        """Print the command with the program in readable form, and return the output of a newly installed node."""
        ssh_command = ["ssh", "-o", "ControlPath=none", *self._list_arguments()]
        quoted = "'" + program.replace("'", "'\\''") + "'"
        if isinstance(source, Path):
            quoted += f" <{shlex.quote(str(source))}"
        elif source:
            print(f"# {source}")
        print(f"{shlex.join(ssh_command)} {quoted}\n")
        return CommandResult(
            status=0, out=f'pvegen-node 0\nssh-rsa KEY\nfingerprint = "{":".join(["00"] * 32)}"\n', err=""
        )


def is_root_destination(destination: str) -> bool:
    """Return whether an ssh destination names root. Other accounts use sudo."""
    return destination.removeprefix("ssh://").startswith("root@")


def _find_ssh_executable() -> str:
    """Return the path of ssh. Raises UserError if it is not installed."""
    path = shutil.which("ssh")
    if path is None:
        raise UserError(run_message("no_ssh"))
    return path
