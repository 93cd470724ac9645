"""Template values for the `watch` step, which sets up drift detection."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import NodeView, View


def plan_drift_detection(view: View, node: NodeView) -> dict[str, Any]:
    """Return the template values for the script step that schedules drift checks, or nothing if [watch] is not set."""
    stated = view.description.watch
    if stated.every is None:
        return {}
    return {
        "every": stated.every,
        "seconds": stated.seconds,
        "minutes": stated.minutes,
        "metrics": stated.place,
        # A cluster-wide problem is reported only by the first node that detects it.
        "before": " ".join(other.name for other in view.nodes[: node.index]),
    }
