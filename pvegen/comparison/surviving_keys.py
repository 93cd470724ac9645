"""Finds the SSH keys that a description has deleted in one place, and still has in another.

A place is a setting that grants access, such as "ssh.root_keys". If Ben's key is deleted there, but an [[account]]
still lists it, `pvegen diff` reports that he can still log in.
"""

from typing import NamedTuple

from pvegen.comparison.table_rules import list_diff_rules
from pvegen.describe.derivation.views import View
from pvegen.tables.diff_rules import KeyUse


class SurvivingKey(NamedTuple):
    """An SSH key that was deleted in one place, with another `place` that still gives it access to `nodes`.

    `label` is the name under which the report shows the key.
    """

    fingerprint: str
    label: str
    place: str
    nodes: list[str]


def find_surviving_keys(old: View, new: View) -> list[SurvivingKey]:
    """Return one item for each place that still lists a deleted key.

    Keys are compared by fingerprint, so their options and comments do not matter.
    """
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
    return [*rules.list_key_uses(view.description, node) for rules in list_diff_rules()]
