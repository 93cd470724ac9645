"""Checks that Proxmox sells subscriptions for the target."""

from pvegen.describe.checks.context import CheckContext


def check_subscriptions(context: CheckContext) -> None:
    """Reports each described subscription if the target's packages do not come from Proxmox."""
    if context.target is None or context.target.release["package_manager"] == "dpkg":
        return
    if context.description.cluster.subscription:
        context.report("target_lacks_subscription", ("cluster", "subscription"), underline="key")
    for number, node in enumerate(context.description.node):
        if node.subscription:
            context.report("target_lacks_subscription", ("node", number, "subscription"), underline="key")
