"""Detects when a description change returns a node's script to an earlier version, as `git revert` does.

The same description always gives the same script. A node that has since run a newer script recognizes the old one, and
refuses to run it without `--take-back` (see the shell function `need_newest`).
"""

import contextlib
import subprocess
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import batched, pairwise
from pathlib import Path

from pvegen.comparison.committed_folder import CommittedFolder
from pvegen.comparison.compare import compare_clusters
from pvegen.comparison.undone_changes import Settings, list_settings, may_be_undone, read_settings
from pvegen.comparison.variants import list_leaf_keys
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import (
    list_included_files,
    load_description_text,
    load_unchecked_description,
)
from pvegen.describe.model.source_file import SourceFile
from pvegen.output.manifest import hash_description
from pvegen.support.git import read_git_output, read_objects, run_git
from pvegen.targets import Targets, get_builtin_targets

# How many commits of the description are searched.
MAX_COMMITS = 20


@dataclass
class _Version:
    """A committed version of a description. It is checked, and its scripts are planned, only when they are needed."""

    path: Path
    commit: str
    settings: Settings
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
    file = Path(path)
    files = [*list_description_files(file, now), *list_submodules(file, now)]
    history = _list_versions(file, files, targets)
    returns = list(_list_returns(history, read_settings(file.parent, files))) if history else []
    if not returns:
        return {}
    if nodes is None:
        views = (version.view for version in history)
        previous = next((view for view in views if view and hash_description(view) != hash_description(now)), None)
        nodes = _list_changed_nodes(previous, now, targets) if previous else ()

    current = _plan_scripts_by_node(now, targets)
    reverted: dict[str, str] = {}
    for earlier, later in returns:
        # A node that was not described in between has left the cluster, and returns as a new installation.
        for node in earlier.scripts.keys() & later.scripts.keys() & set(nodes):
            if earlier.scripts[node] == current[node] != later.scripts[node]:
                reverted.setdefault(node, earlier.commit)
    return {node: reverted[node] for node in nodes if node in reverted}


def _list_changed_nodes(old: View, new: View, targets: Targets) -> Collection[str]:
    old_target, new_target = (targets.load(view.description.cluster.target) for view in (old, new))
    return compare_clusters(old, old_target, new, new_target).run


def _list_returns(history: Sequence[_Version], present: Settings) -> Iterator[tuple[_Version, _Version]]:
    """Yields each valid version with its valid successor, if the change between them may have been undone.

    Only then can a script have returned. This spares the checks and the scripts of most versions.
    """
    has_returned = False
    for number, (later, earlier) in enumerate(pairwise(history)):
        has_returned = has_returned or may_be_undone(earlier.settings, later.settings, present)
        if has_returned and earlier.view:
            has_returned = False
            if successor := next((version for version in history[number::-1] if version.view), None):
                yield earlier, successor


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
    shown = run_git(path.parent, "show", f"{commit}:./{path.name}")
    if shown.returncode:
        return None
    read_source = CommittedFolder(path.parent, commit).read_file
    return load_description_text(f"{commit}:{path}", shown.stdout, targets, read_source, as_baseline=True).view


def _plan_scripts_by_node(view: View, targets: Targets) -> dict[str, Script]:
    return {script.node: script for script in plan_node_scripts(view, targets.load(view.description.cluster.target))}


def _list_versions(path: Path, files: list[str], targets: Targets) -> list[_Version]:
    """Returns the latest committed versions, newest first. A commit counts if it changes any of the files."""
    with contextlib.suppress(OSError, subprocess.TimeoutExpired):
        log = run_git(path.parent, "rev-list", "--abbrev-commit", f"--max-count={MAX_COMMITS}", "HEAD", "--", *files)
        commits = log.stdout.decode().split()
        contents = read_objects(path.parent, [f"{commit}:./{name}" for commit in commits for name in files])
        return [
            _Version(path, commit, list_settings(zip(files, batch, strict=True)), targets)
            for commit, batch in zip(commits, batched(contents, len(files), strict=True), strict=True)
        ]
    return []
