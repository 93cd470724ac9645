"""A node as the desk's own ssh reaches it: with its configuration, its agent, its jump hosts."""

from __future__ import annotations

import shlex
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from pvegen.errors import UserError
from pvegen.remote import run_message

# Nothing is asked, so that nothing waits for an answer in the middle; a connection that is dead
# is noticed; each is its own, since one that is shared may be dead already.
OPTIONS = (
    "-T", "-o", "BatchMode=yes", "-o", "ControlPath=none", "-o", "ConnectTimeout=10",
    "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3",
)  # fmt: skip
LOST = 255
"""The exit status of an ssh that got no connection, or lost it."""


class CommandResult(NamedTuple):
    """What a command on a node has left; status LOST is ssh's own."""

    status: int
    out: str
    err: str


class Ssh:
    """The way to one node.

    destination: as ssh takes it, USER@HOST or a name of its configuration; address: what the
    node has by its description, where it may be found once its network was switched.
    """

    def __init__(self, destination: str, address: str = "") -> None:
        self.destination = destination
        self._address = "" if destination.rpartition("@")[2] == address else address
        self._moved: tuple[str, ...] = ()
        self._running: set[subprocess.Popen[bytes]] = set()
        self._left = False

    def build_command_line(self, program: str) -> list[str]:
        """The whole command line that runs a program there."""
        return ["ssh", *OPTIONS, *self._moved, self.destination, program]

    def run(
        self, program: str, given: bytes = b"", source: Path | str = "", limit: float | None = None
    ) -> CommandResult:
        """Run a program there to its end.

        given: its standard input; source: where that is from, for `--dry-run`; limit: in seconds. Raises
        subprocess.TimeoutExpired.
        """
        process = self.start(program)
        try:
            out, err = process.communicate(given, timeout=limit)
        finally:
            self.close_process(process)
        return CommandResult(process.returncode, out.decode("utf-8", "surrogateescape"), err.decode("utf-8", "replace"))

    def start(self, program: str) -> subprocess.Popen[bytes]:
        """A program that has begun there. ^C on the desk's terminal does not reach it."""
        process = subprocess.Popen(
            [_find_ssh_executable(), *self.build_command_line(program)[1:]],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )
        self._running.add(process)
        if self._left:  # by another thread, which has not seen this one
            process.kill()
        return process

    def close_process(self, process: subprocess.Popen[bytes]) -> None:
        """A program that was started has ended, or is to be heard of no more."""
        self._running.discard(process)
        if process.poll() is None:
            process.kill()
            process.wait()
        for stream in (process.stdin, process.stdout, process.stderr):
            if stream:
                stream.close()

    def disconnect(self) -> None:
        """End all connections, for good; what runs on the node goes on."""
        self._left = True
        for process in list(self._running):
            process.kill()

    def try_other_address(self) -> None:
        """Try the node's other address next: the one described, or again the one it had.

        It has to show the host key that it is known by already.
        """
        if self._moved:
            self._moved = ()
        elif self._address and (known := self.get_host_key_name()):
            self._moved = ("-o", f"HostName={self._address}", "-o", f"HostKeyAlias={known}")

    def get_host_key_name(self) -> str:
        """The name under which ssh knows the node's host key; "" where this ssh cannot tell."""
        done = subprocess.run(
            [_find_ssh_executable(), "-G", self.destination], capture_output=True, text=True, check=False
        )
        found = dict(line.split(" ", 1) for line in done.stdout.splitlines() if " " in line)
        host, port = found.get("hostname", ""), found.get("port", "22")
        return found.get("hostkeyalias") or (host if port == "22" or not host else f"[{host}]:{port}")


class DryRunSsh(Ssh):
    """A way that is only told: `--dry-run`. Each command is printed as it would be run."""

    def run(
        self, program: str, given: bytes = b"", source: Path | str = "", limit: float | None = None
    ) -> CommandResult:
        """Print the command, as one could type it; what would come back is what a fresh node says."""
        *words, text = self.build_command_line(program)
        quoted = "'" + text.replace("'", "'\\''") + "'"
        if isinstance(source, Path):
            quoted += f" <{shlex.quote(str(source))}"
        elif source:
            print(f"# {source}")
        print(f"{shlex.join(words)} {quoted}\n")
        return CommandResult(0, f'pvegen-node 0\nssh-rsa KEY\nfingerprint = "{":".join(["00"] * 32)}"\n', "")


def _find_ssh_executable() -> str:
    """The ssh that is there; Refused where there is none."""
    found = shutil.which("ssh")
    if found is None:
        raise UserError(run_message("no_ssh"))
    return found
