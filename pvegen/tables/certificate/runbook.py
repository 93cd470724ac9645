"""The template values for custom certificates in the runbooks, the generated instructions for manual steps.

`_build_values` is for setting up a cluster, and `_build_change_values` for going from an old description to a new one.
"""

from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.script import Script
from pvegen.tables.acme.derivation import list_acme_domains
from pvegen.tables.certificate.plan import format_install_command
from pvegen.tables.runbook_parts import RunbookParts


class NewCertificate(NamedTuple):
    """A node that gets a custom certificate, the command that installs it, and whether ACME has served it so far."""

    node: str
    command: str
    had_acme: bool


def _list_new_certificates(old: View, new: View, joining: Collection[str]) -> list[NewCertificate]:
    """Returns the existing nodes that newly have `custom_certificate`. A joining node gets its own with the join."""
    certificates = []
    for node in new.nodes:
        if not node.node.custom_certificate or node.name in joining:
            continue
        old_node = old.node(node.name)
        if old_node and not old_node.node.custom_certificate:
            had_acme = bool(list_acme_domains(old_node.node))
            certificates.append(NewCertificate(node.name, format_install_command(node.name), had_acme))
    return certificates


def _build_values(view: View, scripts: Sequence[Script]) -> dict[str, Any]:
    order = sort_nodes_in_run_order(view.nodes)
    return {"certificate_nodes": [node.name for node in order if node.node.custom_certificate]}


def _build_change_values(old: View, new: View, joining: Collection[str]) -> dict[str, Any]:
    return {"new_certificates": _list_new_certificates(old, new, joining)}


PARTS = RunbookParts(build_values=_build_values, build_change_values=_build_change_values)
