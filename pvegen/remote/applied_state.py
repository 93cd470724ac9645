"""Finds out whether a script would only repeat its last apply.

Even an apply without changes updates records, such as that of the described objects. They follow from the script and
from /etc/pve. Each node therefore keeps a checksum of both in /run, from the end of its last complete apply.
"""

import hashlib
import subprocess
from collections.abc import Sequence

from pvegen.remote.nodes import Node, disconnect_nodes
from pvegen.remote.parallel import run_parallel
from pvegen.remote.shell import build_remote_command

_TIMEOUT = 60


def save_applied_state(node: Node, cluster: str) -> None:
    """Store the checksum on a node that has just applied all steps. After a failure, the next apply is not skipped."""
    _run(node, cluster, "save")


def are_unchanged_since_apply(nodes: Sequence[Node], cluster: str) -> bool:
    """Return whether each node has applied its script last, and neither /etc/pve nor a record has changed since."""
    return run_parallel(lambda node: _run(node, cluster, "compare"), nodes, len(nodes), lambda: disconnect_nodes(nodes))


def _run(node: Node, cluster: str, action: str) -> bool:
    checksum = hashlib.sha256(node.script).hexdigest()
    program = build_remote_command(
        "applied_state", arguments=[action], cluster=cluster, file=node.script_path, sum=checksum
    )
    try:
        return node.ssh.run(program, timeout=_TIMEOUT).status == 0
    except subprocess.TimeoutExpired:
        return False
