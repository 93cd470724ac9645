"""Collects the names of the secrets that the description's tables, such as [[storage]], declare for a node."""

from typing import get_args

from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables.declaration import SecretGroup, load_declaration


def collect_secret_names(view: View, node: NodeView) -> dict[SecretGroup, list[str]]:
    """Return the names that the `secret` command of a node's script accepts, by their kind."""
    names: dict[SecretGroup, list[str]] = {group: [] for group in get_args(SecretGroup)}
    for table in view.tables:
        if secrets := load_declaration(table).secrets:
            names[secrets.group] += secrets.list_names(view, node)
    return names
