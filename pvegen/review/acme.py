"""The risks of changes to ACME accounts and to a node's ACME domains."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.acme import list_acme_domains
from pvegen.describe.document.source import Path
from pvegen.describe.model.description import Description


def is_acme_key(path: Path) -> bool:
    """Returns whether a path of the description is in [acme], or in a node's ACME tables."""
    return path[0] == "acme" or (path[0] == "node" and path[2:3] in (("acme",), ("acmedomain",)))


def assess_acme_change_risk(path: Path, old_value: Any, new_value: Any, new: Description, node: str, risk: str) -> str:
    """Returns the risk of a change for one step of a node, whose usual risk is `risk`."""
    if risk in ("harmless", "firewall"):
        return risk
    if path[0] == "node":
        table = next(one for one in new.node if one.name == node)
        if table.custom_certificate:
            return "acme_remains"
        return risk if list_acme_domains(table) and new_value is not False else "left"
    if not new_value:
        return "left"
    if path[-1] == "tos_url":
        return "harmless"
    return {"directory": "acme_directory", "api": "acme_api"}.get(str(path[-1]), risk) if old_value else risk
