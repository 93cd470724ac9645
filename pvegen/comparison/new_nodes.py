"""Describes the nodes that a change adds, for `pvegen diff`."""

from collections.abc import Collection
from typing import NamedTuple

from pvegen.compose.membership import joins_through_api
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order


class NewNode(NamedTuple):
    """A new node with its address, or its full name if only DNS has the address.

    `member` is the node through which it joins. `login` says how it first logs in there: "password", "keys" or "api".
    Both are None if it does not join.
    """

    name: str
    address: str
    member: str | None
    login: str | None


def describe_new_nodes(view: View, names: Collection[str]) -> list[NewNode]:
    """Returns these nodes in the order in which their scripts run."""
    login = "api" if joins_through_api(view) else view.description.ssh.trust
    return [
        NewNode(node.name, node.host or node.fqdn, node.member, login if node.member else None)
        for node in sort_nodes_in_run_order(view.nodes)
        if node.name in names
    ]
