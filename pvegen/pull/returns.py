"""Decides whether a removed user, key or permission was added to the description again on purpose.

A node lists the access that it has removed, so that an outdated clone of the git repository cannot restore it. An entry
of that list has a time, a step and a name. The access is put back (a "return") if a later commit, or an uncommitted
edit, adds it to the description again. The node's script may then restore it, if a person confirms the plan.
"""

import subprocess
import threading
import time
from collections.abc import Sequence
from functools import cached_property
from pathlib import Path

from pvegen.comparison.built_folder import open_built_folder
from pvegen.comparison.reverts import load_committed_description
from pvegen.comparison.stale_build import find_built_description
from pvegen.compose.described_objects import list_described_object_lines
from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_unchecked_description
from pvegen.probe.records import list_described_keys
from pvegen.pull.history import list_description_commits
from pvegen.pve.text import escape_non_ascii
from pvegen.remote.removed_access import RemovedAccess
from pvegen.support.git import run_git
from pvegen.targets import Targets

Item = tuple[str, str]
"""A described access, as the script step that grants it and its name: for example ("accounts", "anna/sudo")."""


class CloneHistory:
    """The commits of a description. git runs only if the description has an item that a node lists as removed."""

    def __init__(self, path: Path, view: View, targets: Targets) -> None:
        self._path, self._view, self._targets = path, view, targets
        self._items: dict[str, dict[str, set[Item]] | None] = {}
        self._lock = threading.Lock()

    def find_returns(self, node: str, entries: Sequence[RemovedAccess]) -> list[RemovedAccess]:
        """Return the entries whose items were put back after their removal. Without a full history there are none."""
        described = [entry for entry in entries if self._get_item(node, entry) in self._current_items.get(node, ())]
        try:
            with self._lock:  # the nodes ask in parallel, and need the same commits
                return [entry for entry in described if self._is_put_back(node, entry)]
        except OSError, subprocess.TimeoutExpired:
            return []

    @cached_property
    def _current_items(self) -> dict[str, set[Item]]:
        return list_items_by_node(self._view)

    @cached_property
    def _parents(self) -> dict[str, list[str]]:
        commits = list_description_commits(self._path, self._view, self._targets)
        return {commit: parents for commit, *parents in commits}

    @cached_property
    def _author_times(self) -> dict[str, int]:
        """The author date of each commit. Unlike the commit date, a rebase does not make it look recent."""
        arguments = ("rev-list", "--no-walk", "--format=%at", "--stdin")
        words = run_git(self._path.parent, *arguments, stdin="\n".join(self._parents).encode()).stdout.decode().split()
        # Each commit has the words "commit", its ID, and its time.
        return {commit: int(seconds) for commit, seconds in zip(words[1::3], words[2::3], strict=False)}

    def _get_item(self, node: str, entry: RemovedAccess) -> Item:
        """Return the item of a description that gives this access. On ALT, sudo brings the group wheel with it."""
        item = (entry.step, entry.name)
        account, _, part = entry.name.partition("/")
        if (entry.step, part) == ("accounts", "group/wheel") and item not in self._current_items.get(node, ()):
            return (entry.step, f"{account}/sudo")
        return item

    def _is_put_back(self, node: str, entry: RemovedAccess) -> bool:
        item = self._get_item(node, entry)
        if not self._parents:
            return False
        if not self._has_item("HEAD", node, item):  # an uncommitted edit has added it
            return time.time() > entry.time
        later = [commit for commit, seconds in self._author_times.items() if seconds > entry.time]
        return any(self._has_item(commit, node, item) and self._was_missing(commit, node, item) for commit in later)

    def _was_missing(self, commit: str, node: str, item: Item) -> bool:
        """Return whether the last valid descriptions before a commit lack the item. A first commit proves nothing."""
        pending, seen = [commit], {commit}
        while pending:
            parents = self._parents.get(pending.pop())
            if not parents or any(self._has_item(parent, node, item) for parent in parents):
                return False
            invalid = {parent for parent in parents if self._load(parent) is None} - seen
            pending += invalid
            seen |= invalid
        return True

    def _has_item(self, commit: str, node: str, item: Item) -> bool:
        items = self._load(commit) or {}
        if node in items:
            return item in items[node]
        # A commit that only adds the node, or renames it, has put nothing back.
        return any(item in node_items for node_items in items.values())

    def _load(self, commit: str) -> dict[str, set[Item]] | None:
        """Return the items of a commit by node, or None if its description is missing or invalid."""
        if commit not in self._items:
            view = load_committed_description(self._path, commit, self._targets)
            self._items[commit] = list_items_by_node(view) if view else None
        return self._items[commit]


def find_returns_of_build(folder: Path, node: str, entries: Sequence[RemovedAccess]) -> list[RemovedAccess]:
    """Do the same as `CloneHistory.find_returns` for a build, if a description still matches it."""
    path = find_built_description(open_built_folder(folder).manifest, folder)
    view = load_unchecked_description(path) if path else None
    return CloneHistory(path, view, Targets(site=None)).find_returns(node, entries) if path and view else []


def list_items_by_node(view: View) -> dict[str, set[Item]]:
    """Return the items that each node's script describes, by their names in the lists of removals."""
    names = list_described_object_lines(view)
    names += [
        f"user/{escape_non_ascii(user.name)}/enabled" for user in view.description.user if user.enable is not False
    ]
    cluster_items = {("access", name) for name in names}
    items = {}
    for node in view.nodes:
        keys = list_described_keys(view, node)
        items[node.name] = cluster_items | {(step, key) for step in keys for key in keys[step]}
    return items
