"""Imports the nodes' regular Linux accounts.

The probe, a shell script, prints lines ("facts") such as "linux-account anna shell /bin/bash" on each node. The third
word is the kind:

- "uid", "shell", "group": that setting.
- "sudo", "password", "expires": the account has pvegen's sudo rule, a password, or a future expiry date.
- "sudoers": another sudoers file that names the account.
- "key", "shared": an SSH key in the account's own file, or in a shared one. The value starts with the fingerprint.
- "unseen": a source of keys that the probe cannot read.
- "expired": "with-access" if the expired account still has access such as keys or sudo, and otherwise "closed".

A node also keeps a record of each setting that a script has applied, so that a later script can undo the setting.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.node_tables import add_node_entries, add_shared_table
from pvegen.tables.accounts.derivation import are_passwords_disabled, list_node_accounts
from pvegen.tables.accounts.model import ACCOUNT_NAME, GROUP_NAME, SHELL, SYSTEM_ACCOUNTS, UID, compute_fingerprint
from pvegen.tables.accounts.probe_root_keys import convert_keys

AccountFacts = dict[str, list[str]]
"""The values of one account's facts "linux-account NAME KIND VALUE", by kind. probe.sh prints them."""


def import_table(context: ImportContext) -> Notes:
    """Adds one [[account]] for each variant of an account, with `nodes` unless all nodes have it."""
    nodes, data = context.nodes, context.data
    tables: dict[str, list[dict[str, Any]]] = {facts.node: [] for facts in nodes}
    notes: list[str] = []
    users = {user["name"] for user in data.get("user", ())}

    for facts in nodes:
        for name, values in _group_facts(facts).items():
            if values["expired"]:
                notes.append(import_message("account_expired", name=name))
            elif name in SYSTEM_ACCOUNTS or not is_valid_for_value_type(ACCOUNT_NAME, name):
                notes.append(import_message("account_skipped", name=name))
            else:
                used_uids = {other.get("uid", 0) for other in tables[facts.node]}
                table = _build_account(name, values, used_uids)
                if f"{name}@pam" in users and not values["password"]:
                    table["needs_password"] = False
                tables[facts.node].append(table)
                notes += _list_skipped_settings(table, values)

    add_node_entries("account", tables, data)
    return {("account",): list(dict.fromkeys(notes))}


def list_open_accounts(facts: Facts) -> list[str]:
    """Returns the names of the accounts that can log in, or that still have keys or sudo."""
    return [name for name, values in _group_facts(facts).items() if "closed" not in values["expired"]]


def _group_facts(facts: Facts) -> dict[str, AccountFacts]:
    accounts: dict[str, AccountFacts] = defaultdict(lambda: defaultdict(list))
    # A recorded account is printed twice if all accounts were requested.
    for line in dict.fromkeys(facts.lines["linux-account"]):
        name, _, rest = line.partition(" ")
        kind, _, value = rest.partition(" ")
        accounts[name][kind].append(value)
    return accounts


def _build_account(name: str, values: AccountFacts, uids: set[int]) -> dict[str, Any]:
    """Returns the table of an account. `uids` are those that the node's earlier accounts have."""
    uid = next((int(text) for text in values["uid"] if text.isdecimal() and len(text) < 11), 0)
    table = {
        "name": name,
        "uid": uid if uid not in uids and is_valid_for_value_type(UID, uid) else None,
        "shell": next((shell for shell in values["shell"] if is_valid_for_value_type(SHELL, shell)), None),
        "groups": sorted({group for group in values["group"] if is_valid_for_value_type(GROUP_NAME, group)}),
        "sudo": bool(values["sudo"]),
        "keys": convert_keys(values["key"]).keys,
    }
    return {key: value for key, value in table.items() if value}


def _list_skipped_settings(table: dict[str, Any], values: AccountFacts) -> Iterator[str]:
    """Yields a comment for each kind of setting that the account has, and that its table lacks."""
    settings = []
    for key in ("uid", "shell"):
        if key not in table:
            settings += [f"{key} {value}" for value in values[key] if value]
    settings += [f"group {group}" for group in values["group"] if group not in table.get("groups", ())]
    settings += [import_message("account_expiry") for _ in values["expires"]]

    names_by_message = {
        "keys_skipped": convert_keys(values["key"]).skipped,
        "keys_shared": [record.partition(" ")[0] for record in values["shared"]],
        "keys_unseen": values["unseen"],
        "account_sudoers": values["sudoers"],
        "account_settings": settings,
    }
    for message, names in names_by_message.items():
        if names:
            yield import_message(message, owner=table["name"], names=", ".join(names))


def import_records(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds the password logins that node scripts have disabled to `data`."""
    logins = [{"disable_password_login": True} if facts.get_records("password-login") else {} for facts in nodes]
    add_shared_table("ssh", logins, data)


def list_records(view: View, node: NodeView) -> dict[str, set[str]]:
    """Returns the names of the records that the description covers, by kind. A script would undo any other record."""
    accounts = list_node_accounts(view.description, node.name)
    return {
        "accounts": {
            *(account.name for account in accounts),
            *(f"{account.name}/sudo" for account in accounts if account.sudo),
            *(f"{account.name}/group/{group}" for account in accounts for group in account.groups),
            *(f"{account.name}/key/{compute_fingerprint(key)}" for account in accounts for key in account.keys),
        },
        "root-keys": {compute_fingerprint(key) for key in view.description.ssh.root_keys},
        "password-login": {"disabled"} if are_passwords_disabled(view.description, node.node) else set(),
    }
