"""Imports the nodes' regular Linux accounts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from pvegen.describe.model.accounts import ACCOUNT_NAME, GROUP_NAME, SHELL, SYSTEM_ACCOUNTS, UID
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.facts import Facts
from pvegen.probe.host.root_keys import convert_keys
from pvegen.probe.tables import Notes


def import_table(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Adds one [[account]] for each variant of an account, with `nodes` unless all nodes have it."""
    variants: list[tuple[dict[str, Any], list[str]]] = []
    notes: list[str] = []
    users = {user["name"] for user in data.get("user", ())}
    for facts in nodes:
        uids: set[int] = set()
        for name, values in _group_facts(facts).items():
            if name in SYSTEM_ACCOUNTS or not is_valid_for_value_type(ACCOUNT_NAME, name):
                notes.append(import_message("account_skipped", name=name))
                continue
            table = _build_account(name, values, uids, notes)
            if f"{name}@pam" in users and not values["password"]:
                table["needs_password"] = False
            if not any(table == known for known, _ in variants):
                variants.append((table, []))
            next(names for known, names in variants if known == table).append(facts.node)
    variants.sort(key=lambda variant: variant[0]["name"])
    if variants:
        everywhere = len(data["node"])
        data["account"] = [table | ({"nodes": names} if len(names) < everywhere else {}) for table, names in variants]
    return {("account", 0) if variants else ("ssh",): list(dict.fromkeys(notes))} if notes else {}


def _group_facts(facts: Facts) -> dict[str, dict[str, list[str]]]:
    accounts: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for line in facts.lines["linux-account"]:
        name, kind, value = [*line.split(" ", 2), "", ""][:3]
        accounts[name][kind].append(value)
    return accounts


def _build_account(name: str, values: dict[str, list[str]], uids: set[int], notes: list[str]) -> dict[str, Any]:
    """Returns the table of an account. `uids` are those that the node's earlier accounts have."""
    keys, skipped = convert_keys(values["key"])
    if skipped:
        notes.append(import_message("keys_skipped", owner=name, names=", ".join(skipped)))
    uid = next((int(text) for text in values["uid"] if text.isdecimal()), 0)
    table = {
        "name": name,
        "uid": uid if uid not in uids and is_valid_for_value_type(UID, uid) else None,
        "shell": next((shell for shell in values["shell"] if is_valid_for_value_type(SHELL, shell)), None),
        "groups": sorted({group for group in values["group"] if is_valid_for_value_type(GROUP_NAME, group)}),
        "sudo": bool(values["sudo"]),
        "keys": keys,
    }
    uids.add(uid)
    return {key: value for key, value in table.items() if value}
