"""Refuses unsafe joins before any script runs.

A newcomer is a node outside the cluster. It joins through the member `node.joins`, or else creates the cluster.
"""

from collections.abc import Sequence
from itertools import pairwise

from pvegen.remote import run_error, run_message
from pvegen.remote.change import (
    list_offline_members,
    refuse_second_cluster,
)
from pvegen.remote.clones import refuse_clones
from pvegen.remote.nodes import Node
from pvegen.remote.session_logins import OUTSIDE_CLUSTER, SessionLogins
from pvegen.remote.session_output import SessionOutput
from pvegen.remote.session_request import (
    NEW_CLUSTER,
    Request,
)


def check_newcomers(nodes: Sequence[Node], request: Request, logins: SessionLogins, output: SessionOutput) -> None:
    """Find the members if one of these nodes is in no cluster.

    Raises UserError if it would create a second cluster, is a clone, or would join while a member is offline.
    """
    newcomers = [node for node in nodes if logins.by_node[node.name].state in OUTSIDE_CLUSTER]
    only_step = dict(pairwise(request.options)).get("--only")  # the word after the option
    if not newcomers or only_step not in (None, "create"):
        return
    if NEW_CLUSTER in request.options:
        refuse_clones(members=[], newcomers=newcomers)
        return

    unselected = []
    if not logins.list_nodes_in_state("member"):
        unselected = logins.log_in_to_unselected_nodes()
    members = logins.list_nodes_in_state("member")

    creates_cluster = not newcomers[0].joins
    if creates_cluster:
        refuse_second_cluster(request.cluster, members)
        newcomers += [login.node for login in unselected if login.state in OUTSIDE_CLUSTER]
        if unknown := [login.node.name for login in unselected if login.error and not login.is_unreachable]:
            output.make_node_printer(newcomers[0])(run_message("membership_unknown", nodes=", ".join(unknown)))
    elif members:
        _refuse_join_with_offline_members(members, newcomers, logins)
    if len(members) + len(newcomers) > 1:
        refuse_clones(members, newcomers)


def _refuse_join_with_offline_members(
    members: Sequence[Node], newcomers: Sequence[Node], logins: SessionLogins
) -> None:
    """Raise UserError if a member is offline. Manual steps, which may remove it, have their own advice."""
    joining = [node.name for node in newcomers]
    offline = [name for name in list_offline_members(members[0]) if name not in joining]
    if not offline:
        return
    change = logins.find_manual_change()
    if change is None or not change.blocks_apply:
        selection = " ".join(f"--node {node.name}" for node in members if node.name not in offline)
        raise run_error("join_offline", nodes=", ".join(joining), offline=", ".join(offline), selection=selection)
