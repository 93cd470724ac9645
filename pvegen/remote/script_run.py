"""One run of a node script: started detached on the node, followed over ssh, and resumed after a lost connection."""

import contextlib
import itertools
import re
import secrets
import time
from collections.abc import Callable, Sequence
from typing import IO

from pvegen.remote import run_message
from pvegen.remote.shell import OTHER_RUN, build_remote_command
from pvegen.remote.ssh import LOST, CommandResult, DryRunSsh, Ssh

# In seconds. A network change may take 180 seconds to be rolled back, and a node accepts no logins while it joins.
RECONNECT_TIMEOUT = 600.0
# Since OpenSSH 9.8, sshd temporarily blocks clients that fail too often.
RETRY_DELAYS = (1.0, 2.0, 4.0, 8.0, 15.0)
# The exit status of programs/follow.sh if the node does not know the run, as after a reboot.
_UNKNOWN_RUN = 254
# A login banner may precede the file.
_RESULT_FILE = re.compile(r"^pvegen-(receipt|plan) .*", re.MULTILINE | re.DOTALL)
_OUTPUT_MARKER = b"pvegen-lines\n"


def fetch_last_receipt(ssh: Ssh, cluster: str, node: str) -> bytes:
    """Return the receipt of the node's latest scheduled check, verify or apply; it is empty if there is none."""
    return _extract_result_file(ssh.run(build_remote_command("status", cluster=cluster, node=node)))


def _extract_result_file(result: CommandResult) -> bytes:
    """Return the receipt or plan in a remote command's output, without any text before it."""
    found = _RESULT_FILE.search(result.out)
    return found[0].encode("utf-8", "surrogateescape") if found else b""


class RunLostError(Exception):
    """The run was not started, or the node no longer answers or knows it. The message says which, and what to do."""


class ScriptRun:
    """One run of a script on a node over ssh. `print_line` receives each line of output as it arrives.

    The script starts only if the uploaded files still have their `checksums`.
    """

    def __init__(self, ssh: Ssh, name: str, checksums: str, print_line: Callable[[str], None]) -> None:
        self._ssh, self._name, self._checksums, self._print_line = ssh, name, checksums, print_line
        self._id = secrets.token_hex(4)
        self._offset = 0  # the bytes of output received so far
        self._partial_line = b""
        self._connected = self._stopped = self._ended = False
        self._answers = b""
        self._input: IO[bytes] | None = None

    def run(
        self,
        arguments: Sequence[str],
        receipt: str = "",
        stdin: bytes = b"",
        *,
        answers: bool = False,
        no_members: bool = False,
        asked: bool = False,
        returns: str = "",
        apply_follows: bool = False,
    ) -> int:
        """Run a script on the node and return its exit status. Raises RunLostError if contact with the run is lost.

        - `arguments`: those of sh, usually the script's path and its arguments.
        - `receipt`: the path to which the script writes its result. An older file there is removed first.
        - `stdin`: complete lines for the script's standard input.
        - `answers`: tells the script that the caller answers its requests for a new login, with `send_answer`.
        - `no_members`: tells the script that no described node is in a cluster.
        - `asked`: tells the script that a person has just seen its plan, and has answered the question.
        - `returns`: the users, keys and permissions that an earlier script has removed, and this one may restore.
        - `apply_follows`: makes plan and check refuse to restore any other removed access, as apply would.
        """
        if self._stopped:
            self._ended = True
            raise RunLostError(run_message("not_begun"))

        command = build_remote_command(
            "runs",
            "uploads",
            "start",
            "follow",
            arguments=arguments,
            id=self._id,
            receipt=receipt,
            checksums=self._checksums,
            offset=0,
            input_lines=stdin.count(b"\n"),
            answers="yes" if answers else "",
            no_members="yes" if no_members else "",
            asked="yes" if asked else "",
            now=int(time.time()),
            returns=returns,
            apply_follows="yes" if apply_follows else "",
        )
        if isinstance(self._ssh, DryRunSsh):
            return self._ssh.run(command, source=run_message("password") if stdin else "").status

        try:
            status = self._relay_output(command, stdin)
            while status == LOST:
                status = self._reconnect()
        finally:
            self._ended = True

        if status == OTHER_RUN:
            raise RunLostError(run_message("other_run", node=self._name))
        if status == _UNKNOWN_RUN:
            raise RunLostError(run_message("restarted", node=self._name))
        if self._partial_line:
            self._print_complete_lines(b"\n")
        return status

    def send_answer(self, line: str) -> None:
        """Send a line to the script, over the connection that follows it. It is sent again after a reconnection."""
        data = f"{line}\n".encode()
        self._answers += data
        self._write_input(data)

    def stop(self) -> None:
        """Ask the script to stop, as Ctrl+C would, or prevent its start. Its remaining output is still shown."""
        self._stopped = True
        # Retry, because the script may be just starting.
        for _ in range(20):
            if self._ended:
                return
            result = self._ssh.run(build_remote_command("stop", id=self._id))
            if result.status == 0:
                return
            time.sleep(0.5)

    def finish(self, path: str = "") -> bytes:
        """Remove a script run's temporary files from the node, and return the content of its result file at `path`.

        The result file is a receipt or a plan. Return b"" if there is none.
        """
        return _extract_result_file(self._ssh.run(build_remote_command("receipt", id=self._id, file=path)))

    def _reconnect(self) -> int:
        """Reconnect to the node and print the rest of the running script's output.

        Return the script's exit status, or the constant `LOST` if the connection is interrupted again.
        """
        self._print_line(run_message("lost"))
        deadline = time.monotonic() + RECONNECT_TIMEOUT
        for pause in itertools.chain(RETRY_DELAYS, itertools.repeat(RETRY_DELAYS[-1])):
            time.sleep(pause)
            self._ssh.try_other_address()
            status = self._relay_output(build_remote_command("follow", id=self._id, offset=self._offset), self._answers)
            if status != LOST or self._connected:
                return status
            if time.monotonic() > deadline:
                break
        raise RunLostError(run_message("silent", node=self._name, minutes=round(RECONNECT_TIMEOUT / 60)))

    def _relay_output(self, command: str, stdin: bytes) -> int:
        """Run a command over ssh and print the script output that it streams. Return the exit status.

        This ends when either the script or the ssh command ends.
        """
        process = self._ssh.start(command)
        assert process.stdout and process.stderr
        self._input, self._connected = process.stdin, False
        self._write_input(stdin)
        try:
            while line := process.stdout.readline():
                if line == _OUTPUT_MARKER:
                    self._connected = True
                    break
            while data := process.stdout.read1():  # type: ignore[attr-defined]
                self._offset += len(data)
                self._print_complete_lines(data)
            ssh_error = process.stderr.read().decode("utf-8", "replace").strip()
            status = process.wait()
            if status < 0:  # ssh was killed by a signal, so the script's status is unknown
                status = LOST
        finally:
            self._input = None
            self._ssh.close_process(process)
        if not self._connected and status not in (LOST, _UNKNOWN_RUN, OTHER_RUN):
            self._print_line(ssh_error)
        return status

    def _write_input(self, data: bytes) -> None:
        """Write to the connection that follows the script. If it is lost, the reader of its output notices that."""
        if self._input:
            with contextlib.suppress(OSError):
                self._input.write(data)
                self._input.flush()

    def _print_complete_lines(self, data: bytes) -> None:
        *lines, self._partial_line = (self._partial_line + data).split(b"\n")
        for line in lines:
            self._print_line(line.decode("utf-8", "replace"))
