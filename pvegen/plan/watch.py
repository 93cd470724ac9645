"""Nodes that watch themselves, as the step `watch` takes it."""

from __future__ import annotations

from typing import Any

from pvegen.describe.derivation.views import NodeView, View


def plan_drift_detection(view: View, node: NodeView) -> dict[str, Any]:
    """The values of the step; none where the description has no watch."""
    stated = view.description.watch
    if stated.every is None:
        return {}
    return {
        "every": stated.every,
        "seconds": stated.seconds,
        "minutes": stated.minutes,
        "metrics": stated.place,
        # The first of those that see the same speaks.
        "before": " ".join(other.name for other in view.nodes[: node.index]),
    }
