"""Imports what node scripts have recorded on a node. A script undoes each record that its description lacks.

The modules of `pvegen.probe.host` describe the records of their own tables. This one adds the tables that are imported
only from records, and lists the records that the finished description lacks.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from pvegen.describe.derivation.kernel import derive_kernel_settings, derive_sysctl_settings
from pvegen.describe.derivation.logins import are_passwords_disabled, list_node_accounts
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.accounts import compute_fingerprint
from pvegen.describe.model.description import Description
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.probe import import_message
from pvegen.probe.facts import Facts
from pvegen.probe.node_tables import add_node_entries, add_shared_table

# The message that says what a script does to a record of each kind. Packages stay, so their records have none.
_UNDO_MESSAGES = {
    "accounts": "undo_account",
    "root-keys": "undo_root_key",
    "password-login": "undo_password_login",
    "units": "undo_service",
    "sysctl": "undo_sysctl",
    **dict.fromkeys(("parameter", "module", "blacklist", "module-option"), "undo_kernel"),
    **dict.fromkeys(("files", "apt-files", "repositories"), "undo_file"),
    "store": "undo_unreadable",
}


def import_recorded_tables(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds the recorded services, packages and disabled password logins to `data`."""
    add_node_entries("service", {facts.node: _read_services(facts) for facts in nodes}, data)
    add_shared_table("packages", [_read_packages(facts) for facts in nodes], data)
    logins = [{"disable_password_login": True} if facts.get_records("password-login") else {} for facts in nodes]
    add_shared_table("ssh", logins, data)


def _read_services(facts: Facts) -> list[dict[str, Any]]:
    return [
        {"name": name} | ({} if state == "running" else {"state": state})
        for name, state in facts.get_records("units").items()
        if state
    ]


def _read_packages(facts: Facts) -> dict[str, list[str]]:
    table: dict[str, list[str]] = {}
    for name, key in sorted(facts.get_records("install").items()):
        table.setdefault(key, []).append(name)
    return table


def list_undo_warnings(nodes: Sequence[Facts], view: View) -> list[str]:
    """Returns the lines of a warning about everything that the description's scripts would undo, or no lines."""
    by_node = {facts.node: facts for facts in nodes}
    undone: dict[str, list[str]] = {}
    for node in view.nodes:
        for text in dict.fromkeys(_list_undone_records(by_node[node.name], view.description, node)):
            undone.setdefault(text, []).append(node.name)
    lines = [import_message("undo_line", undo=text, nodes=", ".join(names)) for text, names in undone.items()]
    if lines:
        lines.insert(0, import_message("undo_warning"))
    if unknown := [facts.node for facts in nodes if not facts.has_records]:
        is_managed = any(facts.one.get("described-as") or facts.lines["time-server"] for facts in nodes)
        lines += [import_message("undo_unknown", nodes=", ".join(unknown))] if is_managed else []
    return lines


def _list_undone_records(facts: Facts, description: Description, node: NodeView) -> Iterator[str]:
    described = _list_described_keys(description, node)
    for kind in dict.fromkeys(line.split()[0] for line in facts.lines["record"]):
        for key in facts.get_records(kind):
            if kind != "install" and key not in described.get(kind, ()):
                message = "undo_account_part" if kind == "accounts" and "/" in key else _UNDO_MESSAGES.get(kind)
                yield import_message(message or "undo_other", name=key)


def _list_described_keys(description: Description, node: NodeView) -> dict[str, set[str]]:
    """Returns the keys of the records that the node's script keeps, by their kind."""
    kernel = derive_kernel_settings(description, node)
    accounts = list_node_accounts(description, node.name)
    return {
        "accounts": {
            *(account.name for account in accounts),
            *(f"{account.name}/group/{group}" for account in accounts for group in account.groups),
            *(f"{account.name}/key/{compute_fingerprint(key)}" for account in accounts for key in account.keys),
        },
        "root-keys": {compute_fingerprint(key) for key in description.ssh.root_keys},
        "password-login": {"disabled"} if are_passwords_disabled(description, node.node) else set(),
        "units": {service.name for service in select_node_entries(description.service, node.name, "name")},
        "sysctl": set(derive_sysctl_settings(description, node)),
        "parameter": set(kernel.parameters),
        "module": set(kernel.modules),
        "blacklist": set(kernel.blacklist),
        "module-option": {f"{module}.{option}" for module, options in kernel.options.items() for option in options},
    }
