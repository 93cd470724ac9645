"""Decides the risk of an edit for each step that it changes.

A step's usual risk is in its metadata. A key can declare another `risk`. Where the risk depends on the values, the key
or its table names a `risk_rule`: a module in this package, whose function `assess` returns the steps of an `Edit` with
their risks, or None if the general rules apply.
"""

from __future__ import annotations

from importlib import import_module

from pvegen.pve.immutable import is_immutable_setting
from pvegen.review.edit import ChangedStep, Edit


def assess_edit(edit: Edit) -> list[ChangedStep]:
    """Returns the steps that an edit changes, with their risks. The innermost rule that gives an answer decides."""
    for name in (key.risk_rule for key in edit.list_keys() if key.risk_rule):
        steps: list[ChangedStep] | None = import_module(f"{__name__}.{name}").assess(edit)
        if steps is not None:
            return steps
    return _assess_by_declaration(edit)


def _assess_by_declaration(edit: Edit) -> list[ChangedStep]:
    key = edit.list_keys()[0]
    if edit.kind != "changed":
        return edit.steps
    if is_immutable_setting(edit.old.description, edit.path):
        return edit.set_risk("remade", lambda step: step.risk in ("shared", "guests"))
    if edit.now == key.default and key.is_unmanaged_if_omitted:
        return edit.set_risk("left")
    return edit.set_risk(key.risk, lambda step: step.risk != "harmless") if key.risk else edit.steps
