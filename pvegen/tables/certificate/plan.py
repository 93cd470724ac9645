"""The values of the step `certificate`: a custom certificate that the administrator installs with `secret`."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.targets import Target

NAME = "certificate"
"""The name of the step, and of its object for the `secret` command."""


def plan_certificate_step(view: View, target: Target, node: NodeView) -> list[Step]:
    """Returns the step, if the node has a custom certificate."""
    if not node.node.custom_certificate:
        return []
    address = str(node.host_address or node.name)
    values = {
        "custom": True,
        "address": address,
        "node_names": " ".join(dict.fromkeys(name for name in (node.fqdn, node.name, address) if name)),
        "fingerprint": node.node.fingerprint or "",
    }
    return [Step(name=NAME, snippet="certificate", values=values)]


def list_certificate_secrets(_: View, node: NodeView) -> list[str]:
    """Returns the name by which the script's `secret` command accepts the certificate, if the node has one."""
    return [NAME] if node.node.custom_certificate else []


def list_certificate_nodes(view: View) -> list[str]:
    """Returns the cluster members with a custom certificate. A standalone node is no member."""
    return [node.name for node in view.nodes if view.is_cluster and node.node.custom_certificate]


def format_install_command(node: str) -> str:
    """Returns the command that installs a node's certificate, with example file names, for the runbooks."""
    return f"sh {node}.sh secret {NAME} --cert-file {node}.pem --key-file {node}.key"
