"""Finds the cluster members whose described address differs from the one that they have."""

import re
from collections.abc import Callable, Sequence
from typing import NamedTuple

from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError
from pvegen.remote import run_error, run_message
from pvegen.remote.login import Login
from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command

# programs/addresses.sh prints "pvegen-address NODE OLD_ADDRESS USERS". USERS are settings, not accounts.
_RECORD = re.compile(r"^pvegen-address (?P<node>\S+) (?P<old_address>\d+(?:\.\d+){3}) (?P<users>.*)$", re.MULTILINE)


class OldAddress(NamedTuple):
    """The address that a member must give up. `users` names the settings of corosync and Ceph that need it."""

    address: str
    users: str


def read_old_addresses(member: Node, nodes: Sequence[Node]) -> dict[str, OldAddress]:
    """Ask a member which of the nodes have yet to get their described address. Raises UserError if that fails."""
    described = [f"{node.name}={node.address}" for node in nodes if node.address]
    if not described:
        return {}
    result = member.ssh.run(build_remote_command("addresses", arguments=described))
    if result.status:
        raise run_error("command_failed", node=member.name, why=result.err.strip())
    return {name: OldAddress(old, escape_unprintable(users)) for name, old, users in _RECORD.findall(result.out)}


def retry_at_old_addresses(logins: Sequence[Login], log_in: Callable[[Node], Login]) -> dict[str, Login]:
    """Repeat each failed login at the address that the cluster has for the node, and return the new results by name.

    If corosync or Ceph uses the old address, the login is not repeated, and its error gets an explanation. Changing
    such an address means removing the node from the cluster, and a typing error must not cause that.
    """
    members = [login.node for login in logins if login.state == "member"]
    if not members:
        return {}

    failed = [login for login in logins if _may_be_elsewhere(login)]
    try:
        old_addresses = read_old_addresses(members[0], [login.node for login in failed])
    except UserError:
        return {}

    retried = {}
    for login in failed:
        name = login.node.name
        if name in old_addresses:
            retried[name] = _retry(login, old_addresses[name], log_in)
    return retried


def _may_be_elsewhere(login: Login) -> bool:
    """Return whether the login at the described address has failed, and not because a machine there rejects the key."""
    is_described = login.node.ssh.destination.endswith(f"@{login.node.address}")
    return is_described and bool(login.error) and (not login.ssh_error or login.is_unreachable)


def _retry(failed: Login, old: OldAddress, log_in: Callable[[Node], Login]) -> Login:
    """Log in at the old address. If a member answers there, the node keeps that ssh destination."""
    node = failed.node
    if old.users:
        advice = run_message("address_in_use", node=node.name, old=old.address, users=old.users)
        return failed._replace(error=f"{failed.error}\n{advice}")

    described = node.ssh.destination
    node.ssh.destination = described.removesuffix(node.address) + old.address
    login = log_in(node)
    if login.state == "member":
        return login
    node.ssh.destination = described
    return failed
