"""The last lines of a command whose run has failed on a node.

`session` is the ended run, with each node's exit status and receipt (result file). An Outcome is the final text and the
exit status of pvegen.
"""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.deployment import Deployment
from pvegen.messages import errors
from pvegen.node_output.receipts import tasks
from pvegen.remote.clone_advice import advise_git_pull
from pvegen.remote.outcome import Outcome
from pvegen.remote.session import Session


def describe_failure(deployment: Deployment, session: Session, action: str) -> Outcome:
    """Return the outcome of a failed plan or apply, whose failed checks are already printed."""
    failed = [name for name, status in session.statuses.items() if status not in session.success_statuses]
    receipts = [receipt for name, receipt in session.parse_receipts().items() if name in failed]
    skipped = [name for name in deployment.names if name not in session.statuses]
    key = f"failed_{action}_skipped" if skipped else f"failed_{action}"
    text = workflow_message(key, nodes=", ".join(failed), skipped=", ".join(skipped))

    if any(map(tasks.is_waiting_for_upgrade, receipts)):
        advice = deployment.advice.convert(workflow_message("next_upgrade"))
    elif any(map(tasks.would_revert_changes, receipts)):
        # The scripts are older than the last applied ones. If the nodes know who has applied those, name that person.
        stale = deployment.get_attribution(session.statuses).explain_stale_clone()
        pull_advice = stale or advise_git_pull(Path(deployment.request.file).parent)
        advice = "\n".join([*pull_advice, workflow_message("next_take_back")])
    elif any(map(tasks.has_unconfirmed_return, receipts)):
        advice = advise_confirmation(deployment)
    else:
        advice = workflow_message("next_repeat")

    # A step that revokes access can run on its own, and should not wait for the fix.
    revoking_steps = [*tasks.list_revoking_steps(receipt) for receipt in receipts]
    lines = []
    for step in dict.fromkeys(revoking_steps):
        command = replace(deployment.request, step=step).format_command("apply")
        lines.append(workflow_message("next_revoke", command=command))
    return Outcome("\n".join([*lines, f"{text} {advice}"]), errors.EXIT_FAILURE)


def advise_confirmation(deployment: Deployment) -> str:
    """Return the two ways in which a person confirms a plan that --yes cannot approve."""
    request = deployment.request
    return workflow_message("next_confirm", apply=request.format_command("apply"), plan=request.format_command("plan"))


def advise_without_absent_nodes(
    deployment: Deployment, session: Session, others: Sequence[str], *options: str
) -> list[str]:
    """Return the lines that say what the unreachable nodes keep, and how to apply the others with these options."""
    nodes = deployment.cluster.names
    absent = ", ".join(name for name in nodes if name in session.unreachable)
    command = deployment.request.format_command("apply", *options, nodes=others)
    warning = "absent_first" if nodes[0] in session.unreachable else "absent"
    return [
        *session.advise_replacement(),
        *session.explain_omitted_newcomers(others),
        workflow_message(warning, nodes=absent, first=nodes[0], other=others[0]),
        workflow_message("next_others", nodes=absent, command=command),
    ]
