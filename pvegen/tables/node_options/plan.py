"""The values of the step `node-options`."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.text import format_option_value
from pvegen.pve.versions import get_min_version_to_check_on_node
from pvegen.script import Step
from pvegen.tables.node_options.model import OPTIONS
from pvegen.targets import Target


def plan_node_options_step(_: View, target: Target, node: NodeView) -> list[Step]:
    """Returns the step, if the node has any option."""
    options = [
        {
            "name": option.name,
            "value": format_option_value(node.node, key),
            "since": get_min_version_to_check_on_node(target, option.since),
        }
        for key, option in OPTIONS.items()
        if getattr(node.node, key) is not None
    ]
    return [Step(name="node-options", snippet="node_options", values={"options": options})] if options else []
