"""Reads and writes the local plan files, which `pvegen run plan` saves and `--plan` restricts a later run to."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from pvegen.bundle.file import write_atomically
from pvegen.messages.errors import UserError
from pvegen.node_output.built import load_build
from pvegen.node_output.plans.parser import SUFFIX, SavedPlan, load_plan
from pvegen.remote import run_error, run_message
from pvegen.remote.absent_nodes import ApplyCommand, advise_applying_others
from pvegen.remote.nodes import Cluster, Node


def get_plan_file(folder: Path, node: str) -> Path:
    """Return the path of a node's plan in the folder."""
    return folder / f"{node}{SUFFIX}"


def attach_plans(cluster: Cluster, names: Sequence[str], folder: Path, suggested_command: ApplyCommand) -> Cluster:
    """Load the saved plan file of each named node from a folder, and return the cluster with these plans attached.

    Raises one UserError for all plans that are missing, invalid, or not made by the node's built script.
    """
    plans, problems = load_node_plans(cluster, names, folder)
    if not problems:
        nodes_with_plans = [replace(node, plan=plans.get(node.name)) for node in cluster.nodes]
        return replace(cluster, nodes=nodes_with_plans)

    advice = [run_message("plans_unusable")]
    if plans:
        # Planning again does not help if a node is powered off. It can be replaced, or left out of the apply.
        nodes_without_plan = set(names) - set(plans)
        advice.append(run_message("replace_node"))
        advice += advise_applying_others(
            cluster.names, absent=nodes_without_plan, others=list(plans), apply=suggested_command
        )
    raise UserError("\n".join(problems + advice))


def load_node_plans(cluster: Cluster, names: Sequence[str], folder: Path) -> tuple[dict[str, SavedPlan], list[str]]:
    """Return the usable plans of the named nodes in a folder, and a message for each of the others."""
    script_digests = load_build(cluster.folder).digests
    plans, problems = {}, []
    for node in cluster.select_nodes(names):
        try:
            plans[node.name] = _load_node_plan(cluster, node, script_digests[node.name], folder)
        except UserError as error:
            problems.append(str(error))
    return plans, problems


def _load_node_plan(cluster: Cluster, node: Node, built_script_digest: str, folder: Path) -> SavedPlan:
    path = get_plan_file(folder, node.name)
    plan = load_plan(path)
    if (plan.cluster, plan.node) != (cluster.name, node.name):
        found = f"{plan.cluster}/{plan.node}"
        raise run_error("plan_of_other_node", path=path, found=found, expected=f"{cluster.name}/{node.name}")
    planned_script_digest = plan.script
    if planned_script_digest != built_script_digest:
        raise run_error("plan_of_other_script", path=path, script=node.source)
    return plan


def save_plans(plans: Mapping[str, SavedPlan], folder: Path) -> None:
    """Write each node's plan to the folder, which is created if necessary."""
    for node, plan in plans.items():
        write_atomically(get_plan_file(folder, node), plan.content)
