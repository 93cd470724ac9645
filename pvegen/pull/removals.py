"""Finds the objects that were removed at a node's console, and that an outdated description would create again.

For example, a colleague deletes a user from the description and runs the new script at the console. The node remembers
that as a ConsoleRemoval. If this git clone still describes the user, and no commit has ever deleted the user, the clone
is outdated.
"""

import subprocess
from collections.abc import Sequence
from pathlib import Path

from pvegen.comparison.reverts import load_committed_description
from pvegen.compose.described_objects import list_described_object_lines
from pvegen.describe.derivation.views import View
from pvegen.probe.records import list_described_keys
from pvegen.pull.history import list_description_commits
from pvegen.remote.apply_record import ConsoleRemoval
from pvegen.targets import Targets

# The prefix of a name in messages, by the script step that has removed it: "anna" becomes "account/anna".
_KINDS_BY_STEP = {"accounts": "account", "root-keys": "root-key", "bundle": "bundle-signer"}


def filter_described(removals: Sequence[ConsoleRemoval], view: View) -> list[ConsoleRemoval]:
    """Return the removals of objects and entries that a description has."""
    if not removals:
        return []
    objects = set(list_described_object_lines(view))
    keys_by_node = {node.name: list_described_keys(view, node) for node in view.nodes}

    def is_described(removal: ConsoleRemoval) -> bool:
        if not removal.node:  # a cluster-wide object
            return removal.name in objects
        return removal.name in keys_by_node.get(removal.node, {}).get(removal.step, ())

    return list(filter(is_described, removals))


def filter_uncommitted_removals(
    removals: Sequence[ConsoleRemoval], path: Path, view: View, targets: Targets
) -> list[ConsoleRemoval] | None:
    """Return the removals that no commit has made, or None without a complete git history.

    A node remembers a removal for years, so all commits are searched, the newest first.
    """
    if not removals:
        return []
    try:
        commits = list_description_commits(path, view, targets, "--topo-order")
        if not commits:
            return None
        uncommitted = set(removals)

        # A commit has made a removal if it lacks an object that its parent describes. A commit with an invalid
        # description is skipped: its children are compared with its parents.
        missing_in_children: dict[str, set[ConsoleRemoval]] = {}
        for commit, *parents in commits:
            missing = missing_in_children.pop(commit, set())
            if committed := load_committed_description(path, commit, targets):
                described = set(filter_described(removals, committed))
                uncommitted -= described & missing
                missing = set(removals) - described
            if not uncommitted:
                break
            for parent in parents:
                missing_in_children.setdefault(parent, set()).update(missing)
    except OSError, subprocess.TimeoutExpired:
        return None
    return [removal for removal in removals if removal in uncommitted]


def name_removals(removals: Sequence[ConsoleRemoval]) -> list[str]:
    """Return the names for a message. The groups and keys of a user or account that is also removed are omitted."""
    names = sorted(set(map(_name_removal, removals)))
    owners = tuple(f"{name}/" for name in names if name.startswith(("user/", "account/")))
    return [name for name in names if not name.startswith(owners)]


def _name_removal(removal: ConsoleRemoval) -> str:
    kind = _KINDS_BY_STEP.get(removal.step)
    return f"{kind}/{removal.name}" if kind else removal.name
