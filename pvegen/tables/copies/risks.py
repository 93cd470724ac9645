"""The risks of changing [copies], for `pvegen diff`."""

from pvegen.script.risks import Risk
from pvegen.tables.copies.model import DEFAULT_KEEP
from pvegen.tables.edit import ChangedStep, Edit


def assess_risk(edit: Edit) -> list[ChangedStep] | None:
    """Return the steps of an edit that starts or ends the copies, or that keeps fewer of them."""
    old, new = edit.old.description.copies, edit.new.description.copies
    if old.storage is None:
        return edit.set_risk(Risk.COPIES_BEGIN)
    if new.storage is None:
        return edit.set_risk(Risk.COPIES_END)
    if edit.path[-1] == "keep" and (new.keep or DEFAULT_KEEP) < (old.keep or DEFAULT_KEEP):
        return edit.set_risk(Risk.COPIES_PRUNED)
    return None
