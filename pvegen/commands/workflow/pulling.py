"""The sequence of `pvegen pull`: compare, show the diff, ask, write, and plan.

The command copies changes that were made in the cluster, as in the web interface, into the description.

The facts are a node's present settings, and a snapshot is their translation into entries of a description. The nodes'
record has the facts after the last apply, which show whether the cluster or the description has changed since.
"""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.commands.report_input import read_report_files
from pvegen.commands.workflow.deployment import Deployment, build_deployment
from pvegen.commands.workflow.planning import print_summary
from pvegen.commands.workflow.request import Request
from pvegen.messages import errors
from pvegen.messages.catalogue import escape_unprintable
from pvegen.probe.corosync import parse_corosync_conf
from pvegen.probe.facts import MAX_SIZE, Facts
from pvegen.pull import pull_error, pull_message
from pvegen.pull.changes import Change, Differences
from pvegen.pull.files import DescriptionFiles
from pvegen.pull.merge import find_differences, find_differing_values
from pvegen.pull.proposal import Proposal
from pvegen.pull.report import format_offer, format_time, list_findings
from pvegen.pull.snapshot import Snapshot, parse_complete_facts, take_snapshot
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.remote.login import log_in_to_nodes
from pvegen.remote.outcome import Outcome
from pvegen.remote.questions import ask_for_word, read_answer
from pvegen.remote.removals import can_ask
from pvegen.support.wrapping import print_wrapped
from pvegen.targets import Targets


class Pull:
    """One `pvegen pull`. `patterns` are those of --add."""

    def __init__(self, request: Request, patterns: Sequence[str], *, yes: bool) -> None:
        # This command never lints, but the commands that it advises should.
        self._request, self._patterns, self._yes = replace(request, no_lint=False), patterns, yes
        self._targets = Targets(request.targets)
        self._view = load_description_or_exit(request.file, self._targets)
        self._files = DescriptionFiles(Path(request.file))
        self._reachable: list[str] = []

    def run(self, facts_file: Path | None) -> Outcome:
        """Do all the work, and return the last line and the exit status."""
        if facts_file:
            facts = _load_facts(facts_file)
            deployment, differences = None, self._offer_values(self._take_present_snapshot(facts))
        else:
            # ShellCheck takes long, and these scripts are not applied.
            deployment = build_deployment(self._request, self._view, self._targets, lints=False)
            differences = self._compare_with_record(deployment)

        offered_count = len(differences.changes)
        proposal = self._review(differences)
        if not proposal:
            return Outcome("\n" + pull_message("declined" if can_ask() else "no_terminal"), errors.EXIT_CHANGES)
        skipped_count = offered_count - len(differences.changes)
        self._write(proposal)

        key = self._plan(deployment, proposal) if deployment else "next_offline"
        text = pull_message(key, apply=self._request.format_command("apply"), plan=self._request.format_command("plan"))
        not_taken = [*differences.conflicts, *differences.secret, *differences.undescribable, *proposal.rejected]
        count = len(not_taken) + len(differences.missing) + skipped_count
        if count:
            return Outcome(f"{pull_message('not_taken', count=count)} {text}", errors.EXIT_CHANGES)
        return Outcome(text, status=0)

    def _write(self, proposal: Proposal) -> None:
        edited = [str(self._files.folder / name) for name in self._files.list_edited(proposal.texts)]
        self._files.write(proposal.texts)
        print_wrapped("", pull_message("written", files=", ".join(edited)) if edited else pull_message("unchanged"))

    def _review(self, differences: Differences) -> Proposal | None:
        """Return the edits that the user approves, or None. Changes that the user skips leave `differences`."""
        while True:
            proposal = Proposal(self._files, self._view, self._targets, differences.changes)
            self._show(differences, proposal)
            if self._yes or not self._files.list_edited(proposal.texts):
                return proposal
            if not can_ask():
                return None
            print()
            answer = ask_for_word(pull_message("question"), ["yes", "each"])
            if answer != "each":
                return proposal if answer == "yes" else None
            differences.changes = _ask_for_each(differences.changes)

    def _compare_with_record(self, deployment: Deployment) -> Differences:
        logins = log_in_to_nodes(deployment.cluster.nodes, needs_all=False)
        self._reachable = [name for name in deployment.names if not logins[name].error]
        attribution = deployment.get_attribution(self._reachable)
        if stale := attribution.explain_stale_clone():
            raise errors.UserError("\n".join([pull_message("stale_refusal"), *stale]))

        records = attribution.records
        login_errors = [login.error for login in logins.values() if login.error]
        for problem in login_errors + records.problems:
            errors.print_error(problem)

        _, present_facts = records.probe_cluster()
        now = self._take_present_snapshot(present_facts)
        stored = records.find_baseline()
        if not stored:
            return self._offer_values(now)
        baseline, facts = stored
        print_wrapped(pull_message("since", who=baseline.who, time=format_time(baseline.time)), pull_message("scope"))
        then = take_snapshot(facts, self._view, self._targets)
        return find_differences(self._view, baseline.settings, then, now, self._patterns)

    def _take_present_snapshot(self, facts: Facts) -> Snapshot:
        """Raises UserError if the facts are not of this cluster, or if a pattern matches nothing in them."""
        cluster, names = self._view.description.cluster.name, [node.name for node in self._view.nodes]
        member_of = parse_corosync_conf(facts.lines["corosync"]).name
        is_standalone_first_node = not member_of and facts.node == names[0]
        if facts.node not in names or not (member_of == cluster or is_standalone_first_node):
            raise pull_error("other_cluster", source=facts.source, node=facts.node, cluster=cluster)

        now = take_snapshot(facts, self._view, self._targets)
        for pattern in self._patterns:
            if not any(matches_any_pattern(name, [pattern]) for name in (*now.entries, *now.reading.existing)):
                raise pull_error("no_match", pattern=pattern)
        return now

    def _offer_values(self, now: Snapshot) -> Differences:
        """Let the user choose among the differing values, because nothing shows which side has changed them."""
        if self._yes or not can_ask():
            raise errors.UserError(f"{pull_message('no_record')} {pull_message('needs_terminal')}")
        print_wrapped(f"{pull_message('no_record')} {pull_message('offers')}", pull_message("scope"))
        differences = find_differing_values(self._view, now, self._patterns)
        differences.changes = _ask_for_each(differences.changes)
        return differences

    def _show(self, differences: Differences, proposal: Proposal) -> None:
        if diff := list(self._files.format_diff(proposal.texts)):
            print("", *(escape_unprintable(line.expandtabs()) for line in diff), sep="\n")
        for name in self._files.list_edited(proposal.texts):
            if name != self._files.main:
                print_wrapped("", pull_message("shared_file", file=self._files.folder / name))
        for line in list_findings(differences, proposal):
            print_wrapped(line)

    def _plan(self, before: Deployment, proposal: Proposal) -> str:
        """Build the edited description, show what apply would still do, and return the last line's message key."""
        request = replace(before.request, only=self._reachable)
        try:
            deployment = build_deployment(request, proposal.view, self._targets, reports_dropped=False, lints=False)
            deployment.reuse_logins(before)
            plans = deployment.run("plan").plans
        except errors.UserError as error:
            errors.print_error(str(error))
            return "next_unplanned"

        is_pending = any(plan.changes or plan.manual_actions for plan in plans.values())
        if is_pending:
            print()
            print_summary(deployment, plans)
            print()
        if plans.keys() != set(before.names):
            return "next_unplanned"
        if is_pending:
            return "next_pending"
        return "next_apply" if proposal.texts != self._files.texts else "next_nothing"


def _load_facts(path: Path) -> Facts:
    if reported := read_report_files(path, "facts"):
        return parse_complete_facts(*reported[0])
    with path.open("rb") as stream:
        return parse_complete_facts(str(path), stream.read(MAX_SIZE + 1))


def _ask_for_each(changes: Sequence[Change]) -> list[Change]:
    """Show each change, and return those that the user accepts."""
    accepted = []
    for change in changes:
        print("", format_offer(change), sep="\n")
        answer = read_answer(pull_message("offer_question"))
        if answer in ("y", "yes"):
            accepted.append(change)
    return accepted
