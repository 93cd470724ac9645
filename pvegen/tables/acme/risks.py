"""The risks of changes to ACME accounts and to a node's ACME domains."""

from pvegen.script.risks import Risk
from pvegen.tables.acme.derivation import list_acme_domains
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps for an edit of [acme], or of a node's ACME tables."""
    return [step._replace(risk=_assess_step(edit, step)) for step in edit.steps]


def _assess_step(edit: Edit, step: ChangedStep) -> Risk:
    """Returns the risk of the edit for one step of a node."""
    risk = step.risk
    if risk in (Risk.HARMLESS, Risk.FIREWALL):
        return risk
    if edit.path[0] == "node":
        table = next(entry for entry in edit.new.description.node if entry.name == step.node)
        if table.custom_certificate:
            return Risk.ACME_REMAINS
        return risk if list_acme_domains(table) and edit.now is not False else Risk.LEFT_UNCHANGED

    if step.step == "acme-ca" and edit.kind == "removed":
        return Risk.REMOVES
    if not edit.now:
        return Risk.LEFT_UNCHANGED
    if edit.path[-1] == "tos_url":
        return Risk.HARMLESS
    if not edit.was:
        return risk
    if edit.path[-1] == "api":
        return Risk.ACME_API
    return edit.list_keys()[0].risk or risk
