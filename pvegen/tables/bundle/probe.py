"""Imports the signers that node scripts have installed."""

from collections.abc import Sequence
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.probe.facts import Facts
from pvegen.tables.accounts.model import compute_fingerprint


def import_records(nodes: Sequence[Facts], data: dict[str, Any]) -> None:
    """Adds the signers that all nodes have to `data`. Any other one may have been retired while a node was off."""
    first, *others = [facts.get_records("bundle") for facts in nodes]
    shared = set(first).intersection(*others)
    if shared:
        data["bundle"] = {"signers": [key for fingerprint, key in first.items() if fingerprint in shared]}


def list_records(view: View, _: NodeView) -> dict[str, set[str]]:
    """Returns the keys of the records that a node's script keeps."""
    return {"bundle": set(map(compute_fingerprint, view.description.bundle.signers))}
