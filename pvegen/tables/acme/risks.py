"""The risks of changes to ACME accounts and to a node's ACME domains."""

from __future__ import annotations

from pvegen.tables.acme.derivation import list_acme_domains
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the changed steps for an edit of [acme], or of a node's ACME tables."""
    return [step._replace(risk=_assess_step(edit, step.node, step.risk)) for step in edit.steps]


def _assess_step(edit: Edit, node: str, risk: str) -> str:
    """Returns the risk of the edit for one step of a node, whose usual risk is `risk`."""
    if risk in ("harmless", "firewall"):
        return risk
    if edit.path[0] == "node":
        table = next(one for one in edit.new.description.node if one.name == node)
        if table.custom_certificate:
            return "acme_remains"
        return risk if list_acme_domains(table) and edit.now is not False else "left"
    if not edit.now:
        return "left"
    if edit.path[-1] == "tos_url":
        return "harmless"
    if not edit.was:
        return risk
    return "acme_api" if edit.path[-1] == "api" else edit.list_keys()[0].risk or risk
