"""Runs one action of the node scripts on the nodes of a cluster, and collects the results.

A run has these stages: log in (`session_logins`), refuse unsafe joins (`newcomers`), check the saved plans, look for
manual steps, and run the scripts (`node_runner`).
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from pvegen.messages.errors import UserError
from pvegen.node_output.receipts.parser import Receipt
from pvegen.remote import run_message
from pvegen.remote.advice import Advice
from pvegen.remote.change import (
    ManualChange,
    deliver_manual_change,
)
from pvegen.remote.monitor import Monitor, RoutineMessage
from pvegen.remote.newcomers import check_newcomers
from pvegen.remote.node_runner import NodeRunner
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.parallel import run_parallel
from pvegen.remote.session_logins import OUTSIDE_CLUSTER, SessionLogins
from pvegen.remote.session_output import SessionOutput
from pvegen.remote.session_request import (
    Request,
    count_parallel_jobs,
)
from pvegen.remote.ssh import LOST, DryRunSsh


class PlansRefused(UserError):
    """The plans of these nodes are out of date, so no node was applied."""

    def __init__(self, nodes: Sequence[str]) -> None:
        super().__init__(run_message("plans_refused", nodes=", ".join(nodes)))
        self.nodes = nodes


class InstallationNeeded(Exception):
    """No script has run, because Proxmox VE must first be installed on these nodes."""

    def __init__(self, nodes: Sequence[str]) -> None:
        super().__init__(*nodes)
        self.nodes = nodes


def group_nodes_for_apply(nodes: Sequence[Node]) -> list[list[Node]]:
    """Return the nodes in batches. Consecutive nodes with empty plans share one, and any other node has its own.

    The first node always runs alone: it updates pvegen's state files in /etc/pve, which have no lock.
    """
    batches = [[nodes[0]]]
    was_empty = False
    for node in nodes[1:]:
        is_empty = node.plan is not None and not node.plan.changes
        if is_empty and was_empty:
            batches[-1].append(node)
        else:
            batches.append([node])
        was_empty = is_empty
    return batches


class Session:
    """Runs one script action, such as apply, on selected nodes of a cluster over ssh.

    - `action`: apply, check, plan, verify, or status, which only fetches receipts.
    - `options`: passed to the scripts.
    - `ask_password`: returns the root password for nodes that join through the API.
    - `marker_folder`: a local folder that records where an apply is running, in case this process is killed.
    - `advice`: converts the commands that the scripts suggest.
    - `monitor`: receives the output, which is otherwise printed.

    After `run`, the attributes `statuses`, `receipts` and `plans` hold each node's results. `manual_steps` holds the
    output of change.sh if the cluster needs manual steps, and `is_blocked` says that the scripts must wait for them.
    `unreachable` names the nodes whose login failed.
    """

    def __init__(
        self,
        cluster: Cluster,
        nodes: Sequence[Node],
        action: str,
        options: Sequence[str],
        ask_password: Callable[[], str],
        marker_folder: Path | None = None,
        advice: Advice | None = None,
        monitor: Monitor | None = None,
    ) -> None:
        self.advice = advice or Advice()
        self._ask_password = ask_password
        self._request = Request(cluster, nodes, action, options, marker_folder)
        self._output = SessionOutput(self._request.nodes_by_name, self.advice, monitor)
        self._logins = SessionLogins(self._request, self._output)
        self._runner = NodeRunner(self._request, self._logins, self._output)

        self.success_statuses = self._request.success_statuses
        self.statuses, self.receipts, self.plans = self._runner.statuses, self._runner.receipts, self._runner.plans
        self.unreachable = self._logins.unreachable
        self.manual_steps = ""
        self.is_blocked = False

    def run(
        self,
        jobs: int,
        *,
        needs_all: bool = False,
        checks_plans: bool = True,
        may_install: bool = False,
        apply_follows: bool = False,
    ) -> bool:
        """Run the script action on the nodes, `jobs` at a time, and return whether it succeeded on all.

        During apply, only consecutive nodes with empty plans run together, and none is started after a failure.

        - `needs_all`: an unreachable node raises UserError before any script starts, as it always does for apply.
        - `checks_plans`: apply checks all plans before the first node starts. Each script checks its own in any case.
        - `may_install`: nodes without Proxmox VE raise InstallationNeeded. Otherwise their scripts refuse.
        - `apply_follows`: a plan that would give back removed access is refused, as its apply would be.
        """
        self._runner.apply_follows = apply_follows
        try:
            nodes = self._logins.find_reachable_nodes(needs_all=needs_all or self._request.action == "apply")
            self.statuses.update(dict.fromkeys(self.unreachable, LOST))
            uninstalled = [node.name for node in nodes if self._logins.by_node[node.name].needs_installation]
            if may_install and uninstalled:
                raise InstallationNeeded(uninstalled)
            if self._request.action in ("plan", "apply") and not isinstance(nodes[0].ssh, DryRunSsh):
                check_newcomers(nodes, self._request, self._logins, self._output)

            if self._request.action == "apply" and checks_plans and any(node.plan for node in nodes):
                self._check_plans(nodes)
            if self._request.action == "apply" and "--only" not in self._request.options:
                may_continue = self._prepare_manual_change(nodes)
                if not may_continue:
                    return False

            if any(self._logins.is_joining_through_api(node) for node in nodes):
                self._runner.password_line = f"{self._ask_password()}\n".encode()
            self._run_on_nodes(nodes, jobs)
            return all(self.statuses.get(node.name) in self._request.success_statuses for node in self._request.nodes)
        finally:
            self._request.disconnect_all()

    def parse_receipts(self) -> dict[str, Receipt]:
        """Return the valid receipts of this run, by node."""
        return self._runner.parse_receipts()

    def list_login_errors(self) -> list[str]:
        """Return the reason for each unreachable node."""
        return [
            self._logins.by_node[node.name].error
            for node in self._request.cluster.nodes
            if node.name in self.unreachable
        ]

    def advise_replacement(self) -> list[str]:
        """Return the line that says how to replace an unreachable node, or none if they all reject the key."""
        is_running = [self._logins.by_node[name].is_root_key_rejected for name in self.unreachable]
        return [] if all(is_running) else [run_message("replace_node")]

    def explain_omitted_newcomers(self, advised: Sequence[str]) -> list[str]:
        """Return the line that says why a command for the advised nodes lacks the selected nodes that are to join."""
        omitted = [node.name for node in self._request.nodes if node.name not in advised]
        newcomers = [name for name in omitted if self._logins.by_node[name].state in OUTSIDE_CLUSTER]
        return [run_message("join_waits", nodes=", ".join(newcomers))] if newcomers else []

    def list_reachable_members(self) -> list[str]:
        """Return the selected nodes that have accepted the login and are in a cluster."""
        return [node.name for node in self._logins.list_nodes_in_state("member") if node in self._request.nodes]

    def find_manual_change(self) -> ManualChange | None:
        """Return the manual steps that the running cluster needs, if any. It changes nothing, and may follow `run`."""
        return self._logins.find_manual_change()

    def deliver_manual_change(self, change: ManualChange) -> str:
        """Copy change.sh to the members after `run`, and return its output, or "" if no step is left."""
        members = [replace(node, ssh=node.ssh.renew()) for node in self._logins.list_nodes_in_state("member")]
        return deliver_manual_change(change, members)

    def _prepare_manual_change(self, nodes: Sequence[Node]) -> bool:
        """Check whether the running cluster needs manual steps first, and return True if the scripts can run now.

        If manual steps are needed, copy change.sh to the members, and configure the addresses of any new corosync link.
        """
        members, change = self._logins.list_nodes_in_state("member"), self.find_manual_change()
        if change is None:
            return True

        for node in members:
            if change.network_steps and node in nodes:
                succeeded = self._runner.run_on_node(node, ["--only", change.network_steps[node.name]])
                if not succeeded:
                    return False

        self.manual_steps = deliver_manual_change(change, members)
        self.is_blocked = change.blocks_apply and bool(self.manual_steps)
        return not self.is_blocked

    def _check_plans(self, nodes: Sequence[Node]) -> None:
        """Raise PlansRefused if any node's saved plan is out of date. This is checked before any node is modified."""
        refused: list[str] = []
        messages: dict[str, str] = {}

        def check_plan(node: Node) -> bool:
            refusal = self._runner.check_plan(node)
            if refusal is not None:
                refused.append(node.name)
                messages[node.name] = refusal
            elif node.plan and not isinstance(node.ssh, DryRunSsh):
                messages[node.name] = RoutineMessage(run_message("plan_valid", code=node.plan.code))
            return True

        run_parallel(check_plan, nodes, count_parallel_jobs(nodes), self._runner.stop_scripts)
        for node in nodes:
            if node.name in messages:
                self._output.make_node_printer(node)(messages[node.name])
        if refused:
            raise PlansRefused([node.name for node in nodes if node.name in refused])

    def _run_on_nodes(self, nodes: Sequence[Node], jobs: int) -> None:
        """Run the action on the nodes. Their output and results are in the nodes' order, whichever ends first."""
        names = [node.name for node in nodes]
        is_apply = self._request.action == "apply"
        if not is_apply:
            self._output.print_in_order(names, merges="--quiet" in self._request.options)

        def run_on_node(node: Node) -> bool:
            try:
                return self._runner.run_on_node(node)
            finally:
                self._output.finish_node(node.name, self.statuses.get(node.name))

        batches = group_nodes_for_apply(nodes) if is_apply else [list(nodes)]
        try:
            for batch in batches:
                may_continue = run_parallel(run_on_node, batch, jobs, self._runner.stop_scripts)
                if not may_continue:
                    break
        finally:
            self._output.flush(names)

        for results in (self.statuses, self.receipts, self.plans):
            _sort_by_node(results, self._request.cluster)


def _sort_by_node(results: dict[str, Any], cluster: Cluster) -> None:
    """Put the results into the order of the cluster's nodes."""
    for node in cluster.nodes:
        if node.name in results:
            results[node.name] = results.pop(node.name)
