"""Template values for the step that schedules drift checks."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.targets import Target


def plan_drift_detection(view: View, _: Target, node: NodeView) -> list[Step]:
    """Return the step that schedules drift checks, if [watch] is set."""
    stated = view.description.watch
    if stated.every is None:
        return []
    values = {
        "every": stated.every,
        "seconds": stated.seconds,
        "minutes": stated.minutes,
        "metrics": stated.metrics_directory,
        # A cluster-wide problem is reported only by the first node that detects it.
        "before": " ".join(other.name for other in view.nodes[: node.index]),
    }
    return [Step(name="watch", snippet="watch", values=values)]
