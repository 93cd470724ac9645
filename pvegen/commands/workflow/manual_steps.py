"""The manual steps that a running cluster needs before the scripts can be applied, as when a node leaves."""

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
    """Return the manual change that the scripts must wait for, if any. It may be the reason for a refused plan.

    `planned` is the run in which the nodes were asked for their plans. A node that has refused returns no plan, but its
    receipt (result file) lists the failed requirements.
    """
    receipts = planned.parse_receipts()
    refused = planned.statuses.keys() - planned.plans.keys() - planned.unreachable
    # Without a failed requirement, the script has not got far enough to know that it is on the right machine.
    if deployment.request.step or not all(name in receipts and receipts[name].failures for name in refused):
        return None
    if any(
        tasks.would_revert_changes(receipt) or tasks.has_old_hosts_address(receipt) for receipt in receipts.values()
    ):
        return None

    change = planned.find_manual_change()
    if change is None or not change.blocks_apply:
        return None
    # Any other refusal can hide that the description is outdated, and only lacks the nodes that have joined since.
    if change.removed_nodes and not all(tasks.waits_for_members_to_leave(receipts[name]) for name in refused):
        return None
    return change


def print_manual_steps(deployment: Deployment, steps: str) -> Outcome:
    """Print the output of change.sh, and return the outcome of the apply that waits for these steps."""
    print_wrapped(run_message("manual_steps_needed"))
    print(steps, "", sep="\n")
    command = deployment.request.format_command("apply")
    return Outcome(workflow_message("after_manual_steps", command=command), errors.EXIT_CHANGES)
