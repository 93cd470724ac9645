"""Finds whom a cluster still admits although its current description does not.

A node's receipt names what its own script knows. For a node that runs another build, the description of that build is
read from git, and compared with the current one.
"""

import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from pvegen.comparison.built_folder import load_recorded_description, open_built_folder
from pvegen.comparison.table_rules import list_diff_rules
from pvegen.describe.derivation.views import View
from pvegen.describe.model.kinds_cluster import parse_epoch_seconds
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.rebuilt_history import read_committed_manifest
from pvegen.node_output.receipts.summary import Build, Summary
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.accounts.derivation import list_node_accounts
from pvegen.tables.accounts.model import compute_fingerprint, split_key_options, split_login_key
from pvegen.tables.exclusive.imported import list_access_names
from pvegen.targets import get_builtin_targets

# If one of these has failed, it may not have seen all access.
_ACCESS_STEPS = ("requirements", "access", "accounts", "bundle", "exclusive", "root-keys")
# With these remarks, a receipt may not be from the node's last run.
_DOUBTFUL_AGE = ("clock_ahead", "future_failure", "next_outdated")


class RemainingAccess(NamedTuple):
    """The users, accounts, keys and permissions that remain. Unless it `is_complete`, there may be others."""

    names: list[str]
    is_complete: bool


class _Login(NamedTuple):
    """One way of access, with its name for `except`, its label, and the user or account that it belongs to."""

    name: str
    label: str
    owner: str = ""


def find_remaining_access(summary: Summary, build: Build | None, folder: Path) -> RemainingAccess:
    """Returns the remaining access of a cluster. `folder` has its current build."""
    names = [*(receipt.remaining_access + receipt.deleted_access) for receipt in summary.latest.values()]
    if build is None:
        return RemainingAccess(sorted(set(names)), is_complete=False)

    remarks = {remark.code for remark in (*summary.inconsistencies, *summary.next_actions)}
    is_complete = not build.edited_description and remarks.isdisjoint(_DOUBTFUL_AGE)
    nodes_by_commit: dict[str, list[str]] = {}
    for node in summary.nodes:
        receipt = summary.latest.get(node)
        if receipt is None or not _has_tested_access(receipt):
            is_complete = False
        past_build = summary.past_builds.get(node)
        # What only a newer build gives was added, not revoked.
        if past_build and past_build.age != "newer":
            nodes_by_commit.setdefault(past_build.commit, []).append(node)
        elif receipt and receipt.script != build.digests.get(node):
            is_complete = False

    for commit, nodes in nodes_by_commit.items():
        revoked = _list_revoked_since(commit, folder, nodes)
        names += revoked or []
        is_complete = is_complete and revoked is not None
    return RemainingAccess(sorted(set(names)), is_complete)


def _has_tested_access(receipt: Receipt) -> bool:
    """Returns whether a run has gone through all steps. A check only lists pending changes, and marks no access."""
    if receipt.complete:
        return True
    has_run_all_steps = not receipt.part and not receipt.bail and receipt.call != "check"
    return has_run_all_steps and "failed" not in map(receipt.steps.get, _ACCESS_STEPS)


def _list_revoked_since(commit: str, folder: Path, nodes: list[str]) -> list[str] | None:
    """Returns the access that the build of a commit gives on these nodes, and the current one does not, if known."""
    targets = get_builtin_targets()
    old_manifest = read_committed_manifest(folder, commit)
    old = load_recorded_description(old_manifest, targets) if old_manifest else None
    new = load_recorded_description(open_built_folder(folder).manifest, targets)
    if old is None or new is None:
        return None

    revoked: set[_Login] = set()
    # The first node applies the cluster-wide settings.
    if new.nodes[0].name in nodes:
        revoked = _list_cluster_logins(old) - _list_cluster_logins(new)
    for node in nodes:
        # A key whose comment has changed is still the same key.
        kept_names = {login.name for login in _list_node_logins(new, node)}
        revoked |= {login for login in _list_node_logins(old, node) if login.name not in kept_names}
        revoked |= _list_restricted_keys(old, new, node)
    exceptions = new.description.exclusive.exceptions
    revoked_names = {login.name for login in revoked}
    return [
        login.label
        for login in revoked
        if login.owner not in revoked_names
        and not matches_any_pattern(login.owner or login.name, exceptions)
        and not matches_any_pattern(login.name, exceptions)
    ]


def _list_cluster_logins(view: View) -> set[_Login]:
    """Returns the enabled users of Proxmox VE, their groups, tokens and permissions, and the roles' privileges."""
    description = view.description
    disabled = {f"user/{user.name}" for user in description.user if user.enable is False or _has_expired(user.expire)}
    disabled |= {f"token/{token.user}!{token.name}" for token in description.token if _has_expired(token.expire)}
    disabled = set(map(escape_non_ascii, disabled))
    privileges = [f"role/{role.name}/{privilege}" for role in description.role for privilege in role.privileges]
    logins = {_Login(name, name, name.rpartition("/")[0]) for name in privileges}
    for name in list_access_names(view):
        kind, _, rest = name.partition("/")
        if kind == "user" and "/group/" not in rest:
            owner = ""
        elif kind == "user":
            owner = name.partition("/group/")[0]
        elif kind == "token":
            owner = f"user/{rest.partition('!')[0]}"
        elif kind == "acl":
            owner = f"user/{rest.split(':')[-2].partition('!')[0]}"
        else:
            continue
        if disabled.isdisjoint((owner, name)):
            logins.add(_Login(name, name, owner))
    return logins


def _has_expired(expiry: str | None) -> bool:
    return expiry is not None and 0 < int(parse_epoch_seconds(expiry)) <= time.time()


def _list_restricted_keys(old: View, new: View, node: str) -> set[_Login]:
    """Returns the keys that have got other options, which may limit them."""
    old_options = {name: options for name, _, options in _list_key_options(old, node)}
    return {
        _Login(f"{name}/options", label)
        for name, label, options in _list_key_options(new, node)
        if options and old_options.get(name, options) != options
    }


def _list_key_options(view: View, node: str) -> Iterator[tuple[str, str, str]]:
    """Yields the name, the label and the options of each key of root and of a node's accounts."""
    accounts = list_node_accounts(view.description, node) if view.node(node) else ()
    keys_by_kind = {"root-key": view.description.ssh.root_keys}
    keys_by_kind |= {f"account/{account.name}/key": account.keys for account in accounts}
    for kind, keys in keys_by_kind.items():
        for key in keys:
            yield f"{kind}/{compute_fingerprint(key)}", f"{kind}/{split_login_key(key)[1]}", split_key_options(key)[0]


def _list_node_logins(view: View, node: str) -> set[_Login]:
    """Returns a node's accounts with their groups and sudo, and the SSH keys and signers that it accepts."""
    if view.node(node) is None:
        return set()
    logins = set()
    for account in list_node_accounts(view.description, node):
        owner = f"account/{account.name}"
        parts = [f"group/{group}" for group in account.groups] + ["sudo"] * bool(account.sudo)
        logins |= {_Login(owner, owner), *(_Login(f"{owner}/{part}", f"{owner}/{part}", owner) for part in parts)}
    for rules in list_diff_rules():
        for key in rules.list_key_uses(view.description, node):
            owner = key.place.replace("[", "/").removesuffix("]") if key.place.startswith("account[") else ""
            kind = {"ssh.root_keys": "root-key", "bundle.signers": "bundle-signer"}.get(key.place, f"{owner}/key")
            logins.add(_Login(f"{kind}/{key.fingerprint}", f"{kind}/{key.label}", owner))
    return logins
