"""Derives who can log in to a node, and how."""

from pvegen.describe.model.description import Description
from pvegen.describe.model.node import Node
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.tables.accounts.model import Account


def list_node_accounts(description: Description, node: str) -> list[Account]:
    """Return the Linux accounts of a node."""
    return select_node_entries(description.account, node, "name")


def are_passwords_disabled(description: Description, node: Node) -> bool:
    """Return whether the node's sshd is to reject passwords."""
    own = node.ssh.disable_password_login
    return bool(description.ssh.disable_password_login if own is None else own)


def needs_password(description: Description, account: Account) -> bool:
    """Return whether the account must have a password. A `pam` user logs in to the web interface with it."""
    if account.needs_password is not None:
        return account.needs_password
    name = f"{account.name}@pam"
    return any(user.name == name for user in description.user) and all(one.user != name for one in description.token)
