"""The commands that a change of the ACME tables needs after the node scripts have been applied."""

from __future__ import annotations

from collections.abc import Iterator

from pvegen.describe.derivation.views import View
from pvegen.tables.acme.derivation import format_credentials_command, list_acme_domains


def list_acme_commands(old: View, new: View) -> Iterator[tuple[str, str, str]]:
    """Yields (kind, node, command). The kind selects an explanation in the template."""
    first = new.nodes[0].name
    known = {(plugin.id, plugin.api) for plugin in old.description.acme.plugin}
    plugins = [plugin.id for plugin in new.description.acme.plugin if (plugin.id, plugin.api) not in known]
    yield from (("credentials", first, format_credentials_command(first, plugin)) for plugin in plugins)
    had_custom = {node.name for node in old.description.node if node.custom_certificate}
    for node in new.description.node:
        replaces_custom = node.name in had_custom and list_acme_domains(node)
        if replaces_custom:
            yield "delete", node.name, "pvenode cert delete 1"
        if replaces_custom or any(entry.plugin in plugins for entry in node.acmedomain):
            yield "order", node.name, f"sh {node.name}.sh apply --only acme-certificate"
