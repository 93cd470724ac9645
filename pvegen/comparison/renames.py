"""Detects renamed nodes, so that they are not reported as one removed and one added node."""

from typing import Any, NamedTuple

from pvegen.describe.model.description import Description
from pvegen.describe.model.node import Node


class Rename(NamedTuple):
    """A renamed node: its index in the old description, its old name and its new name."""

    number: int
    old: str
    new: str


def find_renamed_nodes(old: Description, new: Description) -> list[Rename]:
    """Detects renamed nodes: those that have the same address but a different name in the old and new description.

    A name that appears in both descriptions does not count as renamed.
    """
    before, after = ({node.name for node in description.node} for description in (old, new))
    names = {_get_node_address(node): node.name for node in new.node if node.name not in before}
    return [
        Rename(number, node.name, names[address])
        for number, node in enumerate(old.node)
        if node.name not in after and (address := _get_node_address(node)) in names
    ]


def _get_node_address(node: Node) -> Any:
    """Returns the address by which the other nodes reach a node, without the prefix length."""
    return node.hosts_address if isinstance(node.address, str) else node.address.ip
