"""Combines the plans of one cluster: identical changes and notes are merged."""

from collections import Counter
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pvegen.node_output.plans import plan_error, plan_message
from pvegen.node_output.plans.parser import Change, SavedPlan
from pvegen.node_output.receipts.summary import Build
from pvegen.node_output.secret_kinds import find_suggested_secret
from pvegen.pve.host_paths import get_validating_program
from pvegen.script.risks import Risk
from pvegen.shell.steps import load_step_metadata

RISK_LEVELS = ("irreversible", "disks", "network", "access", "kernel", "unknown", "cluster", "service", "low")
"""From the highest risk to the lowest. The JSON report has them. "unknown" is for a step that is not built in."""
_LEVEL_OF_STEP_RISK = {
    Risk.ERASES: "disks",
    Risk.LINK_DROPS: "network",
    Risk.NETWORK_RELOAD: "network",
    Risk.FIREWALL: "access",
    Risk.ROOT_LOGIN: "access",
    Risk.ACCOUNTS: "access",
    Risk.SECRET_VERSION: "access",
    Risk.TRUSTED_CA: "access",
    Risk.REPOSITORY: "access",
    Risk.PACKAGES: "service",
    Risk.REBOOT: "kernel",
    Risk.RUNNING_KERNEL: "kernel",
    Risk.UNIT_STATE: "service",
    Risk.NAME_LOOKUPS: "service",
    Risk.CERTIFICATE: "service",
    Risk.ACME_ORDER: "service",
    Risk.ONLY_BEFORE_JOIN: "cluster",
    Risk.AFFECTS_GUESTS: "cluster",
    Risk.CLUSTER_WIDE: "cluster",
    Risk.DATASET: "service",
    Risk.SUBSCRIPTION: "service",
    Risk.DOWNLOAD: "low",
    Risk.SERVICE: "service",
    Risk.HARMLESS: "low",
}


class SharedChange(NamedTuple):
    """A planned change, with its risk level and all nodes that plan to make it."""

    change: Change
    risk: str
    nodes: list[str]


class SharedText(NamedTuple):
    """A note or a task for the administrator, with all nodes whose plans contain it."""

    text: str
    nodes: list[str]


class PlanSummary(NamedTuple):
    """The planned changes of all nodes of one cluster.

    - `changes`: the riskiest come first.
    - `outdated_nodes`: nodes whose plan was made by a script other than the currently built one.
    - `missing_nodes`: nodes that have a built script but no plan.
    - `prompted_secrets`: the names of the secrets that the running command will ask for.
    """

    cluster: str
    plans: list[SavedPlan]
    changes: list[SharedChange]
    manual_actions: list[SharedText]
    notes: list[SharedText]
    outdated_nodes: list[str]
    missing_nodes: list[str]
    prompted_secrets: Sequence[SharedText] = ()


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
    node_order = dict.fromkeys([*built_nodes, *sorted(by_node)])
    ordered = [by_node[node] for node in node_order if node in by_node]
    return PlanSummary(
        cluster=cluster,
        plans=ordered,
        changes=sorted(_merge_changes(ordered), key=lambda shared: RISK_LEVELS.index(shared.risk)),
        manual_actions=group_nodes_by_text((plan.node, text) for plan in ordered for text in plan.manual_actions),
        notes=group_nodes_by_text((plan.node, text) for plan in ordered for text in plan.notes),
        outdated_nodes=[plan.node for plan in ordered if build and build.digests.get(plan.node) != plan.script],
        missing_nodes=[node for node in built_nodes if node not in by_node],
    )


def separate_prompted_secrets(summary: PlanSummary, offered: Collection[str]) -> PlanSummary:
    """Move the missing secrets out of the manual actions, apart from those that have already been asked for."""
    manual, prompted = [], []
    for action in summary.manual_actions:
        if (name := find_suggested_secret(action.text)) and name not in offered:
            prompted += [(node, name) for node in action.nodes]
        else:
            manual.append(action)
    return summary._replace(manual_actions=manual, prompted_secrets=group_nodes_by_text(prompted))


def list_plan_mismatch_warnings(summary: PlanSummary) -> Iterator[str]:
    """Yield a warning for each mismatch between the nodes' saved plans and the currently built scripts."""
    if summary.outdated_nodes:
        yield plan_message("outdated", nodes=", ".join(summary.outdated_nodes))
    if summary.missing_nodes:
        yield plan_message("missing", nodes=", ".join(summary.missing_nodes))


def assess_risk(change: Change) -> str:
    """Return the risk level of a planned change, based on its marks (warning labels), its kind and its step."""
    if "irreversible" in change.marks:
        return "irreversible"
    if change.kind == "network":
        return "network"
    if change.step == "files" and get_validating_program(change.object):
        return "access"
    step = load_step_metadata().get(change.step)
    return _LEVEL_OF_STEP_RISK.get(step.risk, "unknown") if step else "unknown"


def _merge_changes(plans: Sequence[SavedPlan]) -> list[SharedChange]:
    """Merge the changes that look the same on several nodes. Checksums are salted, so they always differ."""
    changes = {plan.node: [change._replace(checksums=()) for change in plan.changes] for plan in plans}
    return [SharedChange(change, assess_risk(change), nodes) for change, nodes in merge_in_order(changes)]


def merge_in_order[Item: Hashable](items_by_node: Mapping[str, Sequence[Item]]) -> list[tuple[Item, list[str]]]:
    """Merge the nodes' lists into one that keeps their order, and return each item with the nodes that have it.

    An item that one node has twice is listed twice.

    For example, {"pve1": [a, c], "pve2": [b, c]} gives [(a, ["pve1"]), (b, ["pve2"]), (c, ["pve1", "pve2"])].
    """
    # A key is an item with the number of its occurrence on a node.
    order: list[tuple[Item, int]] = []
    nodes: dict[tuple[Item, int], list[str]] = {}
    for node, items in items_by_node.items():
        occurrences = Counter[Item]()
        new_keys: list[tuple[Item, int]] = []
        for item in items:
            occurrences[item] += 1
            key = item, occurrences[item]
            if key not in nodes:
                new_keys.append(key)
            elif new_keys:
                # This node has its new items before one that an earlier node has too.
                position = order.index(key)
                order[position:position] = new_keys
                new_keys = []
            nodes.setdefault(key, []).append(node)
        order += new_keys
    return [(item, nodes[item, occurrence]) for item, occurrence in order]


def group_nodes_by_text(texts: Iterable[tuple[str, str]]) -> list[SharedText]:
    """Merge (node, text) pairs that have the same text."""
    nodes_by_text: dict[str, list[str]] = {}
    for node, text in dict.fromkeys(texts):
        nodes_by_text.setdefault(text, []).append(node)
    return [SharedText(text, nodes) for text, nodes in nodes_by_text.items()]
