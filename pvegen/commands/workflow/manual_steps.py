"""The manual steps that a running cluster needs before the scripts can be applied, as when a node leaves."""

from __future__ import annotations

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.deployment import Deployment
from pvegen.messages import errors
from pvegen.node_output.receipts import tasks
from pvegen.remote import run_message
from pvegen.remote.change import ManualChange
from pvegen.remote.outcome import Outcome
from pvegen.remote.session import Session
from pvegen.support.wrapping import print_wrapped


def find_blocking_change(deployment: Deployment, planned: Session) -> ManualChange | None:
    """Return the manual change that the scripts must wait for, if any. It may be the reason for a refused plan."""
    # An outdated description lacks the nodes that have joined since, and must not lead to their removal.
    if deployment.request.step or any(map(tasks.would_revert_changes, planned.parse_receipts().values())):
        return None
    change = planned.find_manual_change()
    return change if change and change.blocks_apply else None


def print_manual_steps(deployment: Deployment, steps: str) -> Outcome:
    """Print the output of change.sh, and return the outcome of the apply that waits for these steps."""
    print_wrapped(run_message("manual_steps_needed"))
    print(steps, "", sep="\n")
    command = deployment.request.format_command("apply")
    return Outcome(workflow_message("after_manual_steps", command=command), errors.EXIT_CHANGES)
