"""Imports the SSH keys that can log in as root, except those of the nodes.

It reads these facts:

- "root-key": a key in the cluster's authorized_keys, as the record "FINGERPRINT plain|options TYPE KEY [COMMENT]".
- "node-root-key": the fingerprint of a key in another file. Describing it would spread it to all nodes.
- "own-root-key": the fingerprint of a node's own key.
- "root-key-unseen": a source of keys that the probe has not read.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.tables.accounts.model import LOGIN_KEY, compute_fingerprint


class ConvertedKeys(NamedTuple):
    """The keys that a description can hold, and the fingerprints of the others."""

    keys: list[str]
    skipped: list[str]


def import_table(context: ImportContext) -> Notes:
    """Sets `ssh.root_keys` to the keys that all nodes share or a script has added. Returns comments on the others."""
    nodes, data = context.nodes, context.data
    fingerprints = list_root_keys(nodes, data)

    records = []
    for record in nodes[0].lines["root-key"]:
        fingerprint = record.split()[0]
        if fingerprint in fingerprints and all(record in facts.lines["root-key"] for facts in nodes):
            records.append(record)
    for facts in nodes:
        records += [f"{fingerprint} {rest}" for fingerprint, rest in facts.get_records("root-keys").items() if rest]

    keys = convert_keys(records).keys
    if keys:
        data.setdefault("ssh", {})["root_keys"] = keys

    names_by_message = {
        "keys_skipped": fingerprints - set(map(compute_fingerprint, keys)),
        "keys_unseen": {source for facts in nodes for source in facts.lines["root-key-unseen"]},
    }
    notes = []
    for message, names in names_by_message.items():
        if names:
            notes.append(import_message(message, owner="root", names=", ".join(sorted(names))))
    return {("ssh",): notes}


def list_root_keys(nodes: Sequence[Facts], data: dict[str, Any]) -> set[str]:
    """Returns the fingerprints of the keys that can log in as root on any node, except those of the nodes."""
    node_fingerprints = {fingerprint for facts in nodes for fingerprint in facts.lines["own-root-key"]}
    # A node that is not imported has not reported its key, which Proxmox VE names after it.
    node_comments = {f"root@{node['name']}" for node in data["node"]} - {f"root@{facts.node}" for facts in nodes}

    fingerprints = set()
    for facts in nodes:
        for record in (*facts.lines["root-key"], *facts.lines["node-root-key"]):
            words = record.split()
            fingerprint, comment = words[0], words[-1]
            if comment not in node_comments:
                fingerprints.add(fingerprint)
    return fingerprints - node_fingerprints


def convert_keys(records: Iterable[str]) -> ConvertedKeys:
    """Converts key records. A key with options is skipped, because a new node would get it without them."""
    keys: dict[str, str] = {}
    skipped = []
    for record in records:
        fingerprint, form, kind, body, *comment = [*record.split(), "", "", ""]
        line = " ".join([kind, body, *comment]).strip()
        if form == "plain" and is_valid_for_value_type(LOGIN_KEY, line) and is_valid_public_key(kind, body):
            keys.setdefault(fingerprint, line)
        else:
            skipped.append(fingerprint)

    skipped = [fingerprint for fingerprint in dict.fromkeys(skipped) if fingerprint not in keys]
    return ConvertedKeys(list(keys.values()), skipped)
