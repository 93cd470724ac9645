"""Tests the ssh login to a node, and explains how to fix a failed one."""

import shutil
import subprocess
import sys
import threading
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen.messages.errors import UserError
from pvegen.remote import run_message
from pvegen.remote.login_errors import diagnose_login
from pvegen.remote.monitor import ProgressMessage
from pvegen.remote.node_printer import print_node_line
from pvegen.remote.nodes import Node, disconnect_nodes
from pvegen.remote.parallel import run_parallel
from pvegen.remote.removed_access import RemovedAccess, parse_removed_access
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import LOST, CommandResult, is_root_destination

LOGIN_TIMEOUT = 60.0
"""Seconds within which the login shell must respond. ssh's own timeout covers only the connection."""
LOGIN_NOTICE_DELAY = 10.0
"""Seconds after which a message names the node that has not answered yet."""


class Login(NamedTuple):
    """The result of testing the ssh login to a node.

    - `error`: the message for the user, or "" on success.
    - `state`: "member" of a cluster, "new" (never in a cluster), "standalone", or "" while pve-cluster is stopped.
    - `ssh_error`: the last line that ssh printed, if the login failed for an ordinary reason.
    - `needs_installation`: whether Proxmox VE is missing, or its installation by pvegen is unconfirmed.
    - `removed_access`: the users, keys and permissions that earlier scripts have removed from the cluster or the node.
    """

    node: Node
    error: str = ""
    state: str = ""
    ssh_error: str = ""
    needs_installation: bool = False
    removed_access: tuple[RemovedAccess, ...] = ()

    @property
    def is_unreachable(self) -> bool:
        """Whether name resolution or the TCP connection has failed. ssh prefixes its own name to those errors."""
        return self.ssh_error.startswith("ssh: ")

    @property
    def is_root_key_rejected(self) -> bool:
        """Whether the node runs, but has refused root's login. It does so while /etc/pve is not mounted."""
        return "Permission denied" in self.ssh_error and is_root_destination(self.node.ssh.destination)


def check_login(node: Node, print_line: Callable[[str], None], *, may_be_joining: bool) -> Login:
    """Test whether ssh can run commands as root on a node, and return the result.

    `may_be_joining` means that an earlier run may still be joining the node to the cluster.
    """
    destination = node.ssh.destination
    notice = run_message("login_waits", destination=destination, seconds=round(LOGIN_TIMEOUT))
    timer = threading.Timer(LOGIN_NOTICE_DELAY, print_line, [ProgressMessage(notice)])
    timer.daemon = True
    timer.start()
    try:
        result = node.ssh.run(build_remote_command("greet"), timeout=LOGIN_TIMEOUT)
    except subprocess.TimeoutExpired:
        seconds = round(LOGIN_TIMEOUT)
        return Login(node, run_message("login_hangs", node=node.name, destination=destination, seconds=seconds))
    finally:
        timer.cancel()
    return _parse_greeting(node, result, may_be_joining=may_be_joining)


def _parse_greeting(node: Node, result: CommandResult, *, may_be_joining: bool) -> Login:
    """Interpret the result of programs/greet.sh, which answers "pvegen-node UID STATE"."""
    if diagnosis := diagnose_login(node.name, node.ssh, result):
        return Login(node, diagnosis)

    destination = node.ssh.destination
    answers = [line.split()[1:] for line in result.out.splitlines() if line.startswith("pvegen-node ")]
    if not answers and may_be_joining and "Permission denied" in result.err:
        return Login(node, run_message("still_runs", node=node.name))
    if not answers:
        output = result.err if result.status == LOST else result.out + result.err
        why = output.strip().rpartition("\n")[2]
        return Login(node, run_message("unreachable", node=node.name, destination=destination, why=why), ssh_error=why)

    uid, state, *_ = [*answers[-1], "", ""]  # both may be missing
    if uid != "0":
        return Login(node, run_message("not_root", node=node.name, destination=destination, user=uid))
    needs_installation = "pvegen-uninstalled" in result.out.splitlines()
    return Login(
        node, state=state, needs_installation=needs_installation, removed_access=parse_removed_access(result.out)
    )


def log_in_to_nodes(nodes: Sequence[Node], *, needs_all: bool = True) -> dict[str, Login]:
    """Test the login to each node, and return the results by name. Raises UserError if one fails.

    Without `needs_all`, one successful login is enough.
    """
    logins: dict[str, Login] = {}

    def log_in(node: Node) -> bool:
        logins[node.name] = check_login(
            node, lambda line: print_node_line(node.name, line, sys.stderr), may_be_joining=False
        )
        return True

    run_parallel(log_in, nodes, len(nodes), lambda: disconnect_nodes(nodes))
    failed = [logins[node.name] for node in nodes if logins[node.name].error]
    if failed and (needs_all or len(failed) == len(nodes)):
        raise UserError(explain_failed_logins(failed))
    return logins


def explain_failed_logins(logins: Sequence[Login]) -> str:
    """Return the error messages of failed ssh logins, followed by advice on how to fix them."""
    lines = [*(login.error for login in logins), run_message("nothing_done")]
    if any(login.is_root_key_rejected for login in logins):
        lines.append(run_message("keys_unavailable"))
    if any(login.is_unreachable for login in logins):
        lines.append(run_message("other_name"))

    if rejected := [login.node for login in logins if "Permission denied" in login.ssh_error]:
        key = "copy_id" if shutil.which("ssh-copy-id") else "copy_id_by_hand"
        commands = [] if _has_ssh_key() else [run_message("new_key")]
        commands += [run_message(key, destination=node.ssh.destination) for node in rejected]
        lines.append(run_message("let_yourself_in"))
        lines += [f"  {command}" for command in commands]
        if any(is_root_destination(node.ssh.destination) for node in rejected):
            lines.append(run_message("password_refused"))
    return "\n".join(lines)


def _has_ssh_key() -> bool:
    """Return whether the user has a key that ssh-copy-id can install, in ~/.ssh or in the agent."""
    if any((Path.home() / ".ssh").glob("id*.pub")):
        return True
    ssh_add = shutil.which("ssh-add")
    return ssh_add is not None and subprocess.run([ssh_add, "-L"], capture_output=True, check=False).returncode == 0
