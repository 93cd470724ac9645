"""Checks of [web]."""

from __future__ import annotations

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path


def check_web_access(context: CheckContext) -> None:
    """Check that no deny rule blocks a node, because the nodes proxy requests to each other."""
    stated = context.description.web
    for number, network in enumerate(stated.deny):
        path: Path = ("web", "deny", number)
        inside = [node for node in context.view.nodes if node.host_address is not None and node.host_address in network]
        if inside and stated.effective_policy == "deny" and context.is_valid(path, ("web", "policy")):
            context.report("web_access_rule_blocks_node", path, value=network, node=inside[0].name)
