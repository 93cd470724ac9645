"""Says whose changes a description would undo: those made outside pvegen, or those of a recorded apply.

- The nodes' records have the settings of the last applies, and the cluster's state after the last complete one.
- Drift is a change that was made in the cluster since then, outside pvegen, and that a script would revert.
- An undo is a described setting that would revert a recorded apply. For example, a colleague has disabled a user, and
  this description still enables that user.
- An entry is one object or table of options, such as "user/anna@pve". A Change is one outside change of an entry.
- An undo, or a removal at a console, is unseen if this git clone has never had that change. The clone is then stale.
"""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from pvegen.commands.workflow.records import ClusterRecords, identify_folder, name_user, warn_on_failure
from pvegen.commands.workflow.request import Request
from pvegen.comparison.deleted_keys import find_kept_key
from pvegen.describe.derivation.views import View
from pvegen.messages.errors import UserError
from pvegen.node_output.plans.parser import Change as PlannedChange
from pvegen.node_output.plans.parser import SavedPlan
from pvegen.pull import pull_message
from pvegen.pull.changes import Change, Differences
from pvegen.pull.entries import Settings, list_entries, list_settings, load_rules
from pvegen.pull.history import Undo, filter_uncommitted, find_undos, find_unfinished_undos
from pvegen.pull.meaning import is_applied
from pvegen.pull.merge import find_differences
from pvegen.pull.plans import is_changed_by, is_part_of, is_undone_by
from pvegen.pull.removals import filter_described, filter_uncommitted_removals, name_removals
from pvegen.pull.report import format_time, join_names, list_undo_lines
from pvegen.pull.snapshot import Snapshot, take_snapshot
from pvegen.pull.steps import is_applied_by
from pvegen.pull.widening import restores_access, widens_access
from pvegen.remote.apply_record import ConsoleRemoval
from pvegen.remote.nodes import Node
from pvegen.tables.dropped_object import DroppedObject
from pvegen.targets import Targets


class _Comparison(NamedTuple):
    """The applied settings, the cluster after that apply, and the cluster now."""

    applied: Settings
    then: Snapshot
    now: Snapshot


class Attribution:
    """What the records of some nodes say about a description. The nodes are asked once, and only when needed.

    If they have no records, or do not answer, nothing is attributed.
    """

    def __init__(self, request: Request, view: View, targets: Targets, nodes: Sequence[Node]) -> None:
        self._request, self._view, self._targets, self._nodes = request, view, targets, nodes

    @cached_property
    def records(self) -> ClusterRecords:
        """The records, as they were at the first use."""
        return ClusterRecords(self._view, self._nodes)

    def explain_plans(self, plans: Collection[SavedPlan]) -> list[str]:
        """Return the lines that follow the summary of these plans."""
        planned = [*plan.changes for plan in plans]
        reverted = []
        for drift in self._list_drift({change.step for change in planned}):
            if not self._is_guest_loss(drift) and is_changed_by(planned, drift.entry.table, drift.entry.name):
                reverted.append(drift)
        undos = [undo for undo in self._undos if is_undone_by(planned, undo) and self._is_notable(undo, planned)]
        return [*self._format_drift("reverts", reverted), *list_undo_lines(undos), *self.explain_stale_clone()]

    def explain_failed_steps(self, steps: Collection[str]) -> list[str]:
        """Return the lines that follow the failures of verify."""
        return [*self._format_drift("drifted", self._list_drift(steps)), *self.explain_stale_clone()]

    def explain_stale_clone(self) -> list[str]:
        """Return a warning if this clone is known to lack an applied change. It names the apply or the removals."""
        if self._unseen_undos:
            apply = max(self._unseen_undos, key=lambda undo: undo.apply.time).apply
            key = "stale_clone" if apply in self.records.history else "stale_clone_unfinished"
            return [pull_message(key, who=apply.who, time=format_time(apply.time))]
        if self._unseen_removals:
            return [pull_message("stale_clone_console", names=join_names(name_removals(self._unseen_removals)))]
        return []

    def list_unverifiable_widenings(self, plans: Collection[SavedPlan]) -> list[str]:
        """Return the entries whose access the plans widen by undoing another's change, if git has no history."""
        planned = [*plan.changes for plan in plans]
        names = []
        if self._uncommitted_undos is None:
            names += [undo.setting.name for undo in self._foreign_undos if self._widens_access(undo, planned)]
        if self._uncommitted_removals is None:
            names += name_removals([removal for removal in self._undone_removals if restores_access(removal, planned)])
        return list(dict.fromkeys(names))

    def _is_notable(self, undo: Undo, planned: Sequence[PlannedChange]) -> bool:
        """Return whether to name an undo. Users know their own applies, so these count only if access returns."""
        is_own = undo not in self._foreign_undos and undo.apply.who == self._user
        return not is_own or self._widens_access(undo, planned)

    def _widens_access(self, undo: Undo, planned: Sequence[PlannedChange]) -> bool:
        last_apply = self.records.history[-1] if undo.apply in self.records.history else undo.apply
        return widens_access(undo, planned, last_apply.settings, self._described_settings)

    @cached_property
    def _described_settings(self) -> Settings:
        return list_settings(self._view.description)

    @cached_property
    def _user(self) -> str:
        return name_user(Path(self._request.file).parent)

    def list_kept_keys(self) -> list[DroppedObject]:
        """Return the keys of the last apply that the description lacks, and whose options still have a value.

        Comparing with the previous build misses such keys after "git revert", which reverts that build too.
        """
        if not self.records.history:
            return []

        applied = self.records.history[-1].settings
        kept = []
        for name, entry in list_entries(self._view.description).items():
            applied_keys = applied.get(entry.table, {}).get(name, {})
            deleted_keys = [key for key in applied_keys if key not in entry.values]
            for key in deleted_keys:
                kept_key = find_kept_key(self._view, (*entry.path, key))
                if kept_key and self._may_have_value(name, key):
                    kept.append(kept_key)
        return kept

    def _may_have_value(self, name: str, key: str) -> bool:
        """Return whether an entry's option is set in the cluster, or the cluster cannot be compared."""
        if self._comparison is None:
            return True
        present = self._comparison.now.entries.get(name)
        return present is not None and key in present.values

    def is_colleagues(self, name: str) -> bool:
        """Return whether an object is undescribed only because this clone lacks the change that has added it."""
        return any(undo.value is None and is_part_of(name, undo.setting.name) for undo in self._unseen_undos)

    def is_no_leftover(self, name: str) -> bool:
        """Return whether a node is wrong to report an object as deleted from the description and still active."""
        return self.is_colleagues(name) or self._has_vanished(name)

    def _is_guest_loss(self, change: Change) -> bool:
        """Return whether a change only drops the references to deleted guests. A script does not restore them."""
        if self._comparison is None:
            return False
        now = self._comparison.now
        # An obsolete object refers only to deleted guests.
        if change.entry.name in now.reading.obsolete:
            return True

        lost_guests = now.lost_guests.get(change.entry.name)
        if not lost_guests or not change.values:
            return False
        for key, present in change.values.items():
            described = change.entry.values.get(key)
            if not isinstance(described, list) or not isinstance(present, list):
                return False
            differing_items = set(described) ^ set(present)
            if not all(str(item) in lost_guests for item in differing_items):
                return False
        return True

    def _has_vanished(self, name: str) -> bool:
        """Return whether an object has been deleted in the cluster. A script knows that only of some kinds."""
        if self._comparison is None:
            return False
        _, then, now = self._comparison
        # `parts` are objects that are described as keys of another entry, such as the sync job of a realm.
        existed = then.has(name) or name in then.guests or name in then.reading.parts
        return existed and not now.has(name) and name not in now.reading.parts

    @cached_property
    def _comparison(self) -> _Comparison | None:
        """None if the nodes have stored no usable state, or the cluster cannot be read."""
        with warn_on_failure("not_compared"), suppress(UserError):
            if stored := self.records.find_baseline():
                baseline, stored_facts = stored
                _, present_facts = self.records.probe_cluster()
                then = take_snapshot(stored_facts, self._view, self._targets)
                now = take_snapshot(present_facts, self._view, self._targets)
                return _Comparison(baseline.settings, then, now)
        return None

    def _list_drift(self, steps: Collection[str]) -> list[Change]:
        """Return the outside changes that these steps would revert."""
        tables = {table for table in load_rules() for step in steps if is_applied_by(step, table, name="")}
        if not (tables or "exclusive" in steps) or self._comparison is None:
            return []

        differences = Differences()
        with warn_on_failure("not_compared"):
            differences = find_differences(self._view, *self._comparison)
        changes = [*differences.changes, *(conflict.change for conflict in differences.conflicts)]
        # The step "exclusive" removes undescribed objects of many tables.
        if "exclusive" not in steps:
            changes = [change for change in changes if change.entry.table in tables]
        return [change for change in changes if self._is_drift(change)]

    def _is_drift(self, change: Change) -> bool:
        """Return whether a script reverts a change. It leaves most undescribed objects and keys as they are."""
        table = change.entry.table
        if change.kind == "add":
            # A new object is removed only if [exclusive] lists its table, or a parent of that table.
            exclusive = tuple(f"{name}." for name in self._view.description.exclusive.tables)
            return f"{table}.".removeprefix("node.").startswith(exclusive)
        if change.kind != "set" or table in load_rules()[table].ORDERED:
            return True
        return any(is_applied(change.entry, key) for key in change.values)

    @cached_property
    def _undos(self) -> list[Undo]:
        history, unfinished = self.records.history, self.records.find_unfinished_apply()
        if len(history) < 2 and not unfinished:
            return []
        undos = list(find_undos(history, self._described_settings))
        if unfinished:
            undos += find_unfinished_undos(history, unfinished, self._described_settings)
        return undos

    @cached_property
    def _foreign_undos(self) -> list[Undo]:
        """The undos of applies from other folders."""
        folder = identify_folder(Path(self._request.file).parent)
        return [undo for undo in self._undos if folder not in undo.folders]

    @cached_property
    def _uncommitted_undos(self) -> list[Undo] | None:
        """None if git's history is shallow or missing."""
        return filter_uncommitted(self._foreign_undos, Path(self._request.file), self._view, self._targets)

    @property
    def _unseen_undos(self) -> list[Undo]:
        return self._uncommitted_undos or []

    @cached_property
    def _undone_removals(self) -> list[ConsoleRemoval]:
        """The removals at a console that the selected steps would undo, and that this folder has not applied."""
        folder, step = Path(self._request.file).parent, self._request.step
        selected = [
            removal for removal in self.records.list_unseen_removals(folder) if not step or removal.step == step
        ]
        return filter_described(selected, self._view)

    @cached_property
    def _uncommitted_removals(self) -> list[ConsoleRemoval] | None:
        """Those that this clone has never had. None if git's history is shallow or missing."""
        return filter_uncommitted_removals(self._undone_removals, Path(self._request.file), self._view, self._targets)

    @property
    def _unseen_removals(self) -> list[ConsoleRemoval]:
        return self._uncommitted_removals or []

    def _format_drift(self, key: str, changes: Sequence[Change]) -> Iterator[str]:
        if changes:
            command = self._request.format_command("pull", nodes=())
            yield pull_message(key, names=join_names([change.label for change in changes]), command=command)
