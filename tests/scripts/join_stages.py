"""The ten stages of the join of pve2 through pve1, in order, as observed from outside."""

import contextlib
import stat
from collections.abc import Callable

from sandbox.machine import Machine
from sandbox.waiting import wait_until

from .nodes import Nodes, is_quorate, read_members

MEMBER, JOINER = "pve1", "pve2"


def is_link(node: Machine, path: str) -> bool:
    found = node.root.lstat(path)
    return found is not None and stat.S_ISLNK(found.st_mode)


def path_exists(node: Machine, path: str) -> bool:
    """Returns whether the path exists. Nothing exists below /etc/pve while pmxcfs starts or stops."""
    try:
        return node.exists(path)
    except OSError:
        return False


def has(name: str, path: str) -> Callable[[Nodes], bool]:
    return lambda nodes: path_exists(nodes[name], path)


def lacks(name: str, path: str) -> Callable[[Nodes], bool]:
    return lambda nodes: not path_exists(nodes[name], path)


def is_key_sent(nodes: Nodes) -> bool:
    return f"root@{JOINER}" in nodes[MEMBER].read("/etc/pve/priv/authorized_keys")


def is_listed(nodes: Nodes) -> bool:
    return f"name: {JOINER}" in nodes[MEMBER].read("/etc/corosync/corosync.conf")


def has_joined(nodes: Nodes) -> bool:
    return path_exists(nodes[JOINER], "/etc/pve/corosync.conf") and is_quorate(nodes[JOINER])


def has_finished(nodes: Nodes) -> bool:
    """Returns whether pvecm has completed its last action."""
    own = f"/etc/pve/nodes/{JOINER}/ssh_known_hosts"  # from pve-cluster 8.0.6 on
    return has_joined(nodes) and (
        is_link(nodes[JOINER], f"{nodes.ssh_dir}/ssh_known_hosts") or path_exists(nodes[JOINER], own)
    )


JOIN_STAGES: dict[str, Callable[[Nodes], bool]] = {
    "key sent": is_key_sent,
    "lock taken": has(MEMBER, "/etc/pve/priv/pvegen-join/node"),
    "listed by the member": is_listed,
    "key copied": has(JOINER, "/etc/corosync/authkey"),
    "pve-cluster stopped": lacks(JOINER, "/etc/pve/local"),
    "database gone": lacks(JOINER, "/var/lib/pve-cluster/config.db"),
    "pve-cluster started": has(JOINER, "/etc/pve/corosync.conf"),
    "corosync up": lambda nodes: read_members(nodes[MEMBER]).get(JOINER, False),
    "in the quorum": has_joined,
    "pvecm at its end": has_finished,
}


CREATE_STAGES: dict[str, Callable[[Nodes], bool]] = {
    "key made": has(MEMBER, "/etc/corosync/authkey"),
    "configuration written": has(MEMBER, "/etc/pve/corosync.conf"),
    "quorum of one": lambda nodes: is_quorate(nodes[MEMBER]),
}
"""The stages of `pvecm create` on the first node."""


def wait_for_stage(nodes: Nodes, moment: str, goes: Callable[[], bool]) -> None:
    """Waits until a running script reaches the stage, or until it ends if this process was scheduled too late."""
    holds = (JOIN_STAGES | CREATE_STAGES)[moment]

    def is_reached() -> bool:
        with contextlib.suppress(OSError):  # a file of /etc/pve while pmxcfs starts or stops
            return holds(nodes)
        return False

    wait_until(lambda: is_reached() or not goes(), moment, 120, every=0.002)
