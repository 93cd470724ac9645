"""Builds a description, and runs the new scripts on the nodes.

A Session runs one action, such as plan or apply, on the nodes. Each script prints TAP, which a monitor collects in a
transcript, and writes its result to a file, the receipt.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from pvegen.build import build_clusters, list_dropped_since_build
from pvegen.commands.member_password import prompt_member_password
from pvegen.commands.workflow import workflow_error, workflow_message
from pvegen.commands.workflow.attribution import Attribution
from pvegen.commands.workflow.findings import format_findings
from pvegen.commands.workflow.progress import ProgressMonitor
from pvegen.commands.workflow.request import Request, WorkflowAdvice
from pvegen.comparison.dropped_report import format_dropped_objects_as_text
from pvegen.compose.installation import plan_installation_script
from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_unchecked_description
from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError
from pvegen.node_output.built import get_build_folder, load_build
from pvegen.node_output.plans.parser import SavedPlan
from pvegen.output.manifest import hash_description
from pvegen.output.ownership import is_built_with_parts_only
from pvegen.output.previous import read_previous_build
from pvegen.pull.returns import CloneHistory
from pvegen.pve.removal import ACCESS_KINDS
from pvegen.remote.nodes import Node, load_cluster
from pvegen.remote.receipt_files import save_receipts
from pvegen.remote.session import Session
from pvegen.remote.ssh import Ssh
from pvegen.support.wrapping import print_wrapped
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.fates import Fate
from pvegen.targets import Targets

# A fate says what happens to an object or key that was deleted from the description. These fates change the nodes.
_SHOWN_BY_PLAN = (Fate.UNDONE, Fate.REMOVED, Fate.UNSET, Fate.RESET, Fate.WIDENED)


class UnreachableNodes(UserError):
    """A run has not started, because some logins have failed. `session` knows which."""

    def __init__(self, message: str, session: Session) -> None:
        super().__init__(message)
        self.session = session


class Deployment:
    """A cluster that has just been built, on whose nodes one command runs several actions.

    `names` are the selected nodes, in run order. `dropped` has the objects and keys that only the previous build has.
    """

    def __init__(
        self, request: Request, view: View, targets: Targets, folder: Path, dropped: Sequence[DroppedObject]
    ) -> None:
        self.request, self.view, self.targets, self.dropped = request, view, targets, dropped
        self._description_checksum = hash_description(view)
        find_returns = CloneHistory(Path(request.file), view, targets).find_returns
        self.cluster = replace(load_cluster(folder, request.hosts, Ssh, request.user), find_returns=find_returns)
        self.build = load_build(folder)
        self.names = [node.name for node in self.cluster.select_nodes(request.only)]
        self.receipt_folder = Path("receipts", self.cluster.name)
        destinations = {node.name: node.ssh.destination for node in self.cluster.nodes}
        self.advice = WorkflowAdvice(destinations, request=request)

        self._attribution: Attribution | None = None
        self._printed: set[tuple[str, str]] = set()  # (node, text) of each message that the user has seen
        self.finished_nodes: set[str] = set()
        self._changed_steps: dict[str, set[str]] = {name: set() for name in self.names}

    @property
    def allows_installation(self) -> bool:
        """Whether this command may install Proxmox VE on nodes with plain Debian."""
        target = self.targets.load(self.view.description.cluster.target)
        return self.request.step is None and bool(plan_installation_script(self.view, target))

    def get_attribution(self, reachable: Collection[str]) -> Attribution:
        """Return the object that explains whose changes the description would revert.

        It is created only once, because it must see the nodes' history of applies as it was before this command.
        """
        if self._attribution is None:
            nodes = [node for node in self.cluster.nodes if node.name in reachable]
            self._attribution = Attribution(self.request, self.view, self.targets, nodes)
        return self._attribution

    def reuse_logins(self, earlier: Deployment) -> None:
        """Take over the connections of an earlier build for the same nodes."""
        pairs = zip(self.cluster.nodes, earlier.cluster.nodes, strict=True)
        self.cluster = replace(self.cluster, nodes=[replace(node, ssh=old.ssh) for node, old in pairs])

    def is_description_edited(self) -> bool:
        """Return whether the description, or a file that it refers to, has changed since the build."""
        # Standard input and pipes cannot be read again.
        if not Path(self.request.file).is_file():
            return False
        view = load_unchecked_description(Path(self.request.file))
        return view is None or hash_description(view) != self._description_checksum

    def mark_notes_as_printed(self, plans: Mapping[str, SavedPlan]) -> None:
        """Keep apply and verify from repeating the notes and warnings that the summary of these plans has shown."""
        for node, plan in plans.items():
            self._printed |= {(node, self.advice.convert(text)) for text in (*plan.notes, *plan.warnings)}

    def print_result(self, node: Node, tap: str) -> None:
        """Print the announcements and the failed checks of a script that has run outside a session."""
        monitor = ProgressMonitor("apply", [node.name], self.advice.convert, plan_codes=(), printed=self._printed)
        monitor.add_output(node.name, tap)
        self._print_findings(monitor)

    def run(
        self,
        action: str,
        plans: Mapping[str, SavedPlan] | None = None,
        *,
        needs_all: bool = False,
        checks_plans: bool = True,
        may_install: bool = False,
        apply_follows: bool = False,
    ) -> Session:
        """Run plan, apply or verify on the selected nodes, print the failed checks, and return the ended session.

        A node that has one of the `plans` makes no other changes. The other options are those of `Session.run`.
        """
        plans = plans or {}
        self.cluster = cluster = self.cluster.prepare_next_run(plans)
        codes = [plan.code for plan in plans.values()]
        monitor = ProgressMonitor(action, cluster.names, self.advice.convert, codes, self._printed)
        session = Session(
            cluster,
            cluster.select_nodes(self.names),
            action,
            self._list_script_options(action),
            lambda: prompt_member_password(cluster),
            self.receipt_folder,
            self.advice,
            None if self.request.verbose else monitor,
        )

        # With --only, every node applies a cluster-wide step, and writes the same state files in /etc/pve.
        jobs = 1 if action == "apply" and self.request.step else len(self.names)
        try:
            with monitor.status_line.show():
                session.run(
                    jobs,
                    needs_all=needs_all,
                    checks_plans=checks_plans,
                    may_install=may_install,
                    apply_follows=apply_follows,
                )
        except UserError as error:
            if session.unreachable:
                raise UnreachableNodes(str(error), session) from error
            raise
        finally:
            self._print_findings(monitor)
            self._record_changes(session, monitor)
            if action == "apply":
                self.finished_nodes = {name for name, status in session.statuses.items() if status == 0}

        if action == "verify":
            self._print_notes("warning", {node: one.warnings for node, one in monitor.transcripts.items()})
            self._print_notes("closing_note", {node: one.closing_notes for node, one in monitor.transcripts.items()})
        if action != "plan":
            save_receipts(session.receipts, self.receipt_folder, action)
        return session

    def _list_script_options(self, action: str) -> list[str]:
        options = ["--text" if self.request.verbose else "--tap", *self.request.step_options]
        if action != "verify":
            options += self.request.overrides
        if action == "apply":
            options.append("--verify-follows")
        return options

    def print_changes(self) -> None:
        """Print the steps that have changed something on each node, if there are any."""
        nodes_by_steps: dict[str, list[str]] = {}
        for node, steps in self._changed_steps.items():
            if steps:
                nodes_by_steps.setdefault(escape_unprintable(", ".join(sorted(steps))), []).append(node)
        for names, nodes in nodes_by_steps.items():
            print_wrapped(workflow_message("already_changed", nodes=", ".join(nodes), steps=names))

    def _record_changes(self, session: Session, monitor: ProgressMonitor) -> None:
        """Add the steps that have changed something in this run, from both the transcripts and the receipts.

        A script that was cut off has no receipt, and a run with --verbose has no transcript.
        """
        receipts = session.parse_receipts()
        for node, steps in self._changed_steps.items():
            steps |= monitor.transcripts[node].changed_steps
            if node in receipts:
                steps |= receipts[node].changed_steps

    def _print_findings(self, monitor: ProgressMonitor) -> None:
        if findings := format_findings(monitor.transcripts, self.advice.convert):
            print_wrapped(*findings)

    def _print_notes(self, key: str, notes_by_node: Mapping[str, list[str]]) -> None:
        """Print each note that the user has not seen yet once, with its nodes, as the message `key`."""
        nodes_by_text: dict[str, list[str]] = {}
        for node, notes in notes_by_node.items():
            for text in map(self.advice.convert, notes):
                if (node, text) not in self._printed:
                    nodes_by_text.setdefault(text, []).append(node)
        for text, nodes in nodes_by_text.items():
            print_wrapped(workflow_message(key, nodes=", ".join(nodes), text=escape_unprintable(text)))


def build_deployment(
    request: Request, view: View, targets: Targets, *, reports_dropped: bool = True, lints: bool = True
) -> Deployment:
    """Build a description into dist/, in the layout of the previous build. Raises UserError if that fails."""
    folder = get_build_folder(view.description.cluster.name)
    previous_snippets = read_previous_build(folder).snippets
    if previous_snippets and request.snippets is None:
        raise workflow_error("snippets_missing", folder=folder, files=", ".join(previous_snippets))

    dropped = list_dropped_since_build(folder.parent, view, targets) if reports_dropped else []
    build_clusters(
        [view],
        folder.parent,
        check=False,
        lint=lints and not request.no_lint,
        snippets=request.snippets,
        targets=targets,
        parts_only=is_built_with_parts_only(folder),
        brief=True,
    )

    # The plan shows what is undone or removed, and the nodes know what still gives access.
    if staying := [item for item in dropped if item.fate not in _SHOWN_BY_PLAN and item.kind not in ACCESS_KINDS]:
        print(format_dropped_objects_as_text(staying), end="\n\n")
    return Deployment(request, view, targets, folder, dropped)
