"""Detects when a description change returns a node's script to an earlier version, as `git revert` does.

The same description always gives the same script. A node that has since run a newer script recognizes the old one, and
refuses to run it without `--take-back` (see the shell function `need_newest`).
"""

import contextlib
import subprocess
from collections.abc import Collection
from pathlib import Path
from typing import NamedTuple

from pvegen.comparison.committed_folder import CommittedFolder
from pvegen.comparison.compare import compare_clusters
from pvegen.comparison.variants import list_leaf_keys
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import list_included_files, load_description_text, load_unchecked_description
from pvegen.describe.model.source_file import SourceFile
from pvegen.output.manifest import hash_description
from pvegen.support.git import read_git_output, run_git
from pvegen.targets import Targets, get_builtin_targets

# How many commits of the description are searched.
MAX_COMMITS = 20
# A revert needs the replaced version, and the one that replaced it.
_VERSIONS_IN_A_REVERT = 2


class _Version(NamedTuple):
    commit: str
    view: View


def find_reverted_scripts(path: str, now: View, nodes: Collection[str] | None, targets: Targets) -> dict[str, str]:
    """Finds the nodes whose new script is identical to an earlier, since replaced version in the git history.

    Returns {node: commit of that version}, which is empty if the description is not in git. `nodes` are the nodes whose
    scripts change. None selects the nodes of the latest committed change, which is already built.
    """
    if nodes is not None and not nodes:
        return {}
    target = targets.load(now.description.cluster.target)
    history = _load_earlier_versions(Path(path), now, targets)
    if len(history) < _VERSIONS_IN_A_REVERT:
        return {}
    if nodes is None:
        previous = history[0].view
        nodes = compare_clusters(previous, targets.load(previous.description.cluster.target), now, target).run

    current = _plan_scripts_by_node(now, targets)
    differed: set[str] = set()
    reverted: dict[str, str] = {}
    for commit, view in history:
        earlier = _plan_scripts_by_node(view, targets)
        # A node that was not described in between has left the cluster, and returns as a new installation.
        for node in earlier.keys() & nodes:
            if earlier[node] != current[node]:
                differed.add(node)
            elif node in differed:
                reverted.setdefault(node, commit)
    return {node: reverted[node] for node in nodes if node in reverted}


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


def _load_earlier_versions(path: Path, now: View, targets: Targets) -> list[_Version]:
    """Returns the valid committed versions before `now`, newest first. It stops if too few are left for a revert.

    A commit also counts if it changes only an included file or a source file of the current description.
    """
    files = [*list_description_files(path, now), *list_submodules(path, now)]
    versions: list[_Version] = []
    with contextlib.suppress(OSError, subprocess.TimeoutExpired):
        log = run_git(path.parent, "rev-list", "--abbrev-commit", f"--max-count={MAX_COMMITS}", "HEAD", "--", *files)
        commits = log.stdout.decode().split()
        while commits and len(versions) + len(commits) >= _VERSIONS_IN_A_REVERT:
            commit = commits.pop(0)
            view = load_committed_description(path, commit, targets)
            if view and (versions or hash_description(view) != hash_description(now)):
                versions.append(_Version(commit, view))
    return versions
