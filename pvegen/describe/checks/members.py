"""Checks cluster membership: join order, node IDs and votes.

The first node creates the cluster. Each other node joins through a member, which its key `joins` can name. `node.node`
is the [[node]] table as written. `context.is_valid` is false for a key that already has an error.
"""

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.checks.cycles import find_cycles
from pvegen.describe.derivation.views import NodeView, sort_nodes_in_run_order
from pvegen.document.source import Path
lazy from pvegen.support.spelling import find_closest_match


def check_membership(context: CheckContext) -> None:
    """Check that the cluster can be formed with the described joins, node IDs and votes."""
    nodes = context.view.nodes
    if not context.is_valid(("node",)) or not nodes:
        return
    _check_members_to_join_through(context)
    _check_node_ids(context)
    _check_quorum_votes(context)


def _list_vote_counts(nodes: list[NodeView]) -> list[int]:
    return [1 if node.node.votes is None else node.node.votes for node in nodes]


def _check_members_to_join_through(context: CheckContext) -> None:
    nodes = context.view.nodes
    by_name = {node.name: node for node in nodes}
    # A node with an invalid name may be the intended member, unless it is the joining node itself.
    unnamed = [node for node in nodes if not context.is_valid((*node.path, "name"))]
    for node in nodes:
        path: Path = (*node.path, "joins")
        member = node.node.joins
        if member is None or not context.is_valid(path):
            continue
        if node.creates:
            context.report("first_node_joins", path, underline="key", value=node.name)
        elif member.lower() == node.name.lower():
            context.report("node_joins_itself", path, value=node.name)
        elif member not in by_name and all(other is node for other in unnamed):
            _report_unknown_member(context, path, member, [peer.name for peer in nodes if peer is not node])
    _check_join_cycles(context, by_name)


def _report_unknown_member(context: CheckContext, path: Path, member: str, names: list[str]) -> None:
    near = find_closest_match(member, names)
    if near is None:
        context.report("join_through_unknown_node", path, value=member, known=names[:10])
    else:
        context.report("join_through_misspelled_node", path, value=member, nearest=near)


def _check_join_cycles(context: CheckContext, by_name: dict[str, NodeView]) -> None:
    """Report circular join orders, such as node A joining the cluster through B while B joins through A."""
    joins = {name: [node.member] for name, node in by_name.items() if node.member and not node.creates}
    for names in find_cycles(joins):
        paths = [(*by_name[name].path, "joins") for name in names]
        if len(names) > 1 and context.is_valid(*paths):
            context.report("join_cycle", paths[0], circle=" -> ".join([*names, names[0]]))


def _check_node_ids(context: CheckContext) -> None:
    """Check that explicit node IDs are unique, and that pvecm will not have assigned them to an earlier node."""
    first: dict[int, Path] = {}
    paths: list[Path] = [(*node.path, "nodeid") for node in context.view.nodes]
    for node, path in zip(context.view.nodes, paths, strict=True):
        if node.node.nodeid is not None and context.is_valid(path):
            context.check_unique(first, node.node.nodeid, path, "duplicate_node_id")

    has_duplicates = len(first) < sum(node.node.nodeid is not None for node in context.view.nodes)
    if context.is_valid(*paths) and not has_duplicates:
        _check_ids_not_already_assigned(context)


def _check_ids_not_already_assigned(context: CheckContext) -> None:
    taken: dict[int, NodeView] = {}
    free = 1
    for node in sort_nodes_in_run_order(context.view.nodes):
        number = node.node.nodeid
        if number is None:
            while free in taken:
                free += 1
            number = free
        if number in taken:
            context.report("node_id_already_assigned", (*node.path, "nodeid"), value=number, node=taken[number].name)
            return
        taken[number] = node


def _check_quorum_votes(context: CheckContext) -> None:
    nodes = context.view.nodes
    paths: list[Path] = [(*node.path, "votes") for node in nodes]
    if not context.is_valid(*paths):
        return
    votes = _list_vote_counts(nodes)
    if votes[0] == 0:
        context.report("first_node_without_vote", paths[0], node=nodes[0].name)
        return
    total = sum(votes)
    for node, node_votes, path in zip(nodes, votes, paths, strict=True):
        if len(nodes) > 2 and node_votes * 2 >= total:
            context.report("node_with_half_of_votes", path, node=node.name, value=node_votes, total=total)
