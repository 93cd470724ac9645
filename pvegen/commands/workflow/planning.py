"""Asks the nodes for their plans, and shows or saves them.

A plan lists the changes that one node's script would make. `deployment` is the newly built cluster with the command's
options. An Outcome is the final text and the exit status of pvegen.
"""

from collections.abc import Collection, Mapping
from pathlib import Path

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.deployment import Deployment
from pvegen.commands.workflow.failures import advise_without_absent_nodes, describe_failure
from pvegen.commands.workflow.installation import Installation, get_installation_plan_file
from pvegen.commands.workflow.leftovers import print_kept_keys
from pvegen.commands.workflow.manual_steps import find_blocking_change
from pvegen.messages import errors
from pvegen.node_output.plans.parser import SavedPlan
from pvegen.node_output.plans.reports import format_plans_as_text
from pvegen.node_output.plans.summary import separate_prompted_secrets, summarize_plans
from pvegen.pull.plans import hide_dropped_names
from pvegen.remote import plans as plan_files
from pvegen.remote import run_message
from pvegen.remote.hidden_lines import add_hidden_lines
from pvegen.remote.outcome import Outcome
from pvegen.remote.session import InstallationNeeded, Session
from pvegen.remote.session_request import CHANGES_PENDING
from pvegen.support.wrapping import print_wrapped


def save_new_plans(deployment: Deployment, folder: Path) -> Outcome:
    """Do the work of `pvegen plan`: plan the nodes, save the plans in the folder and show their summary."""
    try:
        session = deployment.run("plan", may_install=deployment.allows_installation)
    except InstallationNeeded as needed:
        installation = Installation(deployment, needed.nodes)
        refusal = installation.plan()
        if refusal:
            return refusal
        return installation.save_plans(folder)

    failed_nodes = set(deployment.names) - session.plans.keys() - session.unreachable
    if failed_nodes:
        if find_blocking_change(deployment, session):
            command = deployment.request.format_command("apply")
            return Outcome(workflow_message("plan_manual_steps", command=command), errors.EXIT_CHANGES)
        return describe_failure(deployment, session, "plan")

    plan_files.save_plans(session.plans, folder)
    for name in session.plans:
        get_installation_plan_file(folder, name).unlink(missing_ok=True)
    print_summary(deployment, session.plans)
    print()
    return _describe_saved_plans(deployment, session, folder)


def _describe_saved_plans(deployment: Deployment, session: Session, folder: Path) -> Outcome:
    """Return the last line, with the next command. Warn if the folder keeps an older plan of an unreachable node."""
    if session.unreachable:
        earlier = [plan_files.get_plan_file(folder, name) for name in sorted(session.unreachable)]
        if files := [str(path) for path in earlier if path.exists()]:
            print_wrapped(run_message("plans_not_updated", files=", ".join(files)))
        lines = advise_without_absent_nodes(deployment, session, list(session.plans), "--plan", str(folder))
        return Outcome("\n".join(lines), errors.EXIT_FAILURE)

    command = deployment.request.format_command("apply", "--plan", str(folder))
    step = deployment.request.step
    if find_blocking_change(deployment, session):
        return Outcome(workflow_message("plan_manual_steps", command=command), errors.EXIT_CHANGES)
    if any(plan.changes for plan in session.plans.values()):
        return Outcome(workflow_message("plan_saved", command=command), errors.EXIT_CHANGES)
    if CHANGES_PENDING in session.statuses.values():
        return Outcome(workflow_message("plan_tasks"), errors.EXIT_CHANGES)
    key = "plan_empty_step" if step else "plan_empty"
    return Outcome(workflow_message(key, step=step, nodes=", ".join(deployment.names)), status=0)


def print_summary(
    deployment: Deployment, plans: Mapping[str, SavedPlan], offered_secrets: Collection[str] | None = None
) -> None:
    """Print all planned changes, each one once, and say whose earlier changes they would revert.

    `offered_secrets` names the secrets for which the command has already prompted. It is None if it never prompts.
    """
    request = deployment.request
    shown = [_add_hidden_lines(deployment, plan) if request.show_hidden else plan for plan in plans.values()]
    attribution = deployment.get_attribution(plans)
    print_kept_keys(deployment, attribution)
    shown = [hide_dropped_names(plan, attribution.is_no_leftover) for plan in shown]

    summary = summarize_plans(shown, deployment.build)
    summary = summary._replace(missing_nodes=[name for name in summary.missing_nodes if name in deployment.names])
    if offered_secrets is not None:
        summary = separate_prompted_secrets(summary, offered_secrets)

    verbose = request.verbose or request.show_hidden
    remarks = attribution.explain_plans(plans.values())
    convert = deployment.advice.convert
    text = format_plans_as_text(summary, convert, has_table=request.verbose, verbose=verbose, remarks=remarks)
    print(text, flush=True)
    deployment.mark_notes_as_printed(plans)


def _add_hidden_lines(deployment: Deployment, plan: SavedPlan) -> SavedPlan:
    """Return a copy of the plan for the terminal, with the hidden lines that its node may show."""
    [node] = deployment.cluster.select_nodes([plan.node])
    try:
        return add_hidden_lines(node, plan)
    except errors.UserError as error:
        print_wrapped(str(error))
        return plan


def load_reviewed_plans(deployment: Deployment, folder: Path) -> dict[str, SavedPlan]:
    """Load the saved plans of the selected nodes. Raises UserError unless the new scripts have made all of them."""
    plans, problems = plan_files.load_node_plans(deployment.cluster, deployment.names, folder)
    if problems:
        command = deployment.request.format_command("plan", "--plan", str(folder))
        raise errors.UserError("\n".join([*problems, workflow_message("plans_unusable", command=command)]))
    return plans
