"""Finds the changes that leave the description valid, and the files that result from them."""

from __future__ import annotations

from collections.abc import Sequence

from pvegen.describe.derivation.views import View
from pvegen.probe.validation import format_error_reason
from pvegen.pull import pull_message
from pvegen.pull.changes import Change
from pvegen.pull.draft import MissingParent, edit_texts
from pvegen.pull.entries import list_entries, list_rules
from pvegen.pull.files import DescriptionFiles
from pvegen.targets import Targets


class Proposal:
    """The edited `texts`, which load as `view`. `rejected` has each change that would cause an error, and the error."""

    def __init__(self, files: DescriptionFiles, view: View, targets: Targets, changes: Sequence[Change]) -> None:
        self._files, self._targets, self._original = files, targets, view
        self.texts, self.view = files.texts, view
        self.rejected: list[tuple[Change, str]] = []
        while changes:
            self.rejected = self._take(changes)
            # A change may need a later one, such as a job its new storage.
            changes = [change for change, _ in self.rejected] if len(self.rejected) < len(changes) else []

    def list_new_access(self) -> list[str]:
        """Return a line for each change that can give somebody more access."""
        old, new = list_entries(self._original.description), list_entries(self.view.description)
        return [line for rules in list_rules() for line in rules.list_new_access(old, new)]

    def _take(self, changes: Sequence[Change]) -> list[tuple[Change, str]]:
        """Make all changes, or else ever smaller parts of them. Return those that fail."""
        if not (error := self._try_together(changes)):
            return []
        if len(changes) == 1:
            return [(changes[0], error)]
        return [rejected for part in _split_changes(changes) for rejected in self._take(part)]

    def _try_together(self, changes: Sequence[Change]) -> str:
        """Make the changes if the result is valid. Otherwise return its first error."""
        try:
            texts = edit_texts(self._files, self.texts, changes)
        except MissingParent as missing:
            return pull_message("missing_parent", name=missing)
        loaded = self._files.load(texts, self._targets)
        if loaded.view is None:
            error = next(one for one in loaded.diagnostics if not one.is_warning)
            return f"{format_error_reason(error)} ({error.code})"
        self.texts, self.view = texts, loaded.view
        return ""


def _split_changes(changes: Sequence[Change]) -> list[list[Change]]:
    """Split changes by their owner, or else by their entry, or else into single ones. Related ones need each other."""
    by_owner: dict[str, list[Change]] = {}
    by_entry: dict[str, list[Change]] = {}
    for change in changes:
        by_owner.setdefault(next(iter(change.entry.owners), change.entry.name), []).append(change)
        by_entry.setdefault(change.entry.name, []).append(change)
    return next((list(parts.values()) for parts in (by_owner, by_entry) if len(parts) > 1), [[one] for one in changes])
