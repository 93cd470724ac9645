"""Checks that the target has the described node options."""

from pvegen.describe.checks.context import CheckContext
from pvegen.tables.node_options.model import OPTIONS


def check_node_options(context: CheckContext) -> None:
    """Reports each option for which the target's Proxmox VE is too old."""
    for number, node in enumerate(context.description.node):
        for key, option in OPTIONS.items():
            if getattr(node, key) is not None and context.target_lacks_feature(option.since):
                context.report("target_lacks_option", ("node", number, key), key=key, since=option.since)
