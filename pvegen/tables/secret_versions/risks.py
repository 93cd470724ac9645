"""The risk of changing [secret_versions], for `pvegen diff`."""

from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit


def assess_risk(edit: Edit) -> list[ChangedStep] | None:
    """Returns the steps of an edit that raises no version, and so makes no secret due."""
    old, new = edit.old.description.secret_versions or {}, edit.new.description.secret_versions or {}
    is_raised = any(version > old.get(name, 1) for name, version in new.items())
    return None if is_raised else edit.set_risk(Risk.HARMLESS)
