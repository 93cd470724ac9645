"""Runs the action of a session on one node at a time, and keeps the results.

- A receipt is the result file of one script.
- A trial is a change that the script reverts unless a new login from the workstation succeeds.
"""

import contextlib
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from pvegen.messages.errors import UserError
from pvegen.node_output.plans.parser import SavedPlan, parse_plan
from pvegen.node_output.receipts.parser import BrokenReceipt, Receipt, parse_receipt
from pvegen.remote import run_error, run_message
from pvegen.remote.applied_state import save_applied_state
from pvegen.remote.firewall import TRIAL_MARKER, confirm_firewall_change
from pvegen.remote.join_access import grant_temporary_ssh_access
from pvegen.remote.login_trial import LOGIN_TRIAL_MARKER, LoginTrials
from pvegen.remote.nodes import Node
from pvegen.remote.removed_access import format_removed_access
from pvegen.remote.script_run import RunLostError, ScriptRun, fetch_last_receipt
from pvegen.remote.session_logins import SessionLogins
from pvegen.remote.session_output import SessionOutput
from pvegen.remote.session_request import (
    CHECK_STATUSES,
    REFUSED,
    Request,
)
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import DryRunSsh

# The `fingerprint` action prints this as a line for the description.
_FINGERPRINT = re.compile(r'^fingerprint = "(?P<value>[0-9A-F:]{95})"$', re.MULTILINE)
# A usage error and a refusal. The script always prints their reason.
_REFUSAL_STATUSES = (64, REFUSED)


class NodeRunner:
    """Runs node scripts. Several threads may call it, each for another node.

    - `statuses`, `receipts`, `plans`: each node's results.
    - `password_line`: the input for a script that joins through the API.
    - `apply_follows`: a plan that would give back removed access is refused, as its apply would be.
    """

    def __init__(self, request: Request, logins: SessionLogins, output: SessionOutput) -> None:
        self.statuses: dict[str, int] = {}
        self.receipts: dict[str, bytes] = {}
        self.plans: dict[str, SavedPlan] = {}
        self.password_line = b""
        self.apply_follows = False

        self._request, self._logins, self._output = request, logins, output
        self._active_runs: dict[str, ScriptRun] = {}
        self._login_trials = {node.name: LoginTrials(node.ssh) for node in request.nodes}
        self._is_stopped = False

    def parse_receipts(self) -> dict[str, Receipt]:
        """Return the valid receipts of this run, by node."""
        receipts = {}
        for name, data in self.receipts.copy().items():  # nodes that run together add theirs meanwhile
            with contextlib.suppress(BrokenReceipt):
                receipts[name] = parse_receipt(name, data)
        return receipts

    def check_plan(self, node: Node) -> str | None:
        """Return the script's output if it refuses the node's saved plan, and otherwise None."""
        output: list[str] = []
        try:
            with self._create_interruptible_script_run(node, output.append) as run:
                node.upload_script()
                arguments = [node.script_path, "check", *self._request.list_script_options(node), *node.plan_options]
                status = run.run(
                    arguments,
                    no_members=self._creates_first_cluster(node),
                    returns=self._format_returns(node),
                    apply_follows=True,
                )
                run.finish()
        except (UserError, RunLostError) as error:
            status = 1
            output.append(str(error))
        return None if status in CHECK_STATUSES else "\n".join(output)

    def run_on_node(self, node: Node, extra_options: Sequence[str] = ()) -> bool:
        """Run the action on one node, and return whether the next node may start."""
        if self._request.action == "status":
            self.receipts[node.name] = fetch_last_receipt(node.ssh, self._request.cluster.name, node.name)
            self.statuses[node.name] = 0
            return True

        node = replace(node, action=self._request.action)
        print_line = self._output.make_node_printer(node)
        try:
            with self._create_interruptible_script_run(node, print_line) as run:
                if self._is_stopped:
                    return False
                node.upload_script()
                if self._request.action == "plan":
                    self._generate_and_download_plan(node, run)
                else:
                    self._run_with_receipt(node, run, extra_options)
            if self._has_ended_without_result(node):
                print_line(run_message("no_result", status=self.statuses[node.name]))
        except (UserError, RunLostError) as error:
            self.statuses[node.name] = 1
            print_line(str(error))
        return self._request.action != "apply" or self.statuses[node.name] == 0

    def _has_ended_without_result(self, node: Node) -> bool:
        """Return whether the node's script has left no receipt to explain its failure, as when it was killed."""
        status = self.statuses[node.name]
        if (
            status in _REFUSAL_STATUSES
            or self._login_trials[node.name].is_locked_out
            or isinstance(node.ssh, DryRunSsh)
        ):
            return False
        return not self.receipts[node.name] and (
            status not in self._request.success_statuses or self._request.action == "verify"
        )

    def _run_with_receipt(self, node: Node, run: ScriptRun, extra_options: Sequence[str]) -> None:
        """Run check, apply or verify, and fetch the receipt."""
        with self._grant_ssh_access_for_join(node):
            options = [
                *extra_options,
                *self._request.list_script_options(node),
                *node.plan_options,
                *self._build_api_join_options(node),
            ]
            arguments = [node.script_path, self._request.action, *options, "--receipt", node.receipt_path]
            stdin = self.password_line if self._logins.is_joining_through_api(node) else b""
            with self._mark_as_running(node):
                self.statuses[node.name] = run.run(
                    arguments,
                    node.receipt_path,
                    stdin,
                    answers=self._request.action == "apply",
                    no_members=self._creates_first_cluster(node),
                    asked=self._request.cluster.has_question,
                    returns=self._format_returns(node),
                )

        trials = self._login_trials[node.name]
        # Another rejected login could get the workstation banned.
        self.receipts[node.name] = b"" if trials.is_locked_out else run.finish(node.receipt_path)
        if self._request.action == "apply" and self.statuses[node.name] in CHECK_STATUSES:
            self._conclude_apply(node, trials)

    def _conclude_apply(self, node: Node, trials: LoginTrials) -> None:
        """After an apply that has run to its end, prove that the node accepts logins, and save its state."""
        receipt = self.parse_receipts().get(node.name)
        # Access that remains on one node must not keep the others from revoking theirs. The receipt names it.
        if receipt and not receipt.has_failed:
            self.statuses[node.name] = 0
        trials.confirm_success(node.name, needs_new_login=receipt is None or receipt.needs_new_login)
        if receipt and not (receipt.has_failed or receipt.remaining_access or receipt.part):
            save_applied_state(node, self._request.cluster.name)

    def _generate_and_download_plan(self, node: Node, run: ScriptRun) -> None:
        """Run the script's `plan` action on a node, and download the plan file and the receipt, which has message IDs.

        The plan is not used after a failure, because the file on the node may be from an earlier run.
        """
        arguments = [
            node.script_path,
            "plan",
            node.plan_path,
            *self._request.list_script_options(node),
            "--receipt",
            node.receipt_path,
        ]
        status = self.statuses[node.name] = run.run(
            arguments,
            node.receipt_path,
            no_members=self._creates_first_cluster(node),
            returns=self._format_returns(node),
            apply_follows=self.apply_follows,
        )
        self.receipts[node.name] = run.finish(node.receipt_path)
        content = run.finish(node.plan_path)
        if status not in self._request.success_statuses or isinstance(node.ssh, DryRunSsh):
            return
        if not content:
            raise run_error("plan_not_fetched", node=node.name, path=node.plan_path)
        self.plans[node.name] = parse_plan(f"{node.name}:{node.plan_path}", content)

    def _creates_first_cluster(self, node: Node) -> bool:
        """Return whether this is the first node, and no described node is in a cluster."""
        return not node.joins and self._logins.are_all_outside_cluster()

    def _format_returns(self, node: Node) -> str:
        """Return the removed users, keys and permissions that were described again, for the script."""
        entries, cluster = self._logins.by_node[node.name].removed_access, self._request.cluster
        if not entries or self._request.action == "verify" or not cluster.find_returns:
            return ""
        leads_to_changes = self._request.action == "apply" or self.apply_follows
        is_unconfirmed = leads_to_changes and not cluster.is_plan_confirmed
        return format_removed_access(cluster.find_returns(node.name, entries), is_unconfirmed=is_unconfirmed)

    @contextlib.contextmanager
    def _create_interruptible_script_run(self, node: Node, print_line: Callable[[str], None]) -> Iterator[ScriptRun]:
        """Provide a ScriptRun for a `with` block, and register it so that Ctrl+C stops the script on the node."""

        def handle_line(line: str) -> None:
            if self._request.action == "apply" and line.startswith(TRIAL_MARKER):
                self._confirm_firewall_change(node, line.split()[1:], print_line)
            elif self._request.action == "apply" and line.startswith(LOGIN_TRIAL_MARKER):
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
            logins = [login for name, login in self._logins.by_node.items() if name in names and not login.error]
            confirm_firewall_change(node, [login.node for login in logins], print_line)

    @contextlib.contextmanager
    def _mark_as_running(self, node: Node) -> Iterator[None]:
        """Create a local marker file while apply runs on a node. The file is left behind if the outcome is unknown."""
        marker = self._request.get_running_marker_path(node)
        if marker is None or self._request.action != "apply":
            yield
            return
        marker.parent.mkdir(parents=True, exist_ok=True)
        marker.touch()
        yield
        marker.unlink(missing_ok=True)

    def _build_api_join_options(self, node: Node) -> list[str]:
        """Return the script options for joining through the API: the cluster member's fingerprint and root password."""
        if not self._logins.is_joining_through_api(node):
            return []
        member = self._request.nodes_by_name[node.joins]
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
        if self._request.action != "apply":
            return contextlib.nullcontext()
        cleanup = node.ssh.run(build_remote_command("keys", "close", join_minutes=self._request.cluster.join_minutes))
        if cleanup.status:
            self._output.make_node_printer(node)(run_message("left_open", node=node.name))

        if (
            not self._logins.is_about_to_join(node)
            or self._request.cluster.join == "api"
            or self._request.cluster.trust == "keys"
        ):
            return contextlib.nullcontext()
        member = self._request.nodes_by_name[node.joins]
        return grant_temporary_ssh_access(node, member, self._request.cluster, self._output.make_node_printer(member))

    def stop_scripts(self) -> None:
        """Handle the first Ctrl+C: ask the running scripts to stop, and start no others."""
        self._output.print_message(run_message("interrupted"))
        self._is_stopped = True
        for run in list(self._active_runs.values()):
            run.stop()
