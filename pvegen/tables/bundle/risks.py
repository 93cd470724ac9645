"""The risks of changing [bundle], for `pvegen diff`."""

from pvegen.describe.model.description import Description
from pvegen.script.risks import Risk
from pvegen.tables.accounts.key_uses import make_key_uses
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.tables.diff_rules import KeyUse
from pvegen.tables.edit import ChangedStep, Edit


def assess_risk(edit: Edit) -> list[ChangedStep] | None:
    """Return the steps of an edit that adds or retires a signer. Other comments or another order do neither."""
    old = set(map(compute_fingerprint, edit.old.description.bundle.signers))
    new = set(map(compute_fingerprint, edit.new.description.bundle.signers))
    if new - old:
        return edit.set_risk(Risk.SIGNER_ADDED)
    if old - new:
        return edit.set_risk(Risk.SIGNER_RETIRED)
    return None


def list_key_uses(description: Description, _node: str) -> list[KeyUse]:
    """Return the signers, whose bundles run as root on every node."""
    return make_key_uses(description.bundle.signers, "bundle.signers")
