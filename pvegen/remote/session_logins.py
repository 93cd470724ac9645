"""Logs in to the nodes of a session, and answers questions about their membership.

A login finds a node's state: "member" of a cluster, "new" (never in one) or "standalone".
"""

from dataclasses import replace

from pvegen.messages.errors import UserError
from pvegen.remote import run_message
from pvegen.remote.address_change import retry_at_old_addresses
from pvegen.remote.change import (
    ManualChange,
    find_manual_change,
)
from pvegen.remote.login import Login, check_login, explain_failed_logins
from pvegen.remote.nodes import Node, includes_join
from pvegen.remote.parallel import run_parallel
from pvegen.remote.session_output import SessionOutput
from pvegen.remote.session_request import (
    NEW_CLUSTER,
    Request,
    count_parallel_jobs,
)

OUTSIDE_CLUSTER = ("new", "standalone")


class SessionLogins:
    """The logins of one session. `unreachable` names the needed nodes whose login has failed."""

    def __init__(self, request: Request, output: SessionOutput) -> None:
        self.by_node: dict[str, Login] = {}
        self.unreachable: set[str] = set()
        self._unselected: list[Login] = []
        self._request, self._output = request, output

    def find_reachable_nodes(self, *, needs_all: bool) -> list[Node]:
        """Return the selected nodes to which root can log in.

        Raises UserError if there is none, or with `needs_all` if any node that the action needs is unreachable.
        """
        nodes = self._log_in()
        needed = {node.name for node in self._request.nodes}
        needed |= {node.joins for node in self._request.nodes if self.is_about_to_join(node)}
        failed = [self.by_node[node.name] for node in nodes if node.name in needed and self.by_node[node.name].error]
        self.unreachable.update(login.node.name for login in failed)
        if failed and (needs_all or len(failed) == len(self._request.nodes)):
            raise UserError(explain_failed_logins(failed))

        for login in failed:
            print_line = self._output.make_node_printer(login.node)
            print_line(login.error)
            if login.is_root_key_rejected:
                print_line(run_message("keys_unavailable"))
        return [node for node in self._request.nodes if not self.by_node[node.name].error]

    def _log_in(self) -> list[Node]:
        """Test the logins to the selected nodes, and to the members through which they join. Return all of those."""
        join_members = {node.joins for node in self._request.nodes if self._request.action == "apply"}
        nodes = [
            node for node in self._request.cluster.nodes if node in self._request.nodes or node.name in join_members
        ]

        def log_in(node: Node) -> bool:
            marker = self._request.get_running_marker_path(node)
            may_be_joining = marker is not None and marker.exists()
            self.by_node[node.name] = check_login(
                node, self._output.make_node_printer(node), may_be_joining=may_be_joining
            )
            return True

        run_parallel(log_in, nodes, count_parallel_jobs(nodes), self._request.disconnect_all)
        # A single step does not wait for the manual steps of an address change.
        if "--only" not in self._request.options:
            self.by_node |= retry_at_old_addresses(
                [self.by_node[node.name] for node in nodes],
                lambda node: check_login(node, self._output.make_node_printer(node), may_be_joining=False),
            )
        self._output.finish_logins()
        return nodes

    def log_in_to_unselected_nodes(self) -> list[Login]:
        """Return the logins of the nodes that this run does not use, and keep those of members."""
        unselected = [node for node in self._request.cluster.nodes if node.name not in self.by_node]
        logins: dict[str, Login] = {}

        def log_in(node: Node) -> bool:
            logins[node.name] = check_login(node, lambda _: None, may_be_joining=False)
            return True

        run_parallel(log_in, unselected, len(unselected), self._request.disconnect_all)
        self.by_node |= {name: login for name, login in logins.items() if login.state == "member"}
        self._unselected = [logins[node.name] for node in unselected]
        return self._unselected

    def list_nodes_in_state(self, state: str) -> list[Node]:
        """Return the nodes whose login has found this state, such as "member"."""
        logins = (self.by_node.get(node.name) for node in self._request.cluster.nodes)
        return [login.node for login in logins if login and login.state == state]

    def are_all_outside_cluster(self) -> bool:
        """Return whether the logins have shown for every described node that it is in no cluster."""
        logins = (*self.by_node.values(), *self._unselected)
        outside = {login.node.name for login in logins if login.state in OUTSIDE_CLUSTER}
        return outside == self._request.nodes_by_name.keys()

    def is_about_to_join(self, node: Node) -> bool:
        """Return whether this run will join the node to the cluster."""
        return self._request.action == "apply" and bool(node.joins) and self.by_node[node.name].state != "member"

    def is_joining_through_api(self, node: Node) -> bool:
        """Return whether this run will join the node through the API, which needs the root password."""
        request = self._request
        return self.is_about_to_join(node) and request.cluster.join == "api" and includes_join(request.options)

    def find_manual_change(self) -> ManualChange | None:
        """Return the manual steps that the running cluster needs, if any. It changes nothing."""
        members = self.list_nodes_in_state("member")
        if not members:
            return None
        # The first node is about to create a new cluster, so that of the other members does not matter.
        if NEW_CLUSTER in self._request.options and members[0].joins:
            return None
        fresh = {node.name for node in self.list_nodes_in_state("new")}
        return find_manual_change(self._request.cluster, replace(members[0], ssh=members[0].ssh.renew()), fresh)
