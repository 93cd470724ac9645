"""Imports whether a node has a custom certificate that its administrator maintains."""

from __future__ import annotations

from typing import Any

from pvegen.describe.document.source import Path
from pvegen.probe import import_message
from pvegen.probe.facts import Facts


def import_custom_certificate(facts: Facts, node: dict[str, Any]) -> dict[Path, list[str]]:
    """Sets `custom_certificate` in the node's table. Returns a comment instead if the certificate is unusable."""
    state = facts.one.get("custom-certificate")
    if state == "valid":
        node["custom_certificate"] = True
    return {("custom_certificate",): [import_message("certificate_invalid")]} if state == "invalid" else {}
