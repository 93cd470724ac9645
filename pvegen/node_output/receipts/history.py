"""Finds the commit that introduced the script that a node ran, by searching the Git history for its digest."""

import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from pvegen.support.git import run_git

_DIGEST = re.compile(r"[0-9a-f]{64}")
# These options override the repository's configuration, so that Git runs no helpers and prints nothing extra.
_FORMAT = ("--no-show-signature", "--no-follow", "--no-color", "-s", "--date=short", "--format=%H %h %cd")
_LOG = (
    "-c", "log.showRoot=true", "log", "--exclude=refs/stash", "--all", "--full-history", "--topo-order", "-m",
    "--no-textconv", "--no-ext-diff", *_FORMAT,
)  # fmt: skip


class PastBuild(NamedTuple):
    """An earlier or later version of a node script, found in the Git history.

    - `age`: "older" or "newer" than the local build, or "branch" if neither is an ancestor of the other.
    - `commit`: the abbreviated hash of the commit that introduced it.
    - `date`: the date of that commit (YYYY-MM-DD).
    """

    age: str
    commit: str
    date: str


class _Commit(NamedTuple):
    full_hash: str
    short: str
    date: str


def find_build_in_history(folder: Path, node: str, digest: str, built: str) -> PastBuild | None:
    """Search the Git history for the version of the script that a node ran.

    - `folder`: the build folder in the working tree.
    - `digest`: the checksum of the script that ran on the node: the 64 hexadecimal digits in its second line.
    - `built`: the same checksum of the local script.

    Return None if Git is missing, has no such version, or the clone is shallow.
    """
    if not _DIGEST.fullmatch(digest) or _read_git_output(folder, "rev-parse", "--is-shallow-repository") != "false\n":
        return None

    commits = _list_commits_adding_build(folder, node, digest)
    return _select_build(folder, commits, _find_current_build_commit(folder, node, built)) if commits else None


def find_build_of_commit(folder: Path, commit: str, node: str, built: str) -> PastBuild | None:
    """Return the build that a folder has at a commit, or None if the clone is shallow and cannot tell its age.

    `built` is the checksum of the local script of `node`, or "" if Git does not get the scripts.
    """
    if _read_git_output(folder, "rev-parse", "--is-shallow-repository") != "false\n":
        return None
    line = _read_git_output(folder, "log", "-1", *_FORMAT, commit, "--", ".")
    local_commit = _find_current_build_commit(folder, node, built) if built else "HEAD"
    return _select_build(folder, [_Commit(*line.split())], local_commit) if line else None


def _select_build(folder: Path, commits: list[_Commit], local_commit: str) -> PastBuild:
    """Return the commit that is nearest to that of the local build, with its age. `commits` has the newest first."""
    local_commit = (_read_git_output(folder, "rev-parse", local_commit) or "").strip()
    after = [
        commit
        for commit in commits
        if commit.full_hash != local_commit and _is_ancestor_commit(folder, local_commit, commit.full_hash)
    ]
    if after:
        return _make_build_record_from_commit("newer", after[-1])
    before = [commit for commit in commits if _is_ancestor_commit(folder, commit.full_hash, local_commit)]
    if before:
        return _make_build_record_from_commit("older", before[0])
    return _make_build_record_from_commit("branch", commits[0])


def _make_build_record_from_commit(age: str, commit: _Commit) -> PastBuild:
    return PastBuild(age, commit.short, commit.date)


def _find_current_build_commit(folder: Path, node: str, built: str) -> str:
    """Return the Git commit that the local node script belongs to.

    This is HEAD, unless the working tree holds a script from another commit.
    """
    if not _commit_has_build(folder, node, built, "HEAD"):
        commits = _list_commits_adding_build(folder, node, built)
        if commits:
            return commits[0].full_hash
    return "HEAD"


def _list_commits_adding_build(folder: Path, node: str, digest: str) -> list[_Commit]:
    """Return the Git commits that introduced the node script with this checksum, newest first.

    Merges and moved build folders are included.
    """
    pathspecs = _build_script_pathspecs(folder, node)
    lines = (_read_git_output(folder, *_LOG, f"-S{digest}", "--", *pathspecs) or "").splitlines()
    commits = [_Commit(*line.split()) for line in dict.fromkeys(lines)]
    # `git log -S` also finds the commits that removed the digest.
    return [commit for commit in commits if _commit_has_build(folder, node, digest, commit.full_hash)]


def _build_script_pathspecs(folder: Path, node: str) -> list[str]:
    """Return the Git pathspecs of the files that can contain the checksum of a node's script.

    These are the script itself and, for repositories that commit scripts in split form, its title. Up to
    pvegen 0.6.0, the title was in the node's own part. The folder may have moved, but it keeps its cluster's name.
    """
    names = (f"{node}.sh", f"parts/title-{node}.sh", f"parts/node-{node}.sh")
    return [f":(top,glob)**/{folder.resolve().name}/{name}" for name in names]


def _commit_has_build(folder: Path, node: str, digest: str, commit: str) -> bool:
    return (
        _read_git_output(folder, "grep", "-q", "-F", "-e", digest, commit, "--", *_build_script_pathspecs(folder, node))
        is not None
    )


def _is_ancestor_commit(folder: Path, ancestor: str, descendant: str) -> bool:
    """Return whether the first commit is an ancestor of the second, or the same commit."""
    return _read_git_output(folder, "merge-base", "--is-ancestor", ancestor, descendant) is not None


def _read_git_output(folder: Path, *words: str) -> str | None:
    """Return the output of a Git command, or None if it fails or Git is not installed."""
    try:
        done = run_git(folder, *words)
    except OSError, subprocess.TimeoutExpired:
        return None
    return done.stdout.decode(errors="replace") if done.returncode == 0 else None
