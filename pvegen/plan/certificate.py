"""The values of the step `certificate`: a custom certificate that the administrator installs with `secret`."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.acme import list_acme_domains
from pvegen.describe.derivation.views import NodeView, View

NAME = "certificate"
"""The name of the step, and of its object for the `secret` command."""


def plan_custom_certificate(node: NodeView) -> dict[str, Any]:
    """Returns the values of the step, or an empty dict if the node does not need it."""
    if not node.node.custom_certificate:
        return {}
    address = str(node.host_address or node.name)
    return {
        "custom": True,
        "address": address,
        "node_names": " ".join(dict.fromkeys(name for name in (node.fqdn, node.name, address) if name)),
        "fingerprint": node.node.fingerprint or "",
    }


def list_certificate_nodes(view: View) -> list[str]:
    """Returns the cluster members with a custom certificate. A standalone node is no member."""
    return [node.name for node in view.nodes if view.is_cluster and node.node.custom_certificate]


def list_joiners_with_certificates(view: View) -> list[str]:
    """Returns the joining nodes that get a certificate from outside the cluster: a custom one, or one by ACME."""
    joiners = (node for node in view.nodes if not node.creates)
    return [node.name for node in joiners if node.node.custom_certificate or list_acme_domains(node.node)]


def format_install_command(node: str) -> str:
    """Returns the command that installs a node's certificate, with example file names, for the runbooks."""
    return f"sh {node}.sh secret {NAME} --cert-file {node}.pem --key-file {node}.key"
