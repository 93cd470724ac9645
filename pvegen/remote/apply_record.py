"""Downloads and uploads a node's record: one line of JSON that says who has applied which settings, and when.

It also runs the probe, the read-only script that prints a node's configuration. Each function raises UserError if it
fails. programs/read_record.sh prints:

    pvegen-record TIME LAST_SCRIPT
    RECORD
    pvegen-removal cluster|node SCRIPT STEP NAME     once for each ConsoleRemoval
"""

import hashlib
import re
import subprocess
from typing import NamedTuple

from pvegen.remote import run_error
from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command

_TIMEOUT = 120
_ANSWER = re.compile(r"^pvegen-record (?P<time>[0-9]+) (?P<last_script>.*)\n(?P<text>.*)", re.MULTILINE)
_REMOVAL = re.compile(
    r"^pvegen-removal (?P<scope>cluster|node) (?P<script>\S+) (?P<step>\S+) (?P<name>\S+)$", re.MULTILINE
)


class ConsoleRemoval(NamedTuple):
    """An object, such as a user, that was removed by a script run at a node's console. The record lacks such runs.

    `script` and `step` identify the script and its step. `node` is "" for a cluster-wide object.
    """

    node: str
    script: str
    step: str
    name: str

    @property
    def id(self) -> str:
        """A short identifier. A later removal of the same name by another script has another one."""
        return hashlib.sha256(repr(tuple(self)).encode()).hexdigest()[:12]


class StoredRecord(NamedTuple):
    """A node's clock, the digest of its last applied script, its record (which may be empty) and its removals."""

    time: int
    last_script: str
    text: str
    removals: list[ConsoleRemoval]


def download_record(node: Node, cluster: str) -> StoredRecord | None:
    """Return a node's record, or None if it has applied no script."""
    output = _run(node, build_remote_command("read_record", cluster=cluster))
    answer = _ANSWER.search(output)
    if answer is None:
        return None
    removals = [
        ConsoleRemoval(node.name if scope == "node" else "", script, step, name)
        for scope, script, step, name in _REMOVAL.findall(output)
    ]
    time, last_script, text = answer.groups()
    return StoredRecord(int(time), last_script, text, removals)


def upload_record(node: Node, cluster: str, content: bytes) -> None:
    """Replace a node's record."""
    _run(node, build_remote_command("write_record", cluster=cluster, sum=hashlib.sha256(content).hexdigest()), content)


def run_probe(node: Node, script: str) -> str:
    """Return the output of the probe, which is too long for a command line."""
    return _run(node, "echo; sh -s", script.encode())


def _run(node: Node, program: str, stdin: bytes = b"") -> str:
    try:
        result = node.ssh.run(program, stdin, timeout=_TIMEOUT)
    except subprocess.TimeoutExpired:
        raise run_error("command_hangs", node=node.name, seconds=_TIMEOUT) from None
    if result.status:
        raise run_error("command_failed", node=node.name, why=result.err.strip().rpartition("\n")[2] or result.status)
    return result.out
