"""The step `subscription`, whose key the administrator sets with `secret`."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.targets import Target

NAME = "subscription"
"""The name of the step, and of its secret."""


def plan_subscription_step(view: View, _: Target, node: NodeView) -> list[Step]:
    """Returns the step, if the node has a subscription."""
    return [Step(name=NAME, snippet=NAME, values={})] if _has_subscription(view, node) else []


def list_subscription_secrets(view: View, node: NodeView) -> list[str]:
    """Returns the name by which the script's `secret` command accepts the key, if the node has a subscription."""
    return [NAME] if _has_subscription(view, node) else []


def _has_subscription(view: View, node: NodeView) -> bool:
    if node.node.subscription is None:
        return bool(view.description.cluster.subscription)
    return node.node.subscription
