"""Imports the SSH keys that can log in as root, except those of the nodes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.model.accounts import LOGIN_KEY
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.facts import Facts
from pvegen.probe.tables import Notes


def import_table(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Sets `ssh.root_keys` to the keys that all nodes accept. Returns comments on the others."""
    own = {fingerprint for facts in nodes for fingerprint in facts.lines["own-root-key"]}
    # A node that is not imported has not reported its key, which Proxmox VE names after it.
    others = {f"root@{node['name']}" for node in data["node"]} - {f"root@{facts.node}" for facts in nodes}
    records = [
        record
        for facts in nodes
        for record in facts.lines["root-key"]
        if record.split()[0] not in own and record.split()[-1] not in others
    ]
    shared = [record for record in records if all(record in facts.lines["root-key"] for facts in nodes)]
    keys, skipped = convert_keys(shared)
    skipped += sorted({record.split()[0] for record in records if record not in shared})
    if keys:
        data.setdefault("ssh", {})["root_keys"] = keys
    return {("ssh",): [import_message("keys_skipped", owner="root", names=", ".join(skipped))]} if skipped else {}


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
