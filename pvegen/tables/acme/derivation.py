"""The ACME domains of a node, from both tables that can name them."""

from pvegen.describe.model.description import Description
from pvegen.describe.model.node import Node
from pvegen.pve.acme import STANDALONE


def list_acme_domains(node: Node) -> list[str]:
    """Returns all domains of the node's ACME certificate."""
    return [*node.acme.domains, *(entry.domain for entry in node.acmedomain)]


def list_http_challenge_nodes(description: Description) -> list[str]:
    """Returns the nodes whose port 80 an ACME server must reach."""
    return [
        node.name
        for node in description.node
        if node.acme.domains or any(entry.plugin == STANDALONE for entry in node.acmedomain)
    ]


def uses_http_challenge(description: Description) -> bool:
    """Returns whether an ACME server must reach port 80 of any node."""
    return bool(list_http_challenge_nodes(description))


def format_credentials_command(node: str, plugin: str) -> str:
    """Returns the command that sets a plugin's credentials, with an example file name, for the runbooks."""
    return f"sh {node}.sh secret acme/{plugin} --data-file {plugin}.env"
