"""Detects manual steps that a running cluster needs before the built scripts can be applied.

A Part is one manual operation, such as removing a node (the kind "leaves") or changing corosync links ("links"). Its
`facts` are its parameters: facts["back"] is true if a new machine of the same name joins after a removal. Leftovers are
what an already removed node has left in the cluster. Each part becomes steps of change.sh, which guides the
administrator.
"""

import hashlib
import json
from collections.abc import Collection, Mapping, Sequence
from itertools import chain
from typing import NamedTuple

from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.document.source import Source
from pvegen.probe.corosync import parse_corosync_conf
from pvegen.remote import run_error, run_message
from pvegen.remote.address_change import read_old_addresses
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.shell import build_remote_command
from pvegen.runbook.change.parts import Part
from pvegen.runbook.change.running import compare_with_running_cluster, find_removed_node_leftovers
from pvegen.runbook.change.steps import build_change_steps, render_change_script
from pvegen.targets import Targets

_CHANGE_SCRIPT = "/root/change.sh"


class ManualChange(NamedTuple):
    """A cluster change that the administrator must carry out manually, such as removing a node.

    - `script`: the content of `change.sh`, which guides the administrator.
    - `removed_nodes`: the nodes that leave permanently.
    - `blocks_apply`: whether the node scripts must wait until the change is done.
    - `network_steps`: if a corosync link is added, the script step that configures each node's new address.
    - `readdressed_nodes`: the members that get a new address, on which `change.sh` runs the node script.
    """

    script: bytes
    removed_nodes: tuple[str, ...]
    blocks_apply: bool
    network_steps: Mapping[str, str]
    readdressed_nodes: tuple[str, ...]


def find_manual_change(cluster: Cluster, member: Node, fresh: Collection[str]) -> ManualChange | None:
    """Return the manual steps that the running cluster needs to match the built scripts, or None if it needs none.

    The cluster's state is read from the node `member`. `fresh` names the nodes that have never been in a cluster.
    """
    converted = convert_to_description(Source(str(cluster.folder), text=""), dict(cluster.stated))
    if converted.diagnostics:
        return None
    membership = _read_membership(member, fresh, has_ceph=converted.description.ceph.network is not None)
    if not membership.members or _parse_cluster_name(membership.configuration) != cluster.name:
        return None
    for name, state in json.loads(membership.members).get("nodelist", {}).items():
        if name in fresh and state.get("online"):
            raise run_error("other_machine", node=name, member=member.name)

    view = derive_cluster_settings(converted.description)
    old_addresses = read_old_addresses(member, cluster.nodes)
    changeable_addresses = {name: old.address for name, old in old_addresses.items() if not old.users}
    parts = compare_with_running_cluster(
        membership.configuration, membership.members, view, fresh, changeable_addresses
    )
    if _has_old_corosync(view):
        parts = [part for part in parts if part.kind != "links"]

    leftovers = find_removed_node_leftovers(membership.configuration, membership.folders, view, membership.returning)
    # A returning node cannot join until its leftovers are gone. Those of other nodes can wait.
    parts = [part for part in leftovers if part.facts.get("back")] + parts
    return _build_change(cluster, parts or leftovers, membership.configuration, blocks_apply=bool(parts))


def _has_old_corosync(view: View) -> bool:
    """Return whether the target is known to lack corosync 3, which can change the links of a running cluster."""
    targets, name = Targets(site=None), view.description.cluster.target
    return name in targets.list_names() and targets.load(name).pve["corosync"] != 3


def _build_change(
    cluster: Cluster, parts: list[Part], corosync_conf: str, *, blocks_apply: bool
) -> ManualChange | None:
    """Return the change that consists of these parts, or None if they have no steps."""
    network_steps = {node.name: _get_network_step(node) for node in cluster.nodes}
    steps = list(chain.from_iterable(build_change_steps(parts, network_steps)))
    if not steps:
        return None

    adds_link = any(step.kind == "reach" for step in steps)
    leaving = [part for part in parts if part.kind == "leaves" and not part.facts["back"]]
    # An unchanged upload keeps its date. For a second replacement, change.sh must be newer than the last join.
    stamp = f"# Written for the corosync.conf with the checksum {hashlib.sha256(corosync_conf.encode()).hexdigest()}\n"
    return ManualChange(
        script=(render_change_script(cluster.name, parts, steps) + stamp).encode(),
        removed_nodes=tuple(part.facts["node"] for part in leaving),
        blocks_apply=blocks_apply,
        network_steps=network_steps if adds_link else {},
        readdressed_nodes=tuple(step.node for step in steps if step.kind == "readdress"),
    )


def _get_network_step(node: Node) -> str:
    """Return the step of the node's script that configures its addresses."""
    return "bridge" if b"\nstep_bridge()" in node.script else "address"


def deliver_manual_change(change: ManualChange, members: Sequence[Node]) -> str:
    """Copy change.sh to the members and to the nodes that leave. Return its output, or "" if no step is left."""
    for node in members:
        node.upload(_CHANGE_SCRIPT, change.script)
        if node.name in change.readdressed_nodes:
            node.upload_script()

    result = members[0].ssh.run(build_remote_command("change", file=_CHANGE_SCRIPT))
    if result.status == 0:
        return ""
    instructions = result.out.partition("pvegen-change\n")[2].rstrip()
    if not instructions:
        raise run_error("command_failed", node=members[0].name, why=result.err.strip())
    if not change.blocks_apply:
        return instructions

    paragraphs = [instructions]
    for name in change.removed_nodes:
        is_copied = _forward_file(members[0], name, _CHANGE_SCRIPT)
        if not is_copied:
            paragraphs.append(run_message("carry", node=name, member=members[0].name, file=_CHANGE_SCRIPT))
    return "\n\n".join(paragraphs)


def refuse_second_cluster(cluster: Cluster, members: Sequence[Node]) -> None:
    """Raise UserError if one of these nodes is already in the cluster that the first node is about to create."""
    for member in members:
        if _parse_cluster_name(_read_membership(member).configuration) == cluster.name:
            raise run_error("second_cluster", first=cluster.names[0], member=member.name, cluster=cluster.name)


def list_offline_members(member: Node) -> list[str]:
    """Return the other members that this one sees as offline."""
    nodes = json.loads(_read_membership(member).members or "{}").get("nodelist", {})
    return [name for name, state in nodes.items() if name != member.name and not state.get("online")]


class _Membership(NamedTuple):
    """A member's view of its cluster.

    - `configuration`, `members`: the texts of corosync.conf and of the JSON file .members, both in /etc/pve.
    - `folders`: the names in /etc/pve/nodes.
    - `returning`: the fresh nodes for whose name an earlier machine has left a certificate or a Ceph daemon.
    """

    configuration: str
    members: str
    folders: list[str]
    returning: list[str]


def _read_membership(member: Node, fresh: Collection[str] = (), *, has_ceph: bool = False) -> _Membership:
    result = member.ssh.run(build_remote_command("members", arguments=sorted(fresh), has_ceph=int(has_ceph)))
    if result.status:
        raise run_error("command_failed", node=member.name, why=result.err.strip())
    # The output has four sections, each after a heading line "pvegen-NAME".
    configuration, _, rest = result.out.partition("pvegen-cluster\n")[2].partition("pvegen-members\n")
    members, _, rest = rest.partition("pvegen-folders\n")
    folders, _, returning = rest.partition("pvegen-returning\n")
    return _Membership(configuration, members, folders.split(), returning.split())


def _parse_cluster_name(configuration: str) -> str:
    return parse_corosync_conf([*map(str.strip, configuration.splitlines())]).name


def _forward_file(member: Node, node: str, path: str) -> bool:
    """Copy a file from a member to a node that leaves, whose address the build lacks. Return whether that worked."""
    folder, _, name = path.rpartition("/")
    return member.ssh.run(build_remote_command("forward", node=node, file=path, folder=folder, name=name)).status == 0
