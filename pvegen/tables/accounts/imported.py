"""Names the accounts, groups and SSH keys of an import, and finds those that the description has lost since.

`imported` in [exclusive] has these names, because a node has no record of them before its first apply:

    root-key/FINGERPRINT     account/NAME     account/NAME/key/FINGERPRINT     account/NAME/group/GROUP

The name of an account, or of its key or group, ends with "@NODE" unless all nodes have it.
"""

from collections.abc import Iterator

from pvegen.describe.model.description import Description
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.tables.accounts.derivation import list_node_accounts
from pvegen.tables.accounts.model import compute_fingerprint

_ACCOUNT, _ROOT_KEY = "account/", "root-key/"


def list_login_names(description: Description) -> list[str]:
    """Return the names of the described root keys, accounts, and their keys and groups."""
    names = _list_root_keys(description)
    nodes_by_name: dict[str, list[str]] = {}
    for node in description.node:
        for name in _list_account_names(description, node.name):
            nodes_by_name.setdefault(name, []).append(node.name)
    for name, nodes in nodes_by_name.items():
        if len(nodes) == len(description.node):
            names.append(name)
        else:
            names += (f"{name}@{node}" for node in nodes)
    return names


def list_deleted_root_keys(description: Description) -> list[str]:
    """Return the fingerprints of the imported root keys that are no longer described. The node applies `except`."""
    imported = {name for name in description.exclusive.imported if name.startswith(_ROOT_KEY)}
    return sorted(name.removeprefix(_ROOT_KEY) for name in imported - set(_list_root_keys(description)))


def list_deleted_accounts(description: Description, node: str) -> list[str]:
    """Return the names of a node's deleted accounts, keys and groups, without "account/" and "@NODE".

    The keys and groups of a deleted account go with it, and those of an excepted one stay.
    """
    described = set(_list_account_names(description, node))
    deleted = set()
    for imported in description.exclusive.imported:
        name, _, only_node = imported.partition("@")
        if not name.startswith(_ACCOUNT) or only_node not in ("", node) or name in described:
            continue
        account = _ACCOUNT + name.split("/")[1]
        goes_with_account = name != account and account not in described
        if not goes_with_account and not matches_any_pattern(account, description.exclusive.exceptions):
            deleted.add(name.removeprefix(_ACCOUNT))
    return sorted(deleted)


def _list_root_keys(description: Description) -> list[str]:
    return [_ROOT_KEY + compute_fingerprint(key) for key in description.ssh.root_keys]


def _list_account_names(description: Description, node: str) -> Iterator[str]:
    for account in list_node_accounts(description, node):
        yield _ACCOUNT + account.name
        yield from (f"{_ACCOUNT}{account.name}/key/{compute_fingerprint(key)}" for key in account.keys)
        yield from (f"{_ACCOUNT}{account.name}/group/{group}" for group in account.groups)
