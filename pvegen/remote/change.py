"""Detects manual steps that a running cluster needs before the built scripts can be applied."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import NamedTuple

from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.document.source import Source
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.shell import build_remote_command
from pvegen.runbook.change.running import compare_with_running_cluster, find_removed_node_leftovers
from pvegen.runbook.change.steps import build_change_steps, render_change_script
from pvegen.targets import Targets


class ManualChange(NamedTuple):
    """A cluster change that the administrator must carry out manually, such as removing a node.

    - `script`: the content of `change.sh`, which guides the administrator.
    - `removed_nodes`: the nodes that leave permanently.
    - `blocks_apply`: whether the node scripts must wait until the change is done.
    - `network_steps`: if a corosync link is added, the script step that configures each node's new address.
    """

    script: bytes
    removed_nodes: tuple[str, ...]
    blocks_apply: bool
    network_steps: Mapping[str, str]


def find_manual_change(cluster: Cluster, member: Node, fresh: Collection[str]) -> ManualChange | None:
    """Return the manual steps that the running cluster needs to match the built scripts, or None if it needs none.

    The cluster's state is read from the node `member`. `fresh` names the nodes that have never been in a cluster.
    """
    converted = convert_to_description(Source(str(cluster.folder), ""), dict(cluster.stated))
    if converted.diagnostics:
        return None
    found = member.ssh.run(build_remote_command("members")).out.partition("pvegen-cluster\n")[2]
    configuration, _, rest = found.partition("pvegen-members\n")
    members, _, folders = rest.partition("pvegen-folders\n")
    if not configuration or not members:
        return None
    view = derive_cluster_settings(converted.description)
    parts = compare_with_running_cluster(configuration, members, view, fresh)
    targets, target = Targets(None), converted.description.cluster.target
    if target in targets.list_names() and targets.load(target).pve["corosync"] != 3:
        parts = [part for part in parts if part.kind != "links"]
    blocks_apply = bool(parts)
    parts = parts or find_removed_node_leftovers(configuration, folders.split(), view)
    network_steps = {node.name: "bridge" if b"\nstep_bridge()" in node.script else "address" for node in cluster.nodes}
    all_steps = [step for one in build_change_steps(parts, network_steps) for step in one]
    if not all_steps:
        return None
    new_links = any(step.kind == "reach" for step in all_steps)
    removed_nodes = tuple(part.facts["node"] for part in parts if part.kind == "leaves" and not part.facts["back"])
    return ManualChange(
        render_change_script(cluster.name, parts, all_steps).encode(),
        removed_nodes,
        blocks_apply,
        network_steps if new_links else {},
    )


def forward_file(member: Node, node: str, path: str) -> bool:
    """Copy a file from a member to a node that leaves, whose address the build lacks. Return whether that worked."""
    folder, _, name = path.rpartition("/")
    return member.ssh.run(build_remote_command("forward", node=node, file=path, folder=folder, name=name)).status == 0
