"""The risk of changes to [time]."""

from pvegen.describe.derivation.time_servers import list_serving_nodes
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps if `servers` is deleted. The nodes keep their servers, but none serves any longer."""
    if edit.path != ("time", "servers") or edit.now:
        return None
    serving = {node.name for node in list_serving_nodes(derive_cluster_settings(edit.old.description))}
    if not serving:
        return None
    return edit.set_risk(Risk.LEFT_UNCHANGED, lambda step: step.step == "time" and step.node not in serving)
