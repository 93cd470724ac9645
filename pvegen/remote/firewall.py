"""Confirms a firewall change that a node script has put on trial, by new logins from the workstation."""

from collections.abc import Callable, Sequence

from pvegen.remote import run_message
from pvegen.remote.login_trial import describe_login_error
from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command

TRIAL_MARKER = "pvegen-firewall-trial "
"""Starts the line with which a script names the nodes that have loaded the new rules (try_firewall)."""


def confirm_firewall_change(node: Node, affected: Sequence[Node], print_line: Callable[[str], None]) -> None:
    """Confirm the change on `node` if all affected nodes accept a new login. Otherwise the nodes revert it."""
    for other in affected:
        if other.name == node.name:
            continue
        result = other.ssh.run_in_new_login("true")
        if result.status:
            print_line(run_message("firewall_locked_out", node=other.name, why=describe_login_error(result)))
            return

    result = node.ssh.run_in_new_login(build_remote_command("confirm", file=node.script_path))
    if result.status:
        print_line(run_message("firewall_locked_out", node=node.name, why=describe_login_error(result)))
    else:
        print_line(run_message("firewall_confirmed"))
