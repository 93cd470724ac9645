"""The template values for [acme] in the runbooks: the generated instructions for setting up or changing a cluster."""

from collections.abc import Collection, Iterator, Sequence
from typing import Any
from urllib.parse import urlsplit

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.pve.acme import HTTP_PORT
from pvegen.script import Script
from pvegen.tables.acme.derivation import format_credentials_command, list_acme_domains, uses_http_challenge
from pvegen.tables.runbook_parts import Port, RunbookParts


def _list_ports(view: View) -> list[Port]:
    """Return the ports of the ACME servers, and the port on which they validate the http-01 challenge."""
    servers = [urlsplit(account.directory) for account in view.description.acme.account if account.directory]
    ports = list(
        dict.fromkeys(
            Port(direction="out", purpose="acme", ports=f"tcp {url.port or 443}", to=url.hostname or "")
            for url in servers
        )
    )
    if uses_http_challenge(view.description):
        ports.append(Port(direction="acme", purpose="acme_challenge", ports=f"tcp {HTTP_PORT}"))
    return ports


def _list_change_commands(old: View, new: View) -> Iterator[tuple[str, str, str]]:
    """Yields (kind, node, command) for each command that the user must run after applying the new description.

    The kind selects an explanation in the runbook's template.
    """
    first_node = new.nodes[0].name
    old_plugins = {(plugin.id, plugin.api) for plugin in old.description.acme.plugin}
    new_plugins = [plugin.id for plugin in new.description.acme.plugin if (plugin.id, plugin.api) not in old_plugins]
    yield from (("credentials", first_node, format_credentials_command(first_node, plugin)) for plugin in new_plugins)

    nodes_with_custom_certificate = {node.name for node in old.description.node if node.custom_certificate}
    for node in new.description.node:
        replaces_custom = node.name in nodes_with_custom_certificate and list_acme_domains(node)
        if replaces_custom:
            yield "delete", node.name, "pvenode cert delete 1"
        if replaces_custom or any(entry.plugin in new_plugins for entry in node.acmedomain):
            yield "order", node.name, f"sh {node.name}.sh apply --only acme-certificate"


def _build_values(view: View, scripts: Sequence[Script]) -> dict[str, Any]:
    order = sort_nodes_in_run_order(view.nodes)
    return {"acme_domains": {node.name: domains for node in order if (domains := list_acme_domains(node.node))}}


def _build_change_values(old: View, new: View, joining: Collection[str]) -> dict[str, Any]:
    return {"acme_commands": list(_list_change_commands(old, new))}


PARTS = RunbookParts(list_ports=_list_ports, build_values=_build_values, build_change_values=_build_change_values)
