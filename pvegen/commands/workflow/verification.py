"""Verifies the nodes, and states the result in one line with the next command.

A receipt is the result of one node's run. It is complete if all steps have passed, and has a `bail` if the script has
stopped early. The messages left_* say what is left to do.

The summary combines all receipts. Each of its remarks has a message key (`code`) and placeholder values (`facts`). A
removal deletes an undescribed object, and is blocked if no plan can make it, for example because the object is in use.
"""

from collections.abc import Iterable, Mapping

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.deployment import Deployment
from pvegen.commands.workflow.leftovers import add_leftover_count, print_access_advice
from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.summary import ACCESS_REMOVALS, Summary, summarize_receipts
from pvegen.node_output.receipts.text_report import (
    format_remarks,
    format_status_tables,
    format_verdict,
)
from pvegen.remote import run_message
from pvegen.remote.absent_nodes import describe_absent_nodes
from pvegen.remote.outcome import Outcome, add_deleted_access
from pvegen.remote.planned_stop import power_message
from pvegen.remote.receipt_files import list_outdated_nodes
from pvegen.remote.remaining_access import list_deleted_access, list_members_left_behind, list_nodes_with_access
from pvegen.support.wrapping import print_wrapped


def verify_nodes(deployment: Deployment, applied: Mapping[str, Receipt] | None = None) -> Outcome:
    """Verify the selected nodes, print what is wrong, and return the last line and the exit status.

    `applied` has the receipts of the apply that has just finished, if any.
    """
    session = deployment.run("verify")
    receipts = session.parse_receipts()
    outcome = _report_results(deployment, receipts, applied)
    if outcome.status == 0 and deployment.is_description_edited():
        file, command = deployment.request.file, deployment.request.format_command("apply")
        outcome = Outcome(workflow_message("left_edit", file=file, command=command), errors.EXIT_CHANGES)
    outcome = add_leftover_count(outcome, deployment, [*receipts.values(), *(applied or {}).values()])
    outcome = _add_remaining_access(outcome, deployment, receipts, applied or {})

    deleted_access = list_deleted_access(receipts)
    attribution = deployment.get_attribution(receipts)
    handled = {*tasks.list_undescribed_objects(receipt) for receipt in receipts.values()}
    unhandled = [name for name in deleted_access if name not in handled and not attribution.is_colleagues(name)]
    print_access_advice(deployment, unhandled)

    failed_steps = _find_steps_in_state(receipts.values(), "failed")
    if applied is None and (failed_steps or deleted_access):
        for line in attribution.explain_failed_steps(failed_steps):
            print_wrapped(f"  {line}")
    return add_deleted_access(outcome, deleted_access)


def _report_results(
    deployment: Deployment, receipts: Mapping[str, Receipt], applied: Mapping[str, Receipt] | None
) -> Outcome:
    """Print what the failed checks do not show, and return the outcome that follows from the receipts."""
    request = deployment.request
    unverified = [name for name in deployment.names if name not in receipts or receipts[name].bail]
    summary = summarize_receipts(list(receipts.values()), deployment.build) if receipts else None
    if summary:
        _print_cluster_findings(deployment, summary)

    if any(map(tasks.is_waiting_for_start, receipts.values())):
        text = deployment.advice.convert(power_message("in_progress"))
        return Outcome(text, errors.EXIT_FAILURE if unverified else errors.EXIT_CHANGES)
    if summary is None or unverified:
        text = workflow_message("failed_verify", nodes=", ".join(unverified))
        advice = workflow_message("next_verify", command=request.format_command("verify"))
        return Outcome(f"{text} {advice}", errors.EXIT_FAILURE)

    if not summary.have_passed(deployment.names):
        _print_unreported_tasks(deployment, summary)
        return _describe_incomplete_cluster(deployment, receipts, applied)
    if request.step:
        nodes, command = ", ".join(deployment.names), request.format_command("verify", nodes=())
        return Outcome(workflow_message("passed_step", step=request.step, nodes=nodes, command=command), status=0)
    return (
        Outcome(format_verdict(summary), status=0) if summary.complete else _describe_passed_nodes(deployment, summary)
    )


def _find_steps_in_state(receipts: Iterable[Receipt], state: str) -> set[str]:
    """Return the steps that have this state on any of the nodes."""
    return {step for receipt in receipts for step in receipt.steps if receipt.steps[step] == state}


def _list_failed_receipts(deployment: Deployment, receipts: Mapping[str, Receipt]) -> list[Receipt]:
    """Return the receipts of the nodes that have not passed all selected steps."""
    if deployment.request.step:
        return [receipt for receipt in receipts.values() if not receipt.has_passed()]
    return [receipt for receipt in receipts.values() if not receipt.complete]


def _print_cluster_findings(deployment: Deployment, summary: Summary) -> None:
    """Print what only a comparison of the nodes shows, such as different versions."""
    if deployment.request.verbose:
        print("", *format_status_tables(summary, deployment.build), sep="\n")
    for remark in format_remarks(summary.inconsistencies, summary):
        print_wrapped(f"  {remark}")


def _print_unreported_tasks(deployment: Deployment, summary: Summary) -> None:
    """Print what keeps a node from being complete, apart from its failed checks, which are already printed."""
    failed = _list_failed_receipts(deployment, summary.latest)
    unexplained_nodes = [receipt.node for receipt in failed if not receipt.failures]
    manual_tasks = [*receipt.manual for receipt in failed]
    remarks = [
        action
        for action in summary.next_actions
        if action.facts.get("node") in unexplained_nodes or action.facts.get("what") in manual_tasks
    ]
    for remark in format_remarks(remarks, summary):
        print_wrapped(f"  {deployment.advice.convert(remark)}")


def _describe_passed_nodes(deployment: Deployment, summary: Summary) -> Outcome:
    """Return the outcome if the verified nodes have passed, but the cluster cannot be called complete."""
    if others := [name for name in summary.nodes if name not in deployment.names]:
        nodes = ", ".join(deployment.names)
        return Outcome(workflow_message("passed_part", nodes=nodes, others=", ".join(others)), status=0)

    actions = [action for action in summary.next_actions if action.code not in ACCESS_REMOVALS]
    for remark in format_remarks(actions, summary):
        print_wrapped(f"  {deployment.advice.convert(remark)}")
    return Outcome(format_verdict(summary), errors.EXIT_CHANGES)


def _describe_incomplete_cluster(
    deployment: Deployment, receipts: Mapping[str, Receipt], applied: Mapping[str, Receipt] | None
) -> Outcome:
    """Return the outcome if some checks have failed. Only its text depends on the apply before."""
    failed = _list_failed_receipts(deployment, receipts)
    offline = sorted({*tasks.list_offline_members(receipt) for receipt in receipts.values()})
    apply_receipts = list((applied or {}).values())

    command = deployment.request.format_command("apply")
    if any(map(tasks.is_waiting_for_upgrade, failed)):
        key = "left_upgrade"
    elif offline:
        key, command = "left_offline", deployment.request.format_command("apply", nodes=())
    elif failed and all(map(tasks.needs_only_reboot, failed)):
        key = "left_reboot"
    elif failed and all(map(tasks.needs_only_repairs, failed)):
        key = "left_repairs" if applied is None else "left_faults"
        command = deployment.request.format_command("verify")
    elif failed and all(map(tasks.has_only_blocked_removals, failed)):
        key = "left_blocked"
    elif applied is None:
        key = "left_differences" if failed else "left_tasks"
    elif _has_unforeseen_failure(failed, apply_receipts):
        key = "left_faults"
    elif any(receipt.removals for receipt in apply_receipts):
        key = "left_removals"
    elif any(receipt.missing_secrets for receipt in apply_receipts):
        key = "left_secrets"
    else:
        key = "left_tasks"

    nodes = ", ".join(offline or [receipt.node for receipt in failed])
    blocked_count = len({*receipt.blocked_removals for receipt in failed})
    facts = {"cluster": deployment.cluster.name, "nodes": nodes, "faults": _summarize_failures(failed)}
    text = workflow_message(key, **facts, command=command, count=blocked_count)
    outcome = Outcome(deployment.advice.convert(text), errors.EXIT_CHANGES)

    if blocked_count and key != "left_blocked":
        outcome = outcome.start_last_line(workflow_message("left_blocked", count=blocked_count))
    with_tasks = [receipt.node for receipt in failed if receipt.manual]
    if with_tasks and key != "left_reboot" and any(receipt.failures for receipt in failed):
        return outcome.start_last_line(workflow_message("also_tasks", nodes=", ".join(with_tasks)))
    return outcome


def _summarize_failures(receipts: Iterable[Receipt]) -> str:
    """Return the text of the first failed check, and the number of the other ones."""
    first, *others = dict.fromkeys(failure for receipt in receipts for failure in receipt.failures) or [""]
    fault = escape_unprintable(first.removesuffix("."))
    return workflow_message("further_faults", fault=fault, count=len(others)) if others else fault


def _has_unforeseen_failure(verified: list[Receipt], applied: list[Receipt]) -> bool:
    """Return whether verify has failed in a step in which apply has left no task on any node.

    Any step may fail while the first node has another build. The caller has ruled out offline members.
    """
    if any(map(tasks.is_of_other_build, verified)):
        return False
    return bool(_find_steps_in_state(verified, "failed") - _find_steps_in_state(applied, "waits"))


def _add_remaining_access(
    outcome: Outcome, deployment: Deployment, verified: Mapping[str, Receipt], applied: Mapping[str, Receipt]
) -> Outcome:
    """Say where someone who has left the description may still log in. Such a command never ends with 0."""
    nodes = deployment.cluster.names
    outdated = list_outdated_nodes(deployment.cluster, deployment.names, deployment.receipt_folder)
    absent = list_members_left_behind(applied, outdated)
    with_access = list_nodes_with_access(verified, nodes)
    if not absent and not with_access:
        return outcome

    lines = describe_absent_nodes(nodes, absent, deployment.names) if absent else []
    if with_access:
        names = ", ".join(name for name in nodes if name in (*with_access, *absent))
        lines.append(f"{run_message('access_remains', nodes=names)} {outcome.text}")
    else:
        lines.append(outcome.text)
    return Outcome("\n".join(lines), outcome.status or errors.EXIT_CHANGES)
