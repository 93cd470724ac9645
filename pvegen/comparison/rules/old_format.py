"""The risk of the move from format 1 or 2, which are planned like format 3 although their scripts differed."""

from pvegen.describe.derivation.time_servers import list_serving_nodes
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep]:
    """Returns the steps whose meaning depends on the format. docs/upgrading.md lists the differences."""
    description = edit.new.description
    nodes = [node.name for node in description.node]
    places = []
    if description.firewall.management:
        places.append((nodes[0], "firewall"))
    if description.backup:
        places.append((nodes[0], "backup"))
    if list_serving_nodes(derive_cluster_settings(description)):
        places += [(node, "time") for node in nodes]
    return edit.steps + [ChangedStep(node, step, get_step_metadata(step).risk) for node, step in places]
