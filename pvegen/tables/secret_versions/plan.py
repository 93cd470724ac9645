"""The step that reports the secrets whose values are older than their described versions."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.targets import Target


def plan_version_step(view: View, _target: Target, _node: NodeView) -> list[Step]:
    """Returns the step, if a version is above 1. A script skips the secrets that its node does not take."""
    words = [f"{name}={version}" for name, version in (view.description.secret_versions or {}).items() if version > 1]
    if not words:
        return []
    return [Step(name="versions", snippet="versions", values={"versions": words, "maker": view.nodes[0].name})]
