"""Imports the SSH keys that can log in as root, except those of the nodes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.tables.accounts.model import LOGIN_KEY, compute_fingerprint


def import_table(context: ImportContext) -> Notes:
    """Sets `ssh.root_keys` to the recorded keys, and those that all nodes share. Returns comments on the others."""
    nodes, data = context.nodes, context.data
    recorded = [f"{key} {rest}" for facts in nodes for key, rest in facts.get_records("root-keys").items() if rest]
    fingerprints = list_root_keys(nodes, data)
    shared = [
        record
        for record in nodes[0].lines["root-key"]
        if record.split()[0] in fingerprints and all(record in facts.lines["root-key"] for facts in nodes)
    ]
    keys = convert_keys([*shared, *recorded])[0]
    if keys:
        data.setdefault("ssh", {})["root_keys"] = keys
    skipped = {
        "keys_skipped": fingerprints - set(map(compute_fingerprint, keys)),
        "keys_unseen": {source for facts in nodes for source in facts.lines["root-key-unseen"]},
    }
    notes = [
        import_message(key, owner="root", names=", ".join(sorted(names))) for key, names in skipped.items() if names
    ]
    return {("ssh",): notes}


def list_root_keys(nodes: Sequence[Facts], data: dict[str, Any]) -> set[str]:
    """Returns the fingerprints of the keys that can log in as root on any node, except those of the nodes.

    The fact "node-root-key" is a key in another file than the cluster's. Describing it would spread it to all nodes.
    """
    own = {fingerprint for facts in nodes for fingerprint in facts.lines["own-root-key"]}
    # A node that is not imported has not reported its key, which Proxmox VE names after it.
    others = {f"root@{node['name']}" for node in data["node"]} - {f"root@{facts.node}" for facts in nodes}
    records = [line.split() for facts in nodes for kind in ("root-key", "node-root-key") for line in facts.lines[kind]]
    return {words[0] for words in records if words[-1] not in others} - own


def convert_keys(records: Iterable[str]) -> tuple[list[str], list[str]]:
    """Returns the keys that a description can hold, and the fingerprints of the others.

    A record is "FINGERPRINT plain|options TYPE KEY [COMMENT]". Describing a key without its options would lift them on
    a new node.
    """
    keys: dict[str, str] = {}
    skipped = []
    for record in records:
        fingerprint, form, kind, body, *comment = [*record.split(), "", "", ""]
        line = " ".join([kind, body, *comment]).strip()
        if form == "plain" and is_valid_for_value_type(LOGIN_KEY, line) and is_valid_public_key(kind, body):
            keys.setdefault(fingerprint, line)
        else:
            skipped.append(fingerprint)
    return list(keys.values()), [fingerprint for fingerprint in dict.fromkeys(skipped) if fingerprint not in keys]
