"""What a session runs, and on which nodes; and the exit statuses of node scripts."""

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.ssh import DryRunSsh

CHANGES_PENDING = 2
"""The exit status with which a node script reports pending changes."""
CHECK_STATUSES = (0, CHANGES_PENDING)
REFUSED = 78
"""The exit status of a node script that has refused, and has changed nothing."""
NEW_CLUSTER = "--new-cluster"


class Request(NamedTuple):
    """One script action on the selected `nodes` of a cluster. `Session` explains the fields."""

    cluster: Cluster
    nodes: Sequence[Node]
    action: str
    options: Sequence[str]
    marker_folder: Path | None

    @property
    def nodes_by_name(self) -> dict[str, Node]:
        """All nodes of the cluster, in their order."""
        return {node.name: node for node in self.cluster.nodes}

    @property
    def success_statuses(self) -> tuple[int, ...]:
        """The exit statuses with which the action succeeds. The receipt of verify names any access that remains."""
        return CHECK_STATUSES if self.action in ("check", "plan", "verify") else (0,)

    def list_script_options(self, node: Node) -> list[str]:
        """Return the options for a node's script. That of a joining node rejects --new-cluster."""
        return [option for option in self.options if option != NEW_CLUSTER or not node.joins]

    def get_running_marker_path(self, node: Node) -> Path | None:
        """Return the local file that exists while apply runs on a node."""
        return self.marker_folder and self.marker_folder / f".{node.name}.running"

    def disconnect_all(self) -> None:
        """Close all connections. Scripts on the nodes keep running."""
        for node in self.cluster.nodes:
            node.ssh.disconnect()


def count_parallel_jobs(nodes: Sequence[Node]) -> int:
    """Return how many of the nodes are contacted at once. A dry run prints its commands in order."""
    return 1 if isinstance(nodes[0].ssh, DryRunSsh) else len(nodes)
