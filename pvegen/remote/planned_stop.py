"""Finds out whether `pvegen stop` is the reason why a node does not answer."""

import contextlib
import subprocess
from collections.abc import Sequence
from functools import partial

from pvegen.messages import catalogue
from pvegen.messages.errors import UserError
from pvegen.remote.login import explain_failed_logins, log_in_to_nodes
from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command

power_message = partial(catalogue.format_message, "power")
"""Format a [power] message from its key and placeholder values."""


def is_stop_in_progress(nodes: Sequence[Node]) -> bool:
    """Return whether the first node that answers has the notes of a stop. A session may have disconnected it."""
    for node in nodes:
        with contextlib.suppress(subprocess.TimeoutExpired):
            result = node.ssh.renew().run(build_remote_command("planned_stops"), timeout=30)
            if result.status == 0:
                return "pvegen-stopped" in result.out.splitlines()
    return False


def require_all_nodes(nodes: Sequence[Node]) -> None:
    """Raise UserError unless all nodes accept the login. During a planned stop, the error says how to end it."""
    logins = log_in_to_nodes(nodes, needs_all=False)
    failed = [logins[node.name] for node in nodes if logins[node.name].error]
    if not failed:
        return
    if is_stop_in_progress([node for node in nodes if not logins[node.name].error]):
        raise UserError(power_message("in_progress"))
    raise UserError(explain_failed_logins(failed))
