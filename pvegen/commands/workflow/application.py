"""The sequence of `pvegen apply`: install if necessary, plan, ask, apply, set the missing secrets, and verify.

- A plan lists the changes that one node's script may make. A receipt is the result of one run on a node.
- A removal deletes an object that the description lacks. --yes approves it only with --allow-removals.
- The nodes keep a record of who has applied which settings. A stale clone is a git clone that lacks one of those
  changes, and would therefore revert it.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from pvegen.commands.secret_input import ask_for_secrets, choose_script_output
from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.deployment import Deployment, UnreachableNodes
from pvegen.commands.workflow.failures import advise_confirmation, advise_without_absent_nodes, describe_failure
from pvegen.commands.workflow.installation import Installation, get_installation_plan_file
from pvegen.commands.workflow.manual_steps import find_blocking_change, print_manual_steps
from pvegen.commands.workflow.planning import load_reviewed_plans, print_summary
from pvegen.commands.workflow.records import ClusterRecords, warn_on_failure
from pvegen.commands.workflow.verification import verify_nodes
from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.node_output.plans.change_lines import name_removal
from pvegen.node_output.plans.effects import count_irreversible_removals
from pvegen.node_output.plans.parser import SavedPlan
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.secret_kinds import get_secret_kind
from pvegen.pull import pull_message
from pvegen.pull.report import join_names
from pvegen.remote import run_message
from pvegen.remote.applied_state import are_unchanged_since_apply
from pvegen.remote.outcome import Outcome, add_remaining_access
from pvegen.remote.questions import ask_yes
from pvegen.remote.removals import can_ask
from pvegen.remote.secret_transfer import ScriptOutput, group_secret_requests
from pvegen.remote.session import InstallationNeeded, PlansRefused, Session
from pvegen.remote.session_request import REFUSED
from pvegen.support.wrapping import print_wrapped

_MAX_ROUNDS = 3
"""How often one command plans and applies. A join, a new secret or a removal can each make further changes possible."""
_OLD_FORMAT = "old-format"
"""The removal in a node's first plan after format 1 or 2. Unlike others, it cannot stay pending alone."""


class Approval(NamedTuple):
    """How the changes are approved: by saved plans, by --yes, or else by a question."""

    plan_folder: Path | None = None
    yes: bool = False
    allows_removals: bool = False

    @property
    def options(self) -> list[str]:
        """The options that give this approval."""
        if self.plan_folder:
            return ["--plan", str(self.plan_folder)]
        flags = {"--yes": self.yes, "--allow-removals": self.allows_removals}
        return [flag for flag, is_given in flags.items() if is_given]

    @property
    def withholds_removals(self) -> bool:
        """Whether the removals of [exclusive] stay pending."""
        return self.yes and not self.allows_removals


class _Stop(Exception):
    """Ends the command before it verifies."""

    def __init__(self, outcome: Outcome) -> None:
        super().__init__(outcome.text)
        self.outcome = outcome


class Application:
    """One `pvegen apply`. `has_started` says whether the nodes may have the new build, in whole or in part."""

    def __init__(self, deployment: Deployment, approval: Approval) -> None:
        self._deployment, self._approval = deployment, approval
        deployment.cluster = replace(
            deployment.cluster, is_plan_confirmed=not approval.yes, has_question=not approval.options
        )
        self.has_started = False
        self._installation: Installation | None = None
        self._planned: Session | None = None
        self._nodes_with_access_changes: list[str] = []
        self._offered_secrets: set[tuple[str, str]] = set()  # each name with its first node

    def run(self) -> Outcome:
        """Do all the work, and return the last line and the exit status."""
        outcome = self._run_stages()
        if self._installation and outcome.status != errors.EXIT_INTERRUPTED:
            self._installation.print_web_login_advice()
        return outcome

    def _run_stages(self) -> Outcome:
        try:
            return self._apply_and_verify()
        except _Stop as stop:
            return stop.outcome
        except KeyboardInterrupt:
            command = self._deployment.request.format_command("apply", *self._approval.options)
            key = "interrupted" if self.has_started else "interrupted_early"
            return Outcome(workflow_message(key, command=command), errors.EXIT_INTERRUPTED)
        except UnreachableNodes as error:
            if self.has_started:
                print_wrapped(*error.session.list_login_errors())
                text = workflow_message("failed_login", nodes=", ".join(sorted(error.session.unreachable)))
                return Outcome(f"{text} {workflow_message('next_repeat')}", errors.EXIT_FAILURE)
            if not (members := error.session.list_reachable_members()):
                raise
            lines = advise_without_absent_nodes(self._deployment, error.session, members, *self._approval.options)
            raise errors.UserError("\n".join([str(error), *lines])) from error

    def _apply_and_verify(self) -> Outcome:
        """Return the result of verify. If anything stops the command before that, print what it has changed."""
        try:
            return verify_nodes(self._deployment, self._apply_all())
        except BaseException:
            self._deployment.print_changes()
            self._warn_of_unapplied_access_changes()
            raise

    def _warn_of_unapplied_access_changes(self) -> None:
        waiting = [node for node in self._nodes_with_access_changes if node not in self._deployment.finished_nodes]
        if waiting and self.has_started:
            print_wrapped(workflow_message("access_unapplied", nodes=", ".join(waiting)))

    def _apply_all(self) -> dict[str, Receipt]:
        """Apply the plans, and then the changes that have become possible through them. Return the last receipts."""
        try:
            plans = self._get_first_plans()
        except InstallationNeeded as needed:
            self._install(Installation(self._deployment, needed.nodes))
            plans = self._plan().plans
        self._print_summary(plans)
        self._confirm(plans)

        receipts = self._skip_repeated_apply()
        if not receipts:
            receipts = self._apply(plans)
        return self._apply_further_rounds(plans, receipts)

    def _apply_further_rounds(
        self, approved: Mapping[str, SavedPlan], receipts: dict[str, Receipt]
    ) -> dict[str, Receipt]:
        """Plan and apply again while joins, new secrets or pending removals call for it. Return the last receipts."""
        for _ in range(_MAX_ROUNDS - 1):
            missing_secrets = {node: receipt.missing_secrets for node, receipt in receipts.items()}
            has_new_secrets = self._ask_for_secrets(missing_secrets)
            has_removals = any(receipt.removals for receipt in receipts.values())
            can_remove = has_removals and not self._approval.withholds_removals
            if not (has_new_secrets or can_remove or _has_awaited_join(receipts)):
                break

            planned = self._plan(is_first=False)
            plans = planned.plans
            if not _has_changes(plans):
                self._record_apply()  # setting a secret can create its object
                return _merge_receipts(receipts, planned.parse_receipts())

            if not all(plan.is_covered_by(approved[node]) for node, plan in plans.items()):
                if self._approval.plan_folder:
                    break  # saved plans approve nothing more
                print_wrapped("", workflow_message("further_changes"))
                self._print_summary(plans)
                self._confirm(plans)
            approved = plans
            receipts = _merge_receipts(receipts, self._apply(plans))
        return receipts

    def _get_first_plans(self) -> dict[str, SavedPlan]:
        """Return new or saved plans. Raises InstallationNeeded if Proxmox VE must be installed first."""
        deployment, folder = self._deployment, self._approval.plan_folder
        if not folder:
            return self._plan(may_install=deployment.allows_installation).plans
        if any(get_installation_plan_file(folder, name).exists() for name in deployment.names):
            # This run only finds out whether the installation is still needed.
            self._plan(may_install=deployment.allows_installation)
        return load_reviewed_plans(deployment, folder)

    def _install(self, installation: Installation) -> None:
        """Show the installation's plans, get their approval, and install. Raises _Stop unless the rest can follow."""
        folder = self._approval.plan_folder
        _stop_on(installation.plan())
        print()
        if folder:
            _stop_on(installation.compare_saved_plans(folder))
        elif self._approval.yes:
            _stop_on(installation.refuse_renames())
        else:
            self._ask()
        self.has_started, self._installation = True, installation
        _stop_on(installation.install(folder))

    def _plan(self, *, is_first: bool = True, may_install: bool = False) -> Session:
        """Plan the selected nodes. Raises _Stop if one of them returns no plan, or manual steps must come first."""
        stage = "replan" if self.has_started else "plan"
        session = self._deployment.run("plan", needs_all=True, may_install=may_install, apply_follows=True)
        if is_first:
            self._announce_manual_steps(session)

        has_new_secrets = self._ask_for_secrets(_list_secrets_for_plans(session))
        if has_new_secrets:
            self.has_started = True
            stage = "plan_with_secrets"
            session = self._deployment.run("plan", needs_all=True, apply_follows=True)

        if session.plans.keys() != set(self._deployment.names):
            raise _Stop(describe_failure(self._deployment, session, stage))
        self._planned = session
        return session

    def _announce_manual_steps(self, planned: Session) -> None:
        """Name the manual steps before the question. Raises _Stop if the scripts can do nothing before them."""
        change = find_blocking_change(self._deployment, planned)
        if change is None:
            return
        if change.network_steps:
            print_wrapped(workflow_message("addresses_first"), "")
            return
        steps = planned.deliver_manual_change(change)
        if steps:
            raise _Stop(print_manual_steps(self._deployment, steps))

    def _print_summary(self, plans: Mapping[str, SavedPlan]) -> None:
        offered_secrets = {name for name, _ in self._offered_secrets} if can_ask() else None
        print_summary(self._deployment, plans, offered_secrets)

    def _confirm(self, plans: Mapping[str, SavedPlan]) -> None:
        """Ask whether to apply the plans, unless they are approved or harmless. Raises _Stop without an approval.

        An empty plan of a stale clone is not harmless: the nodes would record its description as the current one.
        """
        stale_warnings = self._deployment.get_attribution(plans).explain_stale_clone()
        if not (_has_changes(plans) or stale_warnings):
            return
        print()
        if self._approval.yes and not self._deployment.request.take_back:
            if stale_warnings:
                raise _Stop(Outcome(pull_message("stale_apply"), errors.EXIT_FAILURE))
            self._refuse_unverifiable_widening(plans)

        removals = list(dict.fromkeys(change.object for plan in plans.values() for change in plan.removals))
        if self._approval.withholds_removals and _OLD_FORMAT in removals:
            command = self._deployment.request.format_command("apply")
            raise _Stop(Outcome(workflow_message("old_format", command=command), errors.EXIT_FAILURE))
        if self._approval.withholds_removals and removals:
            print_wrapped(workflow_message("removals_withheld", names=join_names([*map(name_removal, removals)])))

        is_preapproved = bool(self._approval.options)
        if not is_preapproved:
            for warning in stale_warnings:
                print_wrapped(warning)
            self._ask(count_irreversible_removals(plans.values()))

    def _refuse_unverifiable_widening(self, plans: Mapping[str, SavedPlan]) -> None:
        """Raise _Stop if the plans give back access that a colleague has taken away, and git cannot tell why."""
        names = self._deployment.get_attribution(plans).list_unverifiable_widenings(plans.values())
        if names:
            refusal = pull_message("unverifiable_apply", names=escape_unprintable(join_names(names)))
            raise _Stop(Outcome(f"{refusal} {advise_confirmation(self._deployment)}", errors.EXIT_FAILURE))

    def _ask(self, removal_count: int = 0) -> None:
        """Raise _Stop unless the user approves the changes that were just shown."""
        key = "question_removals" if removal_count else "question"
        is_approved = ask_yes(workflow_message(key, count=removal_count))
        if not is_approved:
            key = "declined_further" if self.has_started else "declined"
            raise _Stop(Outcome(workflow_message(key, cluster=self._deployment.cluster.name), errors.EXIT_CHANGES))

    def _skip_repeated_apply(self) -> dict[str, Receipt] | None:
        """Return the receipts of the new plans if an apply would change nothing, not even pvegen's state files."""
        deployment, planned = self._deployment, self._planned
        # Saved plans may be outdated, and an option such as --take-back can change the state that a node stores.
        if planned is None or self._approval.plan_folder or deployment.request.overrides or _has_changes(planned.plans):
            return None
        nodes = deployment.cluster.prepare_next_run({}).select_nodes(deployment.names)
        if not are_unchanged_since_apply(nodes, deployment.cluster.name) or planned.find_manual_change():
            return None
        self.has_started = True
        self._record_apply()
        return planned.parse_receipts()

    def _apply(self, plans: Mapping[str, SavedPlan]) -> dict[str, Receipt]:
        """Apply the plans, and return the receipts. Raises _Stop if a node fails.

        Empty plans are applied too, because each node records the script that it has run last.
        """
        self._nodes_with_access_changes = [node for node, plan in plans.items() if plan.has_mark("changes-access")]
        # Check all plans again if a person has reviewed them, because the nodes may have changed meanwhile.
        checks_plans = bool(self._approval.plan_folder) or (not self._approval.yes and _has_changes(plans))
        if self._approval.withholds_removals:
            # A script makes every removal in its plan, and none without a plan.
            plans = {node: plan for node, plan in plans.items() if not plan.removals}

        session = self._run_apply(plans, checks_plans=checks_plans)
        self._report_manual_steps(session)
        if any(session.statuses.get(name) != 0 for name in self._deployment.names):
            outcome = describe_failure(self._deployment, session, "apply")
            raise _Stop(add_remaining_access(outcome, session, self._deployment.cluster.names, outdated=()))
        self._record_apply()
        return session.parse_receipts()

    def _run_apply(self, plans: Mapping[str, SavedPlan], *, checks_plans: bool) -> Session:
        """Record the apply as begun, and run the scripts. That record is withdrawn if they cannot start, or refuse."""
        records, request = self._read_records(), self._deployment.request
        with warn_on_failure("not_recorded"):
            records.begin_apply(Path(request.file).parent, request.step)
        had_started = self.has_started
        self.has_started = True

        def withdraw() -> None:
            self.has_started = had_started
            records.withdraw_apply()

        try:
            session = self._deployment.run("apply", plans, checks_plans=checks_plans)
        except UnreachableNodes:
            withdraw()
            raise
        except PlansRefused as error:
            withdraw()
            command = request.format_command("plan" if self._approval.plan_folder else "apply")
            text = workflow_message("plans_refused", nodes=", ".join(error.nodes), command=command)
            raise _Stop(Outcome(text, errors.EXIT_FAILURE)) from error
        if set(session.statuses.values()) == {REFUSED}:
            withdraw()
        return session

    def _read_records(self) -> ClusterRecords:
        deployment = self._deployment
        return ClusterRecords(deployment.view, deployment.cluster.select_nodes(deployment.names))

    def _record_apply(self) -> None:
        """Store the applied settings and the cluster's present state on the nodes. A failure is only a warning."""
        records, request = self._read_records(), self._deployment.request
        with warn_on_failure("not_recorded"):
            records.add_apply(Path(request.file).parent, request.step)
        for problem in sorted(records.problems):
            print_wrapped(pull_message("not_recorded", problem=problem))

    def _report_manual_steps(self, session: Session) -> None:
        """Print the manual steps that the cluster needs, if any. Raises _Stop if the scripts must wait for them."""
        if session.is_blocked:
            raise _Stop(print_manual_steps(self._deployment, session.manual_steps))
        if session.manual_steps:
            print_wrapped(run_message("left_behind"))
            print(session.manual_steps, "", sep="\n")

    def _ask_for_secrets(self, requested: Mapping[str, Sequence[str]]) -> bool:
        """Ask once for each secret that the nodes have requested, and return whether any was set."""
        tasks = group_secret_requests(self._deployment.cluster.prepare_next_run({}).nodes, requested)
        tasks = [task for task in tasks if (task.name, task.nodes[0].name) not in self._offered_secrets]
        if not tasks or not can_ask():
            return False
        self._offered_secrets |= {(task.name, task.nodes[0].name) for task in tasks}

        print_wrapped(workflow_message("secrets_missing"))
        output = ScriptOutput(["--tap"], self._deployment.print_result)
        if self._deployment.request.verbose:
            output = choose_script_output(self._deployment.advice, verbose=True)
        skipped, failed = ask_for_secrets(tasks, output)
        return len(skipped) + len(failed) < len(tasks)


def _stop_on(outcome: Outcome | None) -> None:
    if outcome:
        raise _Stop(outcome)


def _list_secrets_for_plans(planned: Session) -> dict[str, list[str]]:
    """Return the secrets that each node without a plan needs for one. All others wait until the plan is applied."""
    return {
        node: [name for name in receipt.missing_secrets if get_secret_kind(name).precedes_plan]
        for node, receipt in planned.parse_receipts().items()
        if node not in planned.plans
    }


def _has_awaited_join(receipts: Mapping[str, Receipt]) -> bool:
    """Return whether a node has joined after another one had skipped an object for lack of a member."""
    has_joined = any("join" in receipt.changed_steps for receipt in receipts.values())
    return has_joined and any(receipt.waits_for_join for receipt in receipts.values())


def _has_changes(plans: Mapping[str, SavedPlan]) -> bool:
    return any(plan.changes for plan in plans.values())


def _merge_receipts(earlier: Mapping[str, Receipt], later: Mapping[str, Receipt]) -> dict[str, Receipt]:
    """Return each node's latest receipt, with the changed steps of both runs and the leftovers of the first."""
    merged = dict(earlier)
    for node, receipt in later.items():
        first = merged.get(node, receipt)
        merged[node] = replace(
            receipt, changed_steps=receipt.changed_steps | first.changed_steps, leftovers=first.leftovers
        )
    return merged
