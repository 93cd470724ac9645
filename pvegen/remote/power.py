"""Finds the nodes that are on during a planned stop."""

import time
from collections.abc import Sequence

from pvegen.remote.login import check_login, log_in_to_nodes
from pvegen.remote.nodes import Node
from pvegen.remote.planned_stop import power_message
from pvegen.remote.update import BOOT_TIMEOUT, PAUSE
from pvegen.support.wrapping import print_wrapped


def list_reachable_nodes(nodes: Sequence[Node]) -> list[Node]:
    """Return the nodes that accept the login. Raises UserError if none does."""
    logins = log_in_to_nodes(nodes, needs_all=False)
    return [node for node in nodes if not logins[node.name].error]


def wait_for_any_node(nodes: Sequence[Node]) -> None:
    """Wait for a limited time while all nodes appear to be off or booting."""
    deadline = time.monotonic() + BOOT_TIMEOUT
    if not all(map(_is_silent, nodes)):
        return
    print_wrapped(power_message("waiting_for_login", minutes=round(BOOT_TIMEOUT / 60)))
    while time.monotonic() < deadline and not any(map(_accepts_login, nodes)):
        time.sleep(PAUSE)


def _is_silent(node: Node) -> bool:
    return check_login(node, lambda _: None, may_be_joining=False).ssh_error.startswith("ssh: connect ")


def _accepts_login(node: Node) -> bool:
    """A booting node rejects root's key until it has mounted /etc/pve."""
    return not check_login(node, lambda _: None, may_be_joining=False).error
