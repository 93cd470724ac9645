"""Asks a node which boot it is in, which shows whether it has rebooted."""

import subprocess
from typing import NamedTuple

from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command


class Boot(NamedTuple):
    """A node's boot ID, and whether the node is shutting down."""

    id: str
    stopping: bool


def query_boot_state(node: Node) -> Boot | None:
    """Return the node's boot ID and whether it is shutting down, or None if the node does not answer."""
    try:
        done = node.ssh.run(build_remote_command("boot"), timeout=30)
    except subprocess.TimeoutExpired:
        return None
    fields = done.out.strip().rpartition("\n")[2].split()
    return Boot(fields[0], "stopping" in fields) if done.status == 0 and fields else None
