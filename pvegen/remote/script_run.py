"""One run of a node's script: begun there by itself, followed from here, found again when the connection broke."""

from __future__ import annotations

import contextlib
import itertools
import re
import secrets
import time
from collections.abc import Callable, Sequence

from pvegen.remote import run_message
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import LOST, CommandResult, DryRunSsh, Ssh

# Seconds. A new network has 180 to be proved before the old one is back; no key gets in while a node joins.
RECONNECT_TIMEOUT = 600.0
# sshd from OpenSSH 9.8 on shuts out for a while who fails too often.
RETRY_DELAYS = (1.0, 2.0, 4.0, 8.0, 15.0)
_GONE = 254
# A login may greet before.
_RECEIPT = re.compile(r"^pvegen-receipt .*", re.MULTILINE | re.DOTALL)
_FIRST = b"pvegen-lines\n"


def fetch_last_receipt(way: Ssh, cluster: str, node: str) -> bytes:
    """What the last look at a node has left there, whoever looked; nothing where nobody did."""
    return _extract_receipt(way.run(build_remote_command("status", cluster=cluster, node=node)))


def _extract_receipt(done: CommandResult) -> bytes:
    """The receipt in what a program has printed."""
    found = _RECEIPT.search(done.out)
    return found[0].encode("utf-8", "surrogateescape") if found else b""


class RunLostError(Exception):
    """The node does not answer any more, or no longer knows of the run; str: which it is, and what to do."""


class ScriptRun:
    """A run on one node.

    way: to the node; name: the node's; tell: takes each line as it comes, without its end.
    """

    def __init__(self, way: Ssh, name: str, tell: Callable[[str], None]) -> None:
        self._way, self._name, self._tell = way, name, tell
        self._id = secrets.token_hex(4)
        self._taken = 0
        self._rest = b""
        self._connected = self._stopped = self._ended = False

    def run(self, words: Sequence[str], receipt: str, given: bytes = b"") -> int:
        """Run the script by its words, a path first; its exit status. Raises Lost.

        receipt: the file on the node that the run is to leave; an older one there goes; given: its standard input.
        """
        if self._stopped:
            self._ended = True
            raise RunLostError(run_message("not_begun"))
        begin = build_remote_command("start", "follow", words=words, id=self._id, receipt=receipt, taken=0)
        if isinstance(self._way, DryRunSsh):
            return self._way.run(begin, source=run_message("password") if given else "").status
        try:
            status = self._relay_output(begin, given)
            while status == LOST:
                status = self._reconnect()
        finally:
            self._ended = True
        if status == _GONE:
            raise RunLostError(run_message("restarted", node=self._name))
        if self._rest:
            self._print_complete_lines(b"\n")
        return status

    def stop(self) -> None:
        """Have the script end as by ^C; its last lines still come. One that is not begun yet does not begin."""
        self._stopped = True
        # It may be just about to begin.
        for _ in range(20):
            if self._ended or self._way.run(build_remote_command("stop", id=self._id)).status == 0:
                return
            time.sleep(0.5)

    def fetch_receipt(self, path: str) -> bytes:
        """What the run has left; nothing where it was refused at once."""
        return _extract_receipt(self._way.run(build_remote_command("receipt", id=self._id, receipt=path)))

    def _reconnect(self) -> int:
        """Connect once more and go on listening; the exit status of that."""
        self._tell(run_message("lost"))
        end = time.monotonic() + RECONNECT_TIMEOUT
        for pause in itertools.chain(RETRY_DELAYS, itertools.repeat(RETRY_DELAYS[-1])):
            time.sleep(pause)
            self._way.try_other_address()
            status = self._relay_output(build_remote_command("follow", id=self._id, taken=self._taken))
            if status != LOST or self._connected:
                return status
            if time.monotonic() > end:
                break
        raise RunLostError(run_message("silent", node=self._name, minutes=round(RECONNECT_TIMEOUT / 60)))

    def _relay_output(self, text: str, given: bytes = b"") -> int:
        """Take lines from there until the script has ended or the connection has; the exit status."""
        process = self._way.start(text)
        assert process.stdin and process.stdout and process.stderr
        with contextlib.suppress(OSError):
            process.stdin.write(given)
            process.stdin.close()
        self._connected = False
        try:
            while line := process.stdout.readline():
                if line == _FIRST:
                    self._connected = True
                    break
            while data := process.stdout.read1():  # type: ignore[attr-defined]
                self._taken += len(data)
                self._print_complete_lines(data)
            why = process.stderr.read().decode("utf-8", "replace").strip()
            # One that somebody has killed says nothing of the script.
            status = process.wait() if process.wait() >= 0 else LOST
        finally:
            self._way.close_process(process)
        if not self._connected and status not in (LOST, _GONE):
            self._tell(why)
        return status

    def _print_complete_lines(self, data: bytes) -> None:
        *lines, self._rest = (self._rest + data).split(b"\n")
        for line in lines:
            self._tell(line.decode("utf-8", "replace"))
