"""The steps that decide who can log in to a node: accounts, root's keys and password logins.

The store is a node's record of the changes that scripts have made. The template value `kept` lists what is still
described, and must therefore be neither undone nor removed. `maker` is the node that edits cluster-wide files.
"""

from collections.abc import Iterable
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.description import Description
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.removal import HOST_KINDS
from pvegen.pve.removal_patterns import can_match_host_kind
from pvegen.script import Step
from pvegen.tables.accounts.derivation import are_passwords_disabled, list_node_accounts, needs_password
from pvegen.tables.accounts.imported import list_deleted_accounts, list_deleted_root_keys
from pvegen.tables.accounts.key_options import has_forced_command
from pvegen.tables.accounts.model import Account, compute_fingerprint, split_key_options
from pvegen.targets import Target


def plan_login_steps(view: View, target: Target, node: NodeView) -> list[Step]:
    """Return the node's steps for logins. Passwords are disabled last, when the keys are in place."""
    description = view.description
    accounts = list_node_accounts(description, node.name)

    steps = []
    if groups := select_node_entries(description.linux_group, node.name, "name"):
        # A free GID is chosen only after the described ones are taken.
        planned = [[group.name, str(group.gid or "")] for group in sorted(groups, key=lambda group: not group.gid)]
        steps.append(Step(name="linux-groups", snippet="linux_groups", values={"groups": planned}))
    values = _plan_accounts(description, target, accounts)
    deleted_accounts = [name for name in _list_deleted_imports(description, node.name) if name not in values["kept"]]
    if accounts or deleted_accounts or "account" in description.exclusive.tables:
        steps.append(Step(name="accounts", snippet="accounts", values=values | {"deleted_imports": deleted_accounts}))
    values = _plan_root_keys(view)
    # Without the step, a script would remove an excepted key that has returned.
    if any(values[name] for name in ("ssh_keys", "deleted_imports", "is_exclusive", "exceptions")):
        steps.append(Step(name="root-keys", snippet="root_keys", values=values))
    if are_passwords_disabled(description, node.node):
        values = {"unit": target.ssh["unit"], "login_keys": _list_login_keys(description, accounts)}
        steps.append(Step(name="password-login", snippet="password_login", values=values))
    return steps


def _list_deleted_imports(description: Description, node: str) -> list[str]:
    """Return the deleted access of an import, except the accounts that an exclusive table closes anyway."""
    is_exclusive = "account" in description.exclusive.tables
    return [name for name in list_deleted_accounts(description, node) if "/" in name or not is_exclusive]


def _list_login_keys(description: Description, accounts: list[Account]) -> list[str]:
    """Return "OWNER=FINGERPRINT" for each described key, or nothing if the description itself forces a command.

    With this list, `verify` detects a node that forces a command on all of these keys, as cloud images do.
    """
    keys = [("root", key) for key in description.ssh.root_keys]
    keys += [(account.name, key) for account in accounts for key in account.keys]
    if any(has_forced_command(key) for _, key in keys):
        return []
    return [f"{owner}={compute_fingerprint(key)}" for owner, key in keys]


def list_account_secrets(view: View, node: NodeView) -> list[str]:
    """Return the names by which the script's `secret` command sets the passwords of the node's accounts."""
    return [f"account/{account.name}" for account in list_node_accounts(view.description, node.name)]


def _plan_accounts(description: Description, target: Target, accounts: list[Account]) -> dict[str, Any]:
    # ALT's sudo.spec: sudoers files have the mode 0400, and "control sudo" lets only the group wheel start sudo.
    is_alt = target.release["package_manager"] == "rpm"
    planned = [
        {
            "name": account.name,
            "uid": str(account.uid or ""),
            "shell": account.shell or "",
            "comment": account.comment or "",
            "groups": _list_groups(account, sudo_needs_wheel=is_alt),
            "ssh_keys": _plan_keys(account.keys),
            "sudo": account.sudo,
            "needs_password": needs_password(description, account),
        }
        for account in accounts
    ]
    return {
        "accounts": planned,
        "sudoers_mode": "400" if is_alt else "440",
        "kept": [*_list_store_entries(account) for account in planned],
        **_plan_exclusive(description, "account"),
    }


def _list_groups(account: Account, *, sudo_needs_wheel: bool) -> list[str]:
    groups = list(account.groups)
    if account.sudo and sudo_needs_wheel:
        groups.append("wheel")
    return list(dict.fromkeys(groups))


def _list_store_entries(account: dict[str, Any]) -> list[str]:
    """Return the entries that the store may have for a described account, such as "anna" and "anna/group/adm"."""
    parts = [
        # The shell and the comment are recorded under their options of usermod.
        "-s",
        "-c",
        *(f"group/{group}" for group in account["groups"]),
        *(f"key/{key['fingerprint']}" for key in account["ssh_keys"]),
    ]
    return [account["name"], *(f"{account['name']}/{part}" for part in parts)]


def _plan_root_keys(view: View) -> dict[str, Any]:
    keys = view.description.ssh.root_keys
    exclusive = _plan_exclusive(view.description, "ssh.root_keys")
    node_keys = [node.node.ssh_user_key for node in view.nodes if node.node.ssh_user_key]
    return {
        "maker": view.nodes[0].name,
        "ssh_keys": _plan_keys(keys),
        "kept": [compute_fingerprint(key) for key in (*keys, *node_keys) if exclusive["is_exclusive"]],
        "deleted_imports": list_deleted_root_keys(view.description),
        **exclusive,
    }


def _plan_keys(keys: Iterable[str]) -> list[dict[str, str]]:
    return [
        {"fingerprint": compute_fingerprint(key), "line": key, "options": split_key_options(key)[0]} for key in keys
    ]


def _plan_exclusive(description: Description, table: str) -> dict[str, Any]:
    """Return whether [exclusive] removes the table's undescribed entries, and the patterns that exempt some of them."""
    is_exclusive = table in description.exclusive.tables
    # A pattern also keeps a root key that has returned, or that an import has found.
    patterns = description.exclusive.exceptions if is_exclusive or table == "ssh.root_keys" else ()
    return {
        "is_exclusive": is_exclusive,
        "exceptions": [pattern for pattern in patterns if can_match_host_kind(pattern, HOST_KINDS[table])],
    }
