"""Completes `pvegen run apply` on a terminal: plans the pending removals, asks once, and applies that plan.

A removal deletes an object that the description lacks. A script makes it only if a reviewed plan lists it.
"""

import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from pvegen.node_output.plans.parser import SavedPlan
from pvegen.node_output.plans.reports import format_plans_as_text
from pvegen.node_output.plans.summary import summarize_plans
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.tasks import ROOT_KEY
from pvegen.remote import run_message
from pvegen.remote.advice import Advice
from pvegen.remote.nodes import Cluster
from pvegen.remote.questions import ask_yes
from pvegen.remote.session import Session


def list_nodes_with_removals(receipts: Mapping[str, Receipt], first: str) -> list[str]:
    """Return the nodes whose receipts list objects that only a plan can remove.

    A join may bring a root key after the first node has run. Only the first node can remove it.
    """
    has_root_key = any(name.startswith(ROOT_KEY) for receipt in receipts.values() for name in receipt.removals)
    return [node for node, receipt in receipts.items() if receipt.removals or (has_root_key and node == first)]


def can_ask() -> bool:
    """Return whether someone can both read a plan and answer a question."""
    return sys.stdin is not None and sys.stdin.isatty() and sys.stdout.isatty()


def remove_after_confirmation(
    cluster: Cluster,
    names: Sequence[str],
    options: Sequence[str],
    marker_folder: Path,
    advice: Advice,
) -> Session | None:
    """Show the plans of these nodes, and apply them if the user agrees. Return that run, or None if there was none."""

    def run(action: str, plans: Mapping[str, SavedPlan]) -> Session:
        renewed = cluster.prepare_next_run(plans)
        # All of these nodes are members by now, so none asks for a password.
        session = Session(renewed, renewed.select_nodes(names), action, options, lambda: "", marker_folder, advice)
        session.run(jobs=1)
        return session

    print("", run_message("removals_planning"), sep="\n", flush=True)
    plans = run("plan", {}).plans
    count = sum(len(plan.removals) for plan in plans.values())
    # A removal that waits for a manual action is in no plan yet.
    if plans.keys() != set(names) or not count:
        return None

    summary = summarize_plans(list(plans.values()), build=None)
    print("", format_plans_as_text(summary, advice.convert, verbose="--quiet" not in options), "", sep="\n")
    is_approved = ask_yes(run_message("removals_confirm", count=count))
    if not is_approved:
        return None
    return run("apply", plans)
