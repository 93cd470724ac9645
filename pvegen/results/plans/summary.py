"""Combines the plans of one cluster: identical changes are merged, and the riskiest come first."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pvegen.pve.host_paths import get_validating_program
from pvegen.results.plans import plan_error, plan_message
from pvegen.results.plans.parser import Change, SavedPlan
from pvegen.results.receipts.summary import Build
from pvegen.shell.steps import load_step_metadata

RISK_LEVELS = ("irreversible", "disks", "network", "access", "kernel", "unknown", "cluster", "service", "low")
"""From the highest risk to the lowest. Each has a message risk_NAME. "unknown" is for a step that is not built in."""
_LEVEL_OF_STEP_RISK = {
    "erases": "disks",
    "link": "network",
    "reload": "network",
    "firewall": "access",
    "login": "access",
    "accounts": "access",
    "trusted_ca": "access",
    "repository": "access",
    "packages": "service",
    "reboot": "kernel",
    "running_kernel": "kernel",
    "unit_state": "service",
    "name_lookups": "service",
    "certificate": "service",
    "acme_order": "service",
    "joining": "cluster",
    "guests": "cluster",
    "shared": "cluster",
    "service": "service",
    "harmless": "low",
}


class SharedChange(NamedTuple):
    """A planned change, with its risk level and all nodes that plan to make it."""

    change: Change
    risk: str
    nodes: list[str]


class SharedText(NamedTuple):
    """A warning or a task for the administrator, with all nodes whose plans contain it."""

    text: str
    nodes: list[str]


class PlanSummary(NamedTuple):
    """The planned changes of all nodes of one cluster.

    - `outdated_nodes`: nodes whose plan was made by a script other than the currently built one.
    - `missing_nodes`: nodes that have a built script but no plan.
    """

    cluster: str
    plans: list[SavedPlan]
    changes: list[SharedChange]
    manual_actions: list[SharedText]
    notes: list[SharedText]
    outdated_nodes: list[str]
    missing_nodes: list[str]


def summarize_plans(plans: Sequence[SavedPlan], build: Build | None) -> PlanSummary:
    """Combine plans, and compare them with the build if there is one. The order of the plans does not matter.

    Raises UserError if they are for different clusters, or if a node has two different plans.
    """
    cluster = build.cluster if build else plans[0].cluster
    by_node: dict[str, SavedPlan] = {}
    for plan in plans:
        if plan.cluster != cluster:
            raise plan_error("other_cluster", path=plan.source, found=plan.cluster, cluster=cluster)
        first = by_node.setdefault(plan.node, plan)
        if first.code != plan.code:
            raise plan_error("two_plans", node=plan.node, first=first.source, second=plan.source)
    built_nodes = build.order if build else []
    ordered = [by_node[node] for node in dict.fromkeys([*built_nodes, *sorted(by_node)]) if node in by_node]
    return PlanSummary(
        cluster,
        ordered,
        sorted(_merge_changes(ordered), key=lambda shared: RISK_LEVELS.index(shared.risk)),
        _group_nodes_by_identical_text((plan.node, text) for plan in ordered for text in plan.manual_actions),
        _group_nodes_by_identical_text((plan.node, text) for plan in ordered for text in plan.notes),
        [plan.node for plan in ordered if build and build.digests.get(plan.node) != plan.script],
        [node for node in built_nodes if node not in by_node],
    )


def list_plan_mismatch_warnings(summary: PlanSummary) -> Iterator[str]:
    """Yield a warning for each mismatch between the nodes' saved plans and the currently built scripts."""
    if summary.outdated_nodes:
        yield plan_message("outdated", nodes=", ".join(summary.outdated_nodes))
    if summary.missing_nodes:
        yield plan_message("missing", nodes=", ".join(summary.missing_nodes))


def assess_risk(change: Change) -> str:
    """Return the risk level of a planned change, based on its warning labels, its kind and its step."""
    if "irreversible" in change.marks:
        return "irreversible"
    if change.kind == "network":
        return "network"
    if change.step == "files" and get_validating_program(change.object):
        return "access"
    step = load_step_metadata().get(change.step)
    return _LEVEL_OF_STEP_RISK.get(step.risk, "unknown") if step else "unknown"


def _merge_changes(plans: Sequence[SavedPlan]) -> list[SharedChange]:
    """Merge the changes that look the same on several nodes. A change that one node makes twice is listed twice."""
    merged: dict[tuple[Change, int], SharedChange] = {}
    for plan in plans:
        occurrences = Counter[Change]()
        for change in plan.changes:
            # The same diff applies to files that differ elsewhere. Without a diff, only checksums show equality.
            has_diff = any(line.startswith("@@ ") for line in change.details)
            key = change._replace(checksums=()) if has_diff else change
            occurrences[key] += 1
            shared = merged.setdefault((key, occurrences[key]), SharedChange(key, assess_risk(key), []))
            shared.nodes.append(plan.node)
    return list(merged.values())


def _group_nodes_by_identical_text(texts: Iterable[tuple[str, str]]) -> list[SharedText]:
    """Merge (node, text) pairs that have the same text."""
    nodes_by_text: dict[str, list[str]] = {}
    for node, text in dict.fromkeys(texts):
        nodes_by_text.setdefault(text, []).append(node)
    return [SharedText(text, nodes) for text, nodes in nodes_by_text.items()]
