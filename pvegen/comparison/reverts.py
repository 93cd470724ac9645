"""Detects when a description change returns a node's script to an earlier version, as `git revert` does.

The same description always gives the same script. A node that has since run a newer script recognizes the old one, and
refuses to run it without `--take-back` (see the shell function `need_newest`).
"""

import contextlib
import subprocess
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise
from pathlib import Path

from pvegen.comparison.committed_folder import CommittedFolder
from pvegen.comparison.compare import compare_clusters
from pvegen.comparison.variants import list_leaf_keys
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import (
    list_included_files,
    load_description_text,
    load_unchecked_description,
    load_unchecked_description_text,
)
from pvegen.describe.model.source_file import SourceFile
from pvegen.describe.parsing.converter import SourceReader
from pvegen.output.manifest import hash_description
from pvegen.support.git import read_git_output, run_git
from pvegen.targets import Targets, get_builtin_targets

# How many commits of the description are searched.
MAX_COMMITS = 20
# A revert needs the replaced version, and the one that replaced it.
_VERSIONS_IN_A_REVERT = 2


@dataclass
class _Version:
    """A committed version of a description. It is checked, and its scripts are planned, only when they are needed."""

    path: Path
    commit: str
    settings: set[object]
    targets: Targets

    @cached_property
    def view(self) -> View | None:
        """The description, or None if it is invalid."""
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            return load_committed_description(self.path, self.commit, self.targets)
        return None

    @cached_property
    def scripts(self) -> dict[str, Script]:
        return _plan_scripts_by_node(self.view, self.targets) if self.view else {}


def find_reverted_scripts(path: str, now: View, nodes: Collection[str] | None, targets: Targets) -> dict[str, str]:
    """Finds the nodes whose new script is identical to an earlier, since replaced version in the git history.

    Returns {node: commit of that version}, which is empty if the description is not in git. `nodes` are the nodes whose
    scripts change. None selects the nodes of the latest committed change, which is already built.
    """
    if nodes is not None and not nodes:
        return {}
    history = _load_earlier_versions(Path(path), now, targets)
    if len(history) < _VERSIONS_IN_A_REVERT:
        return {}
    if nodes is None:
        previous = next((version.view for version in history if version.view), None)
        nodes = _list_changed_nodes(previous, now, targets) if previous else ()

    current = _plan_scripts_by_node(now, targets)
    reverted: dict[str, str] = {}
    for earlier, later in _list_returns(history, now):
        # A node that was not described in between has left the cluster, and returns as a new installation.
        for node in earlier.scripts.keys() & later.scripts.keys() & set(nodes):
            if earlier.scripts[node] == current[node] != later.scripts[node]:
                reverted.setdefault(node, earlier.commit)
    return {node: reverted[node] for node in nodes if node in reverted}


def _list_changed_nodes(old: View, new: View, targets: Targets) -> Collection[str]:
    old_target, new_target = (targets.load(view.description.cluster.target) for view in (old, new))
    return compare_clusters(old, old_target, new, new_target).run


def _list_returns(history: Sequence[_Version], now: View) -> Iterator[tuple[_Version, _Version]]:
    """Yields each valid version with its valid successor, if the change between them has been undone in some part.

    Only then can a script have returned. This spares the checks and the scripts of most versions.
    """
    present = _list_settings(now)
    has_returned = False
    for number, (later, earlier) in enumerate(pairwise(history)):
        has_returned = has_returned or bool((earlier.settings ^ later.settings) - (earlier.settings ^ present))
        if has_returned and earlier.view:
            has_returned = False
            if successor := next((version for version in history[number::-1] if version.view), None):
                yield earlier, successor


def _list_settings(view: View) -> set[object]:
    """Returns each value with its key, both with and without the positions of its entries, which may have moved."""
    settings: set[object] = set()
    for path, _, value in list_leaf_keys(view.description):
        settings |= {(path, value), (tuple(part for part in path if isinstance(part, str)), value)}
    return settings


def find_later_change(path: Path, commit: str) -> str:
    """Returns a commit after `commit` in which the description has other values, even if it was reverted, or "".

    Raises the errors of `read_git_output`.
    """
    now = load_unchecked_description(path)
    if now is None:
        return ""
    files = [*list_description_files(path, now), *list_submodules(path, now)]
    # Without --full-history, git skips a merge and its revert if both came in through another merge.
    arguments = ("rev-list", "--full-history", f"--max-count={MAX_COMMITS}", f"{commit}..HEAD", "--", *files)
    # The file may have had another name then.
    earlier_checksum = _hash_committed_description(path, commit) or hash_description(now)
    for later in read_git_output(path.parent, *arguments).split():
        if _hash_committed_description(path, later) not in (earlier_checksum, ""):
            return later
    return ""


def find_change_reverted_after(path: Path, time: int) -> str:
    """Returns a commit from after a Unix time that has left the present description, or "".

    The description must have been committed before that change too. Otherwise a node whose clock is behind would seem
    to have missed the ordinary history. Raises the errors of `read_git_output`.
    """
    now = load_unchecked_description(path)
    if now is None:
        return ""
    files = [*list_description_files(path, now), *list_submodules(path, now)]
    # A rebase keeps the author's date.
    arguments = ("log", "--full-history", "--topo-order", f"--max-count={MAX_COMMITS}", "--no-show-signature")
    lines = read_git_output(path.parent, *arguments, "--no-follow", "--format=%H %at", "--", *files).splitlines()
    history = [(commit, int(date)) for commit, date in map(str.split, lines)]
    checksum, later = hash_description(now), ""
    for number, (commit, date) in enumerate(history):
        if not later and all(older_date <= time for _, older_date in history[number:]):
            break
        found = _hash_committed_description(path, commit)
        if later and found == checksum:
            return later
        if date > time and found not in (checksum, ""):
            later = commit
    return ""


def _hash_committed_description(path: Path, commit: str) -> str:
    """Returns the checksum of a description at a commit, or "" if it is missing or invalid."""
    view = load_committed_description(path, commit, get_builtin_targets())
    return hash_description(view) if view else ""


def list_description_files(path: Path, view: View) -> list[str]:
    """Returns a description's own file, its included files and its source files, relative to its folder."""
    sources = {leaf.value.path for leaf in list_leaf_keys(view.description) if isinstance(leaf.value, SourceFile)}
    return [path.name, *list_included_files(path), *sorted(sources)]


def list_submodules(path: Path, view: View) -> list[str]:
    """Returns the submodules with files of a description, relative to its folder."""
    root = path.parent.resolve()
    folders = {*(root / name).resolve().parents for name in list_description_files(path, view)}
    inner = [folder for folder in folders if root in folder.parents and (folder / ".git").exists()]
    return sorted(folder.relative_to(root).as_posix() for folder in inner)


def load_committed_description(path: Path, commit: str, targets: Targets) -> View | None:
    """Returns a description at a commit, or None if it is missing or invalid. Raises the errors of `run_git`."""
    return _load_at_commit(
        path, commit, lambda name, data, read: load_description_text(name, data, targets, read, as_baseline=True).view
    )


def _load_at_commit(path: Path, commit: str, load: Callable[[str, bytes, SourceReader], View | None]) -> View | None:
    shown = run_git(path.parent, "show", f"{commit}:./{path.name}")
    if shown.returncode:
        return None
    return load(f"{commit}:{path}", shown.stdout, CommittedFolder(path.parent, commit).read_file)


def _plan_scripts_by_node(view: View, targets: Targets) -> dict[str, Script]:
    return {script.node: script for script in plan_node_scripts(view, targets.load(view.description.cluster.target))}


def _load_earlier_versions(path: Path, now: View, targets: Targets) -> list[_Version]:
    """Returns the readable committed versions before `now`, newest first. It stops if too few are left for a revert.

    A commit also counts if it changes only an included file or a source file of the current description.
    """
    files = [*list_description_files(path, now), *list_submodules(path, now)]
    versions: list[_Version] = []
    with contextlib.suppress(OSError, subprocess.TimeoutExpired):
        log = run_git(path.parent, "rev-list", "--abbrev-commit", f"--max-count={MAX_COMMITS}", "HEAD", "--", *files)
        commits = log.stdout.decode().split()
        while commits and len(versions) + len(commits) >= _VERSIONS_IN_A_REVERT:
            commit = commits.pop(0)
            view = _load_at_commit(path, commit, load_unchecked_description_text)
            if view and (versions or hash_description(view) != hash_description(now)):
                versions.append(_Version(path, commit, _list_settings(view), targets))
    return versions
