"""What people have to do in a running cluster before the built scripts fit it, as its own members show it."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import NamedTuple

from pvegen.describe.derivation.views import derive_view
from pvegen.describe.document.source import Source
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.shell import build_remote_command
from pvegen.runbook.change.running import compare_with_running_cluster, find_removed_node_leftovers
from pvegen.runbook.change.steps import build_change_steps, render_change_script
from pvegen.targets import Targets


class ManualChange(NamedTuple):
    """script: `change.sh`; gone: the nodes that leave for good; is_first: whether scripts have to wait for it.

    network: node -> the step of its script that brings it the addresses of new links.
    """

    script: bytes
    gone: tuple[str, ...]
    is_first: bool
    network: Mapping[str, str]


def find_manual_change(cluster: Cluster, member: Node, fresh: Collection[str]) -> ManualChange | None:
    """The change that leads from the cluster of this member to the built one; None where scripts are all it takes.

    fresh: nodes that are machines without a cluster.
    """
    converted = convert_to_description(Source(str(cluster.folder), ""), dict(cluster.stated))
    if converted.mistakes:
        return None
    found = member.way.run(build_remote_command("members")).out.partition("pvegen-cluster\n")[2]
    configuration, _, rest = found.partition("pvegen-members\n")
    members, _, folders = rest.partition("pvegen-folders\n")
    if not configuration or not members:
        return None
    view = derive_view(converted.description)
    parts = compare_with_running_cluster(configuration, members, view, fresh)
    targets, target = Targets(None), converted.description.cluster.target
    if target in targets.list_names() and targets.load(target).pve["corosync"] != 3:
        parts = [part for part in parts if part.kind != "links"]
    is_first = bool(parts)
    parts = parts or find_removed_node_leftovers(configuration, folders.split(), view)
    network_of = {node.name: "bridge" if b"\nstep_bridge()" in node.script else "address" for node in cluster.nodes}
    all_steps = [step for one in build_change_steps(parts, network_of) for step in one]
    if not all_steps:
        return None
    new_links = any(step.kind == "reach" for step in all_steps)
    gone = tuple(part.facts["node"] for part in parts if part.kind == "leaves" and not part.facts["back"])
    return ManualChange(
        render_change_script(cluster.name, parts, all_steps).encode(), gone, is_first, network_of if new_links else {}
    )
