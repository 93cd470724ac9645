"""Finds the commit that introduced the script that a node ran, by searching the Git history for its digest."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from pvegen.git import run_git

_DIGEST = re.compile(r"[0-9a-f]{64}")
# These options override the repository's configuration, so that Git runs no helpers and prints nothing extra.
_LOG = (
    "-c", "log.showRoot=true", "log", "--exclude=refs/stash", "--all", "--full-history", "--topo-order", "-m", "-s",
    "--no-show-signature", "--no-textconv", "--no-ext-diff", "--no-color", "--date=short", "--format=%H %h %cd",
)  # fmt: skip


class PastBuild(NamedTuple):
    """A build in the Git history.

    age is "older" or "newer" than the local build, or "branch" if neither is an ancestor of the other. commit is the
    abbreviated hash of the commit that introduced it, and date its date (YYYY-MM-DD).
    """

    age: str
    commit: str
    date: str


class _Commit(NamedTuple):
    full_hash: str
    short: str
    date: str


def find_build_in_history(folder: Path, node: str, digest: str, built: str) -> PastBuild | None:
    """Find the build of a node's script by its digest. Return None if Git is missing, has no such build, or the clone
    is shallow.

    folder is the build folder in the working tree. digest is that of the script that ran on the node, and built that of
    the local script; both are the 64 hexadecimal digits in a script's second line.
    """
    if not _DIGEST.fullmatch(digest) or _read_git_output(folder, "rev-parse", "--is-shallow-repository") != "false\n":
        return None
    found = _list_commits_adding_build(folder, node, digest)
    here = _find_current_build_commit(folder, node, built)
    after = [commit for commit in found if commit.full_hash != here and _is_ancestor(folder, here, commit.full_hash)]
    if after:
        return _make_past_build("newer", after[-1])
    before = [commit for commit in found if _is_ancestor(folder, commit.full_hash, here)]
    if before:
        return _make_past_build("older", before[0])
    return _make_past_build("branch", found[0]) if found else None


def _make_past_build(age: str, commit: _Commit) -> PastBuild:
    return PastBuild(age, commit.short, commit.date)


def _find_current_build_commit(folder: Path, node: str, built: str) -> str:
    """Return the commit of the local build: HEAD, unless the working tree holds a build from another commit."""
    commits = [] if _commit_has_build(folder, node, built, "HEAD") else _list_commits_adding_build(folder, node, built)
    return commits[0].full_hash if commits else (_read_git_output(folder, "rev-parse", "HEAD") or "").strip()


def _list_commits_adding_build(folder: Path, node: str, digest: str) -> list[_Commit]:
    """Return the commits that introduced a build, newest first. Merges and moved build folders are included."""
    lines = (_read_git_output(folder, *_LOG, f"-S{digest}", "--", *_build_script_pathspecs(node)) or "").splitlines()
    commits = [_Commit(*line.split()) for line in dict.fromkeys(lines)]
    # `git log -S` also finds the commits that removed the digest.
    return [commit for commit in commits if _commit_has_build(folder, node, digest, commit.full_hash)]


def _build_script_pathspecs(node: str) -> list[str]:
    """Matches a node's script and its node-specific part, which has the digest if only the parts are committed."""
    return [f":(top,glob)**/{node}.sh", f":(top,glob)**/parts/node-{node}.sh"]


def _commit_has_build(folder: Path, node: str, digest: str, commit: str) -> bool:
    return (
        _read_git_output(folder, "grep", "-q", "-F", "-e", digest, commit, "--", *_build_script_pathspecs(node))
        is not None
    )


def _is_ancestor(folder: Path, one: str, other: str) -> bool:
    """Return whether the first commit is the other one or an ancestor of it."""
    return _read_git_output(folder, "merge-base", "--is-ancestor", one, other) is not None


def _read_git_output(folder: Path, *words: str) -> str | None:
    """Return the output of a Git command, or None if it fails or Git is not installed."""
    try:
        done = run_git(folder, *words)
    except (OSError, subprocess.TimeoutExpired):
        return None
    return done.stdout.decode(errors="replace") if done.returncode == 0 else None
