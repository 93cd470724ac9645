"""Tries the edits of `pvegen pull` on a description in memory, and rejects those that would make it invalid.

To take a change means to make that edit in the texts. All changes are first tried together, and after an error in
smaller batches. Each change edits one entry: an object such as "user/anna@pve", or a table such as "datacenter".
"""

from collections.abc import Sequence
from itertools import chain

from pvegen.describe.derivation.views import View
from pvegen.document.source import Path
from pvegen.messages.diagnostic import Diagnostic
from pvegen.probe.validation import format_error_reason
from pvegen.pull import pull_message
from pvegen.pull.changes import Change, Differences
from pvegen.pull.draft import MissingParent, edit_texts
from pvegen.pull.entries import list_entries, list_rules, load_rules, parse_covered_tables
from pvegen.pull.files import DescriptionFiles, Texts
from pvegen.targets import Targets


class Proposal:
    """The description after all valid edits.

    - `texts`: the new content of each file.
    - `view`: the description that is loaded from those texts.
    - `rejected`: each change that would cause an error, with the error message.
    """

    def __init__(self, files: DescriptionFiles, view: View, targets: Targets, changes: Sequence[Change]) -> None:
        self._files, self._targets, self._original = files, targets, view
        self.texts, self.view = files.texts, view
        self.rejected: list[tuple[Change, str]] = []
        while changes:
            self.rejected = self._take(changes)
            if len(self.rejected) == len(changes):
                break
            # Retry, because a change may depend on a later one: a new backup job needs its new storage.
            changes = [change for change, _ in self.rejected]

    def list_added_objects(self) -> list[str]:
        """Return the names of the objects and firewall entries that only the edited description has."""
        old, new = list_entries(self._original.description), list_entries(self.view.description)
        return [name for name in new if name not in old and "/" in name]

    def list_new_access(self, differences: Differences) -> list[str]:
        """Return a line for each change that can give somebody more access."""
        old, new = list_entries(self._original.description), list_entries(self.view.description)
        taken = {
            name for name in old | new if name not in old or name not in new or old[name].values != new[name].values
        }

        # Undescribed objects have an effect too, so this compares the cluster with and without the taken changes.
        before = {name: entry for name, entry in differences.now.items() if name not in taken}
        before |= {name: entry for name, entry in differences.then.items() if name in taken}
        lines: list[str] = []
        for rules in list_rules():
            lines += rules.list_new_access(old, new)
            lines += rules.list_uncovered_access(before, differences.now)
        return lines

    def _take(self, changes: Sequence[Change]) -> list[tuple[Change, str]]:
        """Make all changes, or else ever smaller parts of them. Return those that fail."""
        if not changes:
            return []
        try:
            texts = edit_texts(self._files, self.texts, changes)
        except MissingParent as missing:
            return self._take_parts(changes, pull_message("missing_parent", name=missing))
        loaded = self._files.load(texts, self._targets)
        if loaded.view is not None:
            self.texts, self.view = texts, loaded.view
            return []

        errors = [diagnostic for diagnostic in loaded.diagnostics if not diagnostic.is_warning]
        if invalid := self._find_invalid_additions(changes, texts, errors):
            rejected = [(change, invalid[change.entry.name]) for change in changes if change.entry.name in invalid]
            return rejected + self._take([change for change in changes if change.entry.name not in invalid])
        return self._take_parts(changes, _format_error(errors[0]))

    def _take_parts(self, changes: Sequence[Change], error: str) -> list[tuple[Change, str]]:
        """Try each half of a failed batch, and return the rejected changes. A single change fails with `error`."""
        if len(changes) == 1:
            return [(changes[0], error)]
        return [*self._take(half) for half in _halve_changes(changes)]

    def _find_invalid_additions(
        self, changes: Sequence[Change], texts: Texts, errors: Sequence[Diagnostic]
    ) -> dict[str, str]:
        """Return the first error in each added table, by entry name. This is faster than halving the batch."""
        source, data, _ = self._files.parse(texts)
        entries = list_entries(parse_covered_tables(data))
        names: dict[tuple[str, Path], str] = {}
        for change in changes:
            entry = entries.get(change.entry.name)
            if change.kind == "add" and entry and entry.table not in load_rules()[entry.table].GROUPED:
                file, path = source.find_origin(entry.path)
                names[file.name, path] = entry.name

        invalid: dict[str, str] = {}
        for error in errors:
            # The innermost added table around the error gets it.
            for length in range(len(error.path), 0, -1):
                place = (error.source.name, error.path[:length])
                if place in names:
                    invalid.setdefault(names[place], _format_error(error))
                    break
        return invalid


def _format_error(error: Diagnostic) -> str:
    return f"{format_error_reason(error)} ({error.code})"


def _halve_changes(changes: Sequence[Change]) -> list[list[Change]]:
    """Split the changes into two halves, keeping related changes together where possible.

    Changes are related if they edit the same entry, or have the same owner, such as a user and the user's tokens.
    """
    by_owner: dict[str, list[Change]] = {}
    by_entry: dict[str, list[Change]] = {}
    for change in changes:
        owner = change.entry.owners[0] if change.entry.owners else change.entry.name
        by_owner.setdefault(owner, []).append(change)
        by_entry.setdefault(change.entry.name, []).append(change)

    if len(by_owner) > 1:
        groups = list(by_owner.values())
    elif len(by_entry) > 1:
        groups = list(by_entry.values())
    else:
        groups = [[change] for change in changes]
    middle = len(groups) // 2
    return [list(chain(*groups[:middle])), list(chain(*groups[middle:]))]
