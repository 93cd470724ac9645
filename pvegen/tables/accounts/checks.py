"""Checks [[account]], root's keys, and that somebody can still log in without passwords."""

from collections.abc import Sequence

from pvegen.describe.checks.context import CheckContext, truncate_names
from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.document.source import Path
from pvegen.tables.accounts.derivation import are_passwords_disabled, list_node_accounts
from pvegen.tables.accounts.key_options import find_invalid_option, has_forced_command
from pvegen.tables.accounts.model import SYSTEM_ACCOUNTS, split_key_options


def check_accounts(context: CheckContext) -> None:
    """Check the accounts and keys with which administrators log in."""
    check_public_keys(context, ("ssh", "root_keys"), context.description.ssh.root_keys)
    for number, account in enumerate(context.description.account):
        if context.is_valid(("account", number, "name")) and account.name in SYSTEM_ACCOUNTS:
            context.report("account_is_system_account", ("account", number, "name"), value=account.name)
        check_public_keys(context, ("account", number, "keys"), account.keys)
    _check_uids(context)
    _check_groups(context)
    _check_remaining_logins(context)


def check_public_keys(context: CheckContext, path: Path, keys: Sequence[str]) -> None:
    """Report invalid options, damaged keys and duplicates in a list of SSH public keys."""
    if not context.is_valid(path):
        return

    first: dict[str, Path] = {}
    for number, key in enumerate(keys):
        options, public_key = split_key_options(key)
        if option := find_invalid_option(options):
            context.report("invalid_login_key_option", (*path, number), name=option)
        kind, body = public_key.split(" ")[:2]
        if is_valid_public_key(kind, body):
            context.check_unique(first, body, (*path, number), "duplicate_login_key")
        else:
            context.report("truncated_login_key", (*path, number), kind=kind)


def _check_uids(context: CheckContext) -> None:
    accounts = context.description.account
    for node in context.view.nodes:
        first: dict[int, Path] = {}
        for account in list_node_accounts(context.description, node.name):
            here: Path = ("account", accounts.index(account))
            if account.uid is not None and context.is_valid(*((*here, key) for key in ("uid", "name", "nodes"))):
                context.check_unique(first, account.uid, (*here, "uid"), "duplicate_uid")


def _check_groups(context: CheckContext) -> None:
    """Check that the groups of each node have their own GIDs, and do not take an account's name."""
    groups = context.description.linux_group
    if not groups:
        return

    for node in context.view.nodes:
        accounts = {account.name for account in list_node_accounts(context.description, node.name)}
        first: dict[int, Path] = {}
        for group in select_node_entries(groups, node.name, "name"):
            here: Path = ("linux_group", groups.index(group))
            if not context.is_valid(*((*here, key) for key in ("gid", "name", "nodes"))):
                continue
            if group.name in accounts:
                context.report("group_named_like_account", (*here, "name"), value=group.name)
            if group.gid is not None:
                context.check_unique(first, group.gid, (*here, "gid"), "duplicate_gid")


def _check_remaining_logins(context: CheckContext) -> None:
    """Report nodes that accept no passwords and have no described key."""
    description = context.description
    key_paths: list[Path] = [("account", number, "keys") for number in range(len(description.account))]
    if not context.is_valid(("ssh", "root_keys"), ("account",), *key_paths) or _has_shell_key(
        description.ssh.root_keys
    ):
        return

    locked_nodes = [
        node
        for node in context.view.nodes
        if are_passwords_disabled(description, node.node)
        and not any(_has_shell_key(account.keys) for account in list_node_accounts(description, node.name))
    ]
    if not locked_nodes:
        return

    table: Path = (*locked_nodes[0].path, "ssh") if locked_nodes[0].node.ssh.disable_password_login else ("ssh",)
    # Undescribed keys may still work, unless [exclusive] removes all of them.
    is_certain = "ssh.root_keys" in description.exclusive.tables and not description.exclusive.exceptions
    context.report(
        "no_ssh_login_remains" if is_certain else "passwords_disabled_without_key",
        (*table, "disable_password_login"),
        nodes=truncate_names(locked_nodes),
    )


def _has_shell_key(keys: Sequence[str]) -> bool:
    """Return whether one of the keys is not limited to a fixed command."""
    return any(not has_forced_command(key) for key in keys)
