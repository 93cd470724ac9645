"""Runs one action of the node scripts on the nodes of a cluster, and collects the results.

A run has these stages: log in, refuse unsafe joins, check the saved plans, look for manual steps, and run the scripts.

- A login finds a node's state: "member" of a cluster, "new" (never in one) or "standalone".
- A newcomer is a node outside the cluster. It joins through the member `node.joins`, or else creates the cluster.
- A receipt is the result file of one script.
- A trial is a change that the script reverts unless a new login from the workstation succeeds.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise
from pathlib import Path

from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError
from pvegen.node_output.plans.parser import SavedPlan, parse_plan
from pvegen.node_output.receipts.parser import BrokenReceipt, Receipt, parse_receipt
from pvegen.remote import run_error, run_message
from pvegen.remote.address_change import retry_at_old_addresses
from pvegen.remote.advice import Advice
from pvegen.remote.applied_state import save_applied_state
from pvegen.remote.change import (
    ManualChange,
    deliver_manual_change,
    find_manual_change,
    list_offline_members,
    refuse_second_cluster,
)
from pvegen.remote.clones import refuse_clones
from pvegen.remote.firewall import TRIAL_MARKER, confirm_firewall_change
from pvegen.remote.join_access import grant_temporary_ssh_access
from pvegen.remote.login import Login, check_login, explain_failed_logins
from pvegen.remote.login_trial import LOGIN_TRIAL_MARKER, LoginTrials
from pvegen.remote.monitor import Monitor, RoutineMessage
from pvegen.remote.node_printer import NodePrinter
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.ordered_output import OrderedOutput
from pvegen.remote.parallel import run_parallel
from pvegen.remote.removed_access import format_removed_access
from pvegen.remote.script_run import RunLostError, ScriptRun, fetch_last_receipt
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import LOST, DryRunSsh
from pvegen.support.wrapping import print_wrapped

# The `fingerprint` action prints this as a line for the description.
_FINGERPRINT = re.compile(r'^fingerprint = "(?P<value>[0-9A-F:]{95})"$', re.MULTILINE)
CHANGES_PENDING = 2
"""The exit status with which a node script reports pending changes."""
_CHECK_STATUSES = (0, CHANGES_PENDING)
REFUSED = 78
"""The exit status of a node script that has refused, and has changed nothing."""
# A usage error and a refusal. The script always prints their reason.
_REFUSAL_STATUSES = (64, REFUSED)
_NEW_CLUSTER = "--new-cluster"
_OUTSIDE_CLUSTER = ("new", "standalone")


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


def _count_parallel_jobs(nodes: Sequence[Node]) -> int:
    """Return how many of the nodes are contacted at once. A dry run prints its commands in order."""
    return 1 if isinstance(nodes[0].ssh, DryRunSsh) else len(nodes)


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
        self.statuses: dict[str, int] = {}
        self.receipts: dict[str, bytes] = {}
        self.plans: dict[str, SavedPlan] = {}
        self.manual_steps = ""
        self.is_blocked = False
        self.unreachable: set[str] = set()
        self.advice = advice or Advice()
        self.success_statuses = _CHECK_STATUSES if action in ("check", "plan") else (0,)

        self._cluster, self._nodes, self._action, self._options = cluster, nodes, action, options
        self._ask_password, self._password = ask_password, b""
        self._marker_folder, self._monitor = marker_folder, monitor

        self._nodes_by_name = {node.name: node for node in cluster.nodes}
        self._logins: dict[str, Login] = {}
        self._active_runs: dict[str, ScriptRun] = {}
        self._login_trials = {node.name: LoginTrials(node.ssh) for node in nodes}
        self._output = OrderedOutput(NodePrinter(self._nodes_by_name, merges=False))
        self._is_stopped = self._apply_follows = False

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
        self._apply_follows = apply_follows
        try:
            nodes = self._find_reachable_nodes(needs_all=needs_all or self._action == "apply")
            uninstalled = [node.name for node in nodes if self._logins[node.name].needs_installation]
            if may_install and uninstalled:
                raise InstallationNeeded(uninstalled)
            if self._action in ("plan", "apply") and not isinstance(nodes[0].ssh, DryRunSsh):
                self._check_newcomers(nodes)

            if self._action == "apply" and checks_plans and any(node.plan for node in nodes):
                self._check_plans(nodes)
            if self._action == "apply" and "--only" not in self._options:
                may_continue = self._prepare_manual_change(nodes)
                if not may_continue:
                    return False

            if any(self._is_joining_through_api(node) for node in nodes):
                self._password = f"{self._ask_password()}\n".encode()
            self._run_on_nodes(nodes, jobs)
            return all(self.statuses.get(node.name) in self.success_statuses for node in self._nodes)
        finally:
            self._disconnect_all()

    def parse_receipts(self) -> dict[str, Receipt]:
        """Return the valid receipts of this run, by node."""
        receipts = {}
        for name, data in self.receipts.copy().items():  # nodes that run together add theirs meanwhile
            with contextlib.suppress(BrokenReceipt):
                receipts[name] = parse_receipt(name, data)
        return receipts

    def list_login_errors(self) -> list[str]:
        """Return the reason for each unreachable node."""
        return [self._logins[node.name].error for node in self._cluster.nodes if node.name in self.unreachable]

    def advise_replacement(self) -> list[str]:
        """Return the line that says how to replace an unreachable node, or none if they all reject the key."""
        is_running = [self._logins[name].is_root_key_rejected for name in self.unreachable]
        return [] if all(is_running) else [run_message("replace_node")]

    def explain_omitted_newcomers(self, advised: Sequence[str]) -> list[str]:
        """Return the line that says why a command for the advised nodes lacks the selected nodes that are to join."""
        omitted = [node.name for node in self._nodes if node.name not in advised]
        newcomers = [name for name in omitted if self._logins[name].state in _OUTSIDE_CLUSTER]
        return [run_message("join_waits", nodes=", ".join(newcomers))] if newcomers else []

    def list_reachable_members(self) -> list[str]:
        """Return the selected nodes that have accepted the login and are in a cluster."""
        return [node.name for node in self._list_nodes_in_state("member") if node in self._nodes]

    def find_manual_change(self) -> ManualChange | None:
        """Return the manual steps that the running cluster needs, if any. It changes nothing, and may follow `run`."""
        members = self._list_nodes_in_state("member")
        if not members:
            return None
        # The first node is about to create a new cluster, so that of the other members does not matter.
        if _NEW_CLUSTER in self._options and members[0].joins:
            return None
        fresh = {node.name for node in self._list_nodes_in_state("new")}
        return find_manual_change(self._cluster, replace(members[0], ssh=members[0].ssh.renew()), fresh)

    def deliver_manual_change(self, change: ManualChange) -> str:
        """Copy change.sh to the members after `run`, and return its output, or "" if no step is left."""
        members = [replace(node, ssh=node.ssh.renew()) for node in self._list_nodes_in_state("member")]
        return deliver_manual_change(change, members)

    def _check_newcomers(self, nodes: Sequence[Node]) -> None:
        """Find the members if one of these nodes is in no cluster.

        Raises UserError if it would create a second cluster, is a clone, or would join while a member is offline.
        """
        newcomers = [node for node in nodes if self._logins[node.name].state in _OUTSIDE_CLUSTER]
        only_step = dict(pairwise(self._options)).get("--only")  # the word after the option
        if not newcomers or only_step not in (None, "create"):
            return
        if _NEW_CLUSTER in self._options:
            refuse_clones(members=[], newcomers=newcomers)
            return

        unselected = []
        if not self._list_nodes_in_state("member"):
            unselected = self._log_in_to_unselected_nodes()
        members = self._list_nodes_in_state("member")

        creates_cluster = not newcomers[0].joins
        if creates_cluster:
            refuse_second_cluster(self._cluster, members)
            newcomers += [login.node for login in unselected if login.state in _OUTSIDE_CLUSTER]
            if unknown := [login.node.name for login in unselected if login.error and not login.is_unreachable]:
                self._make_node_printer(newcomers[0])(run_message("membership_unknown", nodes=", ".join(unknown)))
        elif members:
            self._refuse_join_with_offline_members(members, newcomers)
        if len(members) + len(newcomers) > 1:
            refuse_clones(members, newcomers)

    def _log_in_to_unselected_nodes(self) -> list[Login]:
        """Return the logins of the nodes that this run does not use, and keep those of members."""
        unselected = [node for node in self._cluster.nodes if node.name not in self._logins]
        logins: dict[str, Login] = {}

        def log_in(node: Node) -> bool:
            logins[node.name] = check_login(node, lambda _: None, may_be_joining=False)
            return True

        run_parallel(log_in, unselected, len(unselected), self._disconnect_all)
        self._logins |= {name: login for name, login in logins.items() if login.state == "member"}
        return [logins[node.name] for node in unselected]

    def _refuse_join_with_offline_members(self, members: Sequence[Node], newcomers: Sequence[Node]) -> None:
        """Raise UserError if a member is offline. Manual steps, which may remove it, have their own advice."""
        joining = [node.name for node in newcomers]
        offline = [name for name in list_offline_members(members[0]) if name not in joining]
        if not offline:
            return
        change = self.find_manual_change()
        if change is None or not change.blocks_apply:
            selection = " ".join(f"--node {node.name}" for node in members if node.name not in offline)
            raise run_error("join_offline", nodes=", ".join(joining), offline=", ".join(offline), selection=selection)

    def _are_all_outside_cluster(self) -> bool:
        """Return whether the logins have shown for every described node that it is in no cluster."""
        outside = {name for name, login in self._logins.items() if login.state in _OUTSIDE_CLUSTER}
        return outside == self._nodes_by_name.keys()

    def _list_script_options(self, node: Node) -> list[str]:
        """Return the options for a node's script. That of a joining node rejects --new-cluster."""
        return [option for option in self._options if option != _NEW_CLUSTER or not node.joins]

    def _format_returns(self, node: Node) -> str:
        """Return the removed users, keys and permissions that the script may restore: they were described again."""
        entries = self._logins[node.name].removed_access
        if not entries or self._action == "verify" or not self._cluster.find_returns:
            return ""
        return format_removed_access(self._cluster.find_returns(node.name, entries))

    def _find_reachable_nodes(self, *, needs_all: bool) -> list[Node]:
        """Return the selected nodes to which root can log in.

        Raises UserError if there is none, or with `needs_all` if any node that the action needs is unreachable.
        """
        nodes = self._log_in()
        needed = {node.name for node in self._nodes}
        needed |= {node.joins for node in self._nodes if self._is_about_to_join(node)}
        failed = [self._logins[node.name] for node in nodes if node.name in needed and self._logins[node.name].error]
        self.unreachable = {login.node.name for login in failed}
        if failed and (needs_all or len(failed) == len(self._nodes)):
            raise UserError(explain_failed_logins(failed))

        for login in failed:
            self.statuses[login.node.name] = LOST
            print_line = self._make_node_printer(login.node)
            print_line(login.error)
            if login.is_root_key_rejected:
                print_line(run_message("keys_unavailable"))
        return [node for node in self._nodes if not self._logins[node.name].error]

    def _log_in(self) -> list[Node]:
        """Test the logins to the selected nodes, and to the members through which they join. Return all of those."""
        join_members = {node.joins for node in self._nodes if self._action == "apply"}
        nodes = [node for node in self._cluster.nodes if node in self._nodes or node.name in join_members]

        def log_in(node: Node) -> bool:
            marker = self._get_running_marker_path(node)
            may_be_joining = marker is not None and marker.exists()
            self._logins[node.name] = check_login(node, self._make_node_printer(node), may_be_joining=may_be_joining)
            return True

        run_parallel(log_in, nodes, _count_parallel_jobs(nodes), self._disconnect_all)
        # A single step does not wait for the manual steps of an address change.
        if "--only" not in self._options:
            self._logins |= retry_at_old_addresses(
                [self._logins[node.name] for node in nodes],
                lambda node: check_login(node, self._make_node_printer(node), may_be_joining=False),
            )
        if self._monitor:
            self._monitor.finish_logins()
        return nodes

    def _check_plans(self, nodes: Sequence[Node]) -> None:
        """Raise PlansRefused if any node's saved plan is out of date. This is checked before any node is modified."""
        refused: list[str] = []
        messages: dict[str, str] = {}

        def check_plan(node: Node) -> bool:
            output: list[str] = []
            try:
                with self._create_interruptible_script_run(node, output.append) as run:
                    node.upload_script()
                    arguments = [node.script_path, "check", *self._list_script_options(node), *node.plan_options]
                    status = run.run(arguments, returns=self._format_returns(node), apply_follows=True)
                    run.finish()
            except (UserError, RunLostError) as error:
                status = 1
                output.append(str(error))
            if status not in _CHECK_STATUSES:
                refused.append(node.name)
                messages[node.name] = "\n".join(output)
            elif node.plan and not isinstance(node.ssh, DryRunSsh):
                messages[node.name] = RoutineMessage(run_message("plan_valid", code=node.plan.code))
            return True

        run_parallel(check_plan, nodes, _count_parallel_jobs(nodes), self._stop_scripts)
        for node in nodes:
            if node.name in messages:
                self._make_node_printer(node)(messages[node.name])
        if refused:
            raise PlansRefused([node.name for node in nodes if node.name in refused])

    def _list_nodes_in_state(self, state: str) -> list[Node]:
        logins = (self._logins.get(node.name) for node in self._cluster.nodes)
        return [login.node for login in logins if login and login.state == state]

    def _prepare_manual_change(self, nodes: Sequence[Node]) -> bool:
        """Check whether the running cluster needs manual steps first, and return True if the scripts can run now.

        If manual steps are needed, copy change.sh to the members, and configure the addresses of any new corosync link.
        """
        members, change = self._list_nodes_in_state("member"), self.find_manual_change()
        if change is None:
            return True

        for node in members:
            if change.network_steps and node in nodes:
                succeeded = self._run_on_node(node, ["--only", change.network_steps[node.name]])
                if not succeeded:
                    return False

        self.manual_steps = deliver_manual_change(change, members)
        self.is_blocked = change.blocks_apply and bool(self.manual_steps)
        return not self.is_blocked

    def _run_on_nodes(self, nodes: Sequence[Node], jobs: int) -> None:
        """Run the action on the nodes. Their output and results are in the nodes' order, whichever ends first."""
        names = [node.name for node in nodes]
        if self._action != "apply":
            self._output = OrderedOutput(NodePrinter(self._nodes_by_name, merges="--quiet" in self._options), names)

        def run_on_node(node: Node) -> bool:
            try:
                return self._run_on_node(node)
            finally:
                self._output.finish(node.name)
                if self._monitor and node.name in self.statuses:
                    self._monitor.finish_node(node.name, self.statuses[node.name])

        batches = group_nodes_for_apply(nodes) if self._action == "apply" else [list(nodes)]
        try:
            for batch in batches:
                may_continue = run_parallel(run_on_node, batch, jobs, self._stop_scripts)
                if not may_continue:
                    break
        finally:
            self._output.finish(*names)

        order = self._nodes_by_name
        self.statuses = {name: self.statuses[name] for name in order if name in self.statuses}
        self.receipts = {name: self.receipts[name] for name in order if name in self.receipts}
        self.plans = {name: self.plans[name] for name in order if name in self.plans}

    def _run_on_node(self, node: Node, extra_options: Sequence[str] = ()) -> bool:
        """Run the action on one node, and return whether the next node may start."""
        if self._action == "status":
            self.receipts[node.name] = fetch_last_receipt(node.ssh, self._cluster.name, node.name)
            self.statuses[node.name] = 0
            return True

        node = replace(node, action=self._action)
        print_line = self._make_node_printer(node)
        try:
            with self._create_interruptible_script_run(node, print_line) as run:
                if self._is_stopped:
                    return False
                node.upload_script()
                if self._action == "plan":
                    self._generate_and_download_plan(node, run)
                else:
                    self._run_with_receipt(node, run, extra_options)
            if self._has_ended_without_result(node):
                print_line(run_message("no_result", status=self.statuses[node.name]))
        except (UserError, RunLostError) as error:
            self.statuses[node.name] = 1
            print_line(str(error))
        return self._action != "apply" or self.statuses[node.name] == 0

    def _has_ended_without_result(self, node: Node) -> bool:
        """Return whether the node's script has left no receipt to explain its failure, as when it was killed."""
        status = self.statuses[node.name]
        if (
            status in _REFUSAL_STATUSES
            or self._login_trials[node.name].is_locked_out
            or isinstance(node.ssh, DryRunSsh)
        ):
            return False
        return not self.receipts[node.name] and (status not in self.success_statuses or self._action == "verify")

    def _run_with_receipt(self, node: Node, run: ScriptRun, extra_options: Sequence[str]) -> None:
        """Run check, apply or verify, and fetch the receipt."""
        with self._grant_ssh_access_for_join(node):
            options = [
                *extra_options,
                *self._list_script_options(node),
                *node.plan_options,
                *self._build_api_join_options(node),
            ]
            arguments = [node.script_path, self._action, *options, "--receipt", node.receipt_path]
            stdin = self._password if self._is_joining_through_api(node) else b""
            with self._mark_as_running(node):
                self.statuses[node.name] = run.run(
                    arguments,
                    node.receipt_path,
                    stdin,
                    answers=self._action == "apply",
                    no_members=not node.joins and self._are_all_outside_cluster(),
                    returns=self._format_returns(node),
                )

        trials = self._login_trials[node.name]
        # Another rejected login could get the workstation banned.
        self.receipts[node.name] = b"" if trials.is_locked_out else run.finish(node.receipt_path)
        if self._action == "apply" and self.statuses[node.name] in _CHECK_STATUSES:
            self._conclude_apply(node, trials)

    def _conclude_apply(self, node: Node, trials: LoginTrials) -> None:
        """After an apply that has run to its end, prove that the node accepts logins, and save its state."""
        receipt = self.parse_receipts().get(node.name)
        # Access that remains on one node must not keep the others from revoking theirs. The receipt names it.
        if receipt and not receipt.has_failed:
            self.statuses[node.name] = 0
        trials.confirm_success(node.name, needs_new_login=receipt is None or receipt.needs_new_login)
        if receipt and not (receipt.has_failed or receipt.remaining_access or receipt.part):
            save_applied_state(node, self._cluster.name)

    def _generate_and_download_plan(self, node: Node, run: ScriptRun) -> None:
        """Run the script's `plan` action on a node, and download the plan file and the receipt, which has message IDs.

        The plan is not used after a failure, because the file on the node may be from an earlier run.
        """
        arguments = [
            node.script_path,
            "plan",
            node.plan_path,
            *self._list_script_options(node),
            "--receipt",
            node.receipt_path,
        ]
        status = self.statuses[node.name] = run.run(
            arguments, node.receipt_path, returns=self._format_returns(node), apply_follows=self._apply_follows
        )
        self.receipts[node.name] = run.finish(node.receipt_path)
        content = run.finish(node.plan_path)
        if status not in self.success_statuses or isinstance(node.ssh, DryRunSsh):
            return
        if not content:
            raise run_error("plan_not_fetched", node=node.name, path=node.plan_path)
        self.plans[node.name] = parse_plan(f"{node.name}:{node.plan_path}", content)

    @contextlib.contextmanager
    def _create_interruptible_script_run(self, node: Node, print_line: Callable[[str], None]) -> Iterator[ScriptRun]:
        """Provide a ScriptRun for a `with` block, and register it so that Ctrl+C stops the script on the node."""

        def handle_line(line: str) -> None:
            if self._action == "apply" and line.startswith(TRIAL_MARKER):
                self._confirm_firewall_change(node, line.split()[1:], print_line)
            elif self._action == "apply" and line.startswith(LOGIN_TRIAL_MARKER):
                run.send_answer(self._login_trials[node.name].answer(line))
            else:
                print_line(line)

        run = self._active_runs[node.name] = ScriptRun(node.ssh, node.name, node.checksums, handle_line)
        try:
            yield run
        finally:
            del self._active_runs[node.name]

    def _confirm_firewall_change(self, node: Node, names: Sequence[str], print_line: Callable[[str], None]) -> None:
        """Test the nodes with these names, as far as they accepted a login at the start, and confirm the change."""
        if not self._is_stopped:
            logins = [login for name, login in self._logins.items() if name in names and not login.error]
            confirm_firewall_change(node, [login.node for login in logins], print_line)

    def _get_running_marker_path(self, node: Node) -> Path | None:
        return self._marker_folder and self._marker_folder / f".{node.name}.running"

    @contextlib.contextmanager
    def _mark_as_running(self, node: Node) -> Iterator[None]:
        """Create a local marker file while apply runs on a node. The file is left behind if the outcome is unknown."""
        marker = self._get_running_marker_path(node)
        if marker is None or self._action != "apply":
            yield
            return
        marker.parent.mkdir(parents=True, exist_ok=True)
        marker.touch()
        yield
        marker.unlink(missing_ok=True)

    def _is_about_to_join(self, node: Node) -> bool:
        return self._action == "apply" and bool(node.joins) and self._logins[node.name].state != "member"

    def _is_joining_through_api(self, node: Node) -> bool:
        return self._is_about_to_join(node) and self._cluster.join == "api"

    def _build_api_join_options(self, node: Node) -> list[str]:
        """Return the script options for joining through the API: the cluster member's fingerprint and root password."""
        if not self._is_joining_through_api(node):
            return []
        member = self._nodes_by_name[node.joins]
        member.upload_script()
        result = member.ssh.run(build_remote_command("fingerprint", file=member.script_path))
        fingerprint = _FINGERPRINT.search(result.out)
        if fingerprint is None:
            raise run_error("no_fingerprint", node=node.name, member=member.name, why=(result.out + result.err).strip())
        return ["--fingerprint", fingerprint["value"], "--password-fd", "0"]

    def _grant_ssh_access_for_join(self, node: Node) -> contextlib.AbstractContextManager[None]:
        """Give a node temporary SSH access to a cluster member, if it is about to join the cluster over ssh.

        Temporary SSH keys that earlier runs left behind are removed.
        """
        if self._action != "apply":
            return contextlib.nullcontext()
        cleanup = node.ssh.run(build_remote_command("keys", "close", join_minutes=self._cluster.join_minutes))
        if cleanup.status:
            self._make_node_printer(node)(run_message("left_open", node=node.name))

        if not self._is_about_to_join(node) or self._is_joining_through_api(node) or self._cluster.trust == "keys":
            return contextlib.nullcontext()
        member = self._nodes_by_name[node.joins]
        return grant_temporary_ssh_access(node, member, self._cluster, self._make_node_printer(member))

    def _stop_scripts(self) -> None:
        """Handle the first Ctrl+C: ask the running scripts to stop, and start no others."""
        print_message = self._monitor.print_message if self._monitor else print_wrapped
        print_message(run_message("interrupted"))
        self._is_stopped = True
        for run in list(self._active_runs.values()):
            run.stop()

    def _disconnect_all(self) -> None:
        """Close all connections. Scripts on the nodes keep running."""
        for node in self._cluster.nodes:
            node.ssh.disconnect()

    def _make_node_printer(self, node: Node) -> Callable[[str], None]:
        """Return a function that prints text with the node's name in front of each line."""
        if self._monitor:
            return partial(self._monitor.add_output, node.name)

        def print_lines(text: str) -> None:
            lines = self.advice.convert(text).removeprefix(f"{node.name}: ").split("\n")
            self._output.print_lines(node.name, [escape_unprintable(line) for line in lines])

        return print_lines
