"""Finds the SSH keys that a description has deleted in one place, and still has in another."""

from __future__ import annotations

from typing import NamedTuple

from pvegen.comparison.table_rules import list_diff_rules
from pvegen.describe.derivation.views import View
from pvegen.tables.diff_rules import KeyUse


class SurvivingKey(NamedTuple):
    """A deleted key with the label that it had, and a place through which it still has access to these nodes."""

    fingerprint: str
    label: str
    place: str
    nodes: list[str]


def find_surviving_keys(old: View, new: View) -> list[SurvivingKey]:
    """Return each remaining place of each key that has lost a place on a node. Options and comments do not matter."""
    nodes_by_use: dict[tuple[str, str], list[str]] = {}
    deleted_labels: dict[str, str] = {}
    for node in new.nodes:
        kept = dict.fromkeys((use.fingerprint, use.place) for use in _list_uses(new, node.name))
        for pair in kept:
            nodes_by_use.setdefault(pair, []).append(node.name)
        for use in _list_uses(old, node.name):
            if (use.fingerprint, use.place) not in kept:
                deleted_labels[use.fingerprint] = use.label
    return [
        SurvivingKey(fingerprint, deleted_labels[fingerprint], place, nodes)
        for (fingerprint, place), nodes in nodes_by_use.items()
        if fingerprint in deleted_labels
    ]


def _list_uses(view: View, node: str) -> list[KeyUse]:
    if view.node(node) is None:
        return []
    return [use for rules in list_diff_rules() for use in rules.list_key_uses(view.description, node)]
