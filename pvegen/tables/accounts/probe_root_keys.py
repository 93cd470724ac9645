"""Fills `ssh.root_keys` for `pvegen import`, which writes a description of an existing cluster.

The keys with which the nodes log in to each other are left out.

probe_root_keys.sh prints lines on each node. `Facts.lines` groups them by their first word, and has the rest of each:

- "root-key": a key in the authorized_keys file that the cluster shares, as a key record (see below).
- "node-root-key": the fingerprint of a key in another file. It is not imported, which would spread it to all nodes.
- "own-root-key": the fingerprint of a key pair that belongs to the node itself.
- "root-key-unseen": a source of keys that could not be read.

A key record is "FINGERPRINT FORM TYPE KEY [COMMENT]". FORM is "options" if the key has options such as from=, which are
never printed, and otherwise "plain":

    SHA256:uNiVzt... plain ssh-ed25519 AAAAC3Nz... anna@laptop
"""

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.tables.accounts.model import LOGIN_KEY, compute_fingerprint


class ConvertedKeys(NamedTuple):
    """`keys` are lines for a description, "TYPE KEY [COMMENT]". `skipped` has the fingerprints of the other keys."""

    keys: list[str]
    skipped: list[str]


def import_table(context: ImportContext) -> Notes:
    """Sets `ssh.root_keys` in `context.data`, the new description. Returns TOML comments on the keys that it omits.

    A key is imported if all nodes report it, or if an earlier pvegen script has added it.
    """
    nodes, data = context.nodes, context.data
    fingerprints = list_root_keys(nodes, data)

    records = []
    for record in nodes[0].lines["root-key"]:
        fingerprint = record.split()[0]
        if fingerprint in fingerprints and all(record in facts.lines["root-key"] for facts in nodes):
            records.append(record)
    for facts in nodes:
        # These are the keys that scripts have added. `rest` is the key record after its fingerprint, or "" if the key
        # is not in the shared file.
        records += [f"{fingerprint} {rest}" for fingerprint, rest in facts.get_records("root-keys").items() if rest]

    keys = convert_keys(records).keys
    if keys:
        data.setdefault("ssh", {})["root_keys"] = keys

    names_by_message = {
        "keys_skipped": fingerprints - set(map(compute_fingerprint, keys)),
        "keys_unseen": {*facts.lines["root-key-unseen"] for facts in nodes},
    }
    notes = []
    for message, names in names_by_message.items():
        if names:
            notes.append(import_message(message, owner="root", names=", ".join(sorted(names))))
    return {("ssh",): notes}


def list_root_keys(nodes: Sequence[Facts], data: dict[str, Any]) -> set[str]:
    """Returns the fingerprints of the keys that can log in as root on any node, except those of the nodes."""
    node_fingerprints = {*facts.lines["own-root-key"] for facts in nodes}
    # A member for which there is no output has not reported its own key. That key has the comment "root@NODE".
    node_comments = {f"root@{node['name']}" for node in data["node"]} - {f"root@{facts.node}" for facts in nodes}

    fingerprints = set()
    for facts in nodes:
        for record in (*facts.lines["root-key"], *facts.lines["node-root-key"]):
            words = record.split()
            # A "node-root-key" is a single word, so its `comment` is the fingerprint again, which matches no node.
            fingerprint, comment = words[0], words[-1]
            if comment not in node_comments:
                fingerprints.add(fingerprint)
    return fingerprints - node_fingerprints


def convert_keys(records: Iterable[str]) -> ConvertedKeys:
    """Converts key records. A key with options is skipped, because a new node would get the key without its limits."""
    keys: dict[str, str] = {}
    skipped = []
    for record in records:
        # The padding lets a truncated record be unpacked. Such a record is then skipped as invalid.
        fingerprint, form, kind, body, *comment = [*record.split(), "", "", ""]
        line = " ".join([kind, body, *comment]).strip()
        if form == "plain" and is_valid_for_value_type(LOGIN_KEY, line) and is_valid_public_key(kind, body):
            keys.setdefault(fingerprint, line)
        else:
            skipped.append(fingerprint)

    skipped = [fingerprint for fingerprint in dict.fromkeys(skipped) if fingerprint not in keys]
    return ConvertedKeys(list(keys.values()), skipped)
