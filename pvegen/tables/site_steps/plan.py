"""Template values for the steps that a description adds with [[step]]."""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.script import Step
from pvegen.script.site_steps import SNIPPET, STEP_PREFIX
from pvegen.support import textfile
from pvegen.tables.site_steps.model import SHELL_PREFIX, SiteStep


def plan_site_steps(view: View, node: NodeView, position: str) -> list[Step]:
    """Return the node's [[step]] tables of one position as script steps, in the order of the description."""
    steps = select_node_entries(view.description.step, node.name, "name")
    return [_plan_site_step(step) for step in steps if step.position == position]


def _plan_site_step(step: SiteStep) -> Step:
    """Return the script step for a [[step]]. Its code does not depend on how an editor has saved the file."""
    code = textfile.decode_text(step.script.data)
    values = {
        "function": SHELL_PREFIX + step.name.replace("-", "_"),
        "script": step.script.path,
        "code": code,
        "position": step.position,
        "precedes_services": step.position in ("before file", "after file", "before service"),
        "variables": [[SHELL_PREFIX + name, str(value)] for name, value in (step.values or {}).items()],
    }
    return Step(name=STEP_PREFIX + step.name, snippet=SNIPPET, values=values)
