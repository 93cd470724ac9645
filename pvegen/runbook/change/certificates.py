"""The custom certificates that a change of a running cluster requires."""

from __future__ import annotations

from collections.abc import Collection
from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.tables.acme.derivation import list_acme_domains
from pvegen.tables.certificate.plan import format_install_command


class NewCertificate(NamedTuple):
    """A node that gets a custom certificate, the command that installs it, and whether ACME has served it so far."""

    node: str
    command: str
    had_acme: bool


def list_new_certificates(old: View, new: View, joining: Collection[str]) -> list[NewCertificate]:
    """Returns the existing nodes that newly have `custom_certificate`. A joining node gets its own with the join."""
    return [
        NewCertificate(node.name, format_install_command(node.name), bool(list_acme_domains(was.node)))
        for node in new.nodes
        if node.node.custom_certificate and node.name not in joining
        if (was := old.node(node.name)) and not was.node.custom_certificate
    ]
