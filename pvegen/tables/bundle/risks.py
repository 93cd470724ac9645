"""The risks of changing [bundle], for `pvegen diff`."""

from __future__ import annotations

from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.tables.edit import ChangedStep, Edit


def assess_risk(edit: Edit) -> list[ChangedStep] | None:
    """Return the steps of an edit that adds or retires a signer. Other comments or another order do neither."""
    old = set(map(compute_fingerprint, edit.old.description.bundle.signers))
    new = set(map(compute_fingerprint, edit.new.description.bundle.signers))
    if new - old:
        return edit.set_risk("signer_added")
    if old - new:
        return edit.set_risk("signer_retired")
    return None
