"""Supports `pvegen import` on nodes that pvegen has configured before.

A node script keeps a record of each setting that it makes, such as an account or a file. A later script undoes each
recorded setting that its description lacks. An import must therefore describe these settings, or list
them in `except`. It warns about those that have no name there.

A node's facts, the output of probe.sh, have one line "record KIND KEY [VALUE]" for each record, such as "record sysctl
vm.swappiness 10".
"""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.probe import import_message
from pvegen.probe.facts import Facts
from pvegen.pve.removal_patterns import make_host_pattern
from pvegen.tables import TABLES
from pvegen.tables.declaration import load_declaration
from pvegen.tables.entries import list_node_entries

# The message that says what a script does to a record of each kind. Packages ("install") stay, and have none.
_UNDO_MESSAGES = {
    "accounts": "undo_account",
    "root-keys": "undo_root_key",
    "bundle": "undo_bundle_signer",
    "password-login": "undo_password_login",
    "units": "undo_service",
    "sysctl": "undo_sysctl",
    **dict.fromkeys(("parameter", "module", "blacklist", "module-option", "kernel-pin"), "undo_kernel"),
    "store": "undo_unreadable",
}
# For the kinds whose records are paths: the prefix of their names in `except`, and the part of the path that follows.
_EXCEPTION_FORMS = {
    **dict.fromkeys(("files", "apt-files"), ("file/", r"^/(.+)")),
    "repositories": ("repository/", r"/pvegen-(?:repository-)?([^/]+)\.\w+$"),
    "acme-ca": ("acme-ca/", r"/pvegen-acme-([^/]+)\.crt$"),
}


def import_recorded_tables(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds the settings that are known only from records, such as services and packages, to the TOML `data`."""
    for table in TABLES:
        if import_records := load_declaration(table).import_records:
            import_records(nodes, data)

    # The policy is read from the last applied script, because sshd's configuration does not show whether it was
    # described. "keep" means that it was not. "without-password" is the old name of "prohibit-password".
    policies = {*facts.lines["applied-root-login"] for facts in nodes} - {"keep"}
    if policies:
        data.setdefault("ssh", {})["root_login"] = "yes" if policies == {"yes"} else "prohibit-password"


def list_undo_exceptions(nodes: Sequence[Facts], view: View) -> set[str]:
    """Returns the patterns for `except` that keep the recorded files and repositories which the description lacks."""
    by_node = {facts.node: facts for facts in nodes}
    patterns = set()
    for node in view.nodes:
        for kind, path in _list_undescribed_records(by_node[node.name], view, node):
            if kind not in _EXCEPTION_FORMS:
                continue
            prefix, form = _EXCEPTION_FORMS[kind]
            if found := re.search(form, path):  # otherwise it is a directory, which is removed only if it is empty
                patterns.add(make_host_pattern(prefix + found[1].replace(":", "*")))
    return patterns


def list_undo_warnings(nodes: Sequence[Facts], view: View) -> list[str]:
    """Returns the lines of a warning about everything that the description's scripts would undo, or no lines."""
    by_node = {facts.node: facts for facts in nodes}
    undone: dict[str, list[str]] = {}
    for node in view.nodes:
        for text in dict.fromkeys(_list_undone_records(by_node[node.name], view, node)):
            undone.setdefault(text, []).append(node.name)
    lines = [import_message("undo_line", undo=text, nodes=", ".join(names)) for text, names in undone.items()]
    if lines:
        lines.insert(0, import_message("undo_warning"))

    with_old_probe = [facts.node for facts in nodes if not facts.has_records]
    is_managed = any(facts.one.get("described-as") or facts.lines["time-server"] for facts in nodes)
    if with_old_probe and is_managed:
        lines.append(import_message("undo_unknown", nodes=", ".join(with_old_probe)))
    return lines


def _list_undone_records(facts: Facts, view: View, node: NodeView) -> Iterator[str]:
    for kind, key in _list_undescribed_records(facts, view, node):
        if kind != "install" and kind not in _EXCEPTION_FORMS:
            message = "undo_account_part" if kind == "accounts" and "/" in key else _UNDO_MESSAGES.get(kind)
            yield import_message(message or "undo_other", name=key)


def _list_undescribed_records(facts: Facts, view: View, node: NodeView) -> Iterator[tuple[str, str]]:
    """Yields the kind and the key of each record that the description lacks."""
    described = list_described_keys(view, node)
    for kind in dict.fromkeys(line.split()[0] for line in facts.lines["record"]):
        for key, value in facts.get_records(kind).items():
            if kind in _EXCEPTION_FORMS and value:  # the path has a space
                yield kind, f"{key}*"
            elif key not in described.get(kind, ()):
                yield kind, key


def list_described_keys(view: View, node: NodeView) -> dict[str, set[str]]:
    """Returns the records that the description has for a node, by kind, such as {"sysctl": {"vm.swappiness"}}."""
    keys: dict[str, set[str]] = {}
    for table in view.tables:
        if list_records := load_declaration(table).list_records:
            keys |= list_records(view, node)
            continue

        # By default, the kind is the name of the undo step, and the keys are the IDs of the table's entries.
        # A `deletion` declares what happens when an entry leaves the description. "undone": the next apply reverts it.
        identifiers: set[str] = set()
        for deletion in table.OUTLINE.deletions:
            if deletion.fate == "undone":
                identifiers.update(name for name, _ in list_node_entries(deletion, view.description, node.node))
        keys |= {step.name: identifiers for step in table.OUTLINE.undo_steps}
    return keys
