"""Finds the commit that builds the script that a node ran, in a repository that has no digests.

With `commit_scripts = false`, the recent commits that have changed the manifest are built again in memory.
"""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

from pvegen.comparison.rebuild import Rebuilder
from pvegen.node_output.receipts.history import PastBuild
from pvegen.output.collapsed import VERSION
from pvegen.output.manifest import MANIFEST, Manifest, parse_manifest
from pvegen.support.git import read_git_output, run_git

# The commits that are built for each age. The first age that has the script counts.
_MAX_COMMITS = 10
_REVISIONS = {
    "newer": ("--ancestry-path", "--exclude=refs/stash", "--all", "^HEAD"),
    "older": ("HEAD",),
    "branch": ("--exclude=refs/stash", "--all", "^HEAD"),
}
_LOG = ("log", "--no-show-signature", "--no-color", "--date=short", "--format=%h %cd", f"--max-count={_MAX_COMMITS}")


def find_commit_that_builds(folder: Path, node: str, digest: str) -> PastBuild | None:
    """Return a recent commit whose build in `folder` gives the node a script with this digest."""
    rebuilder = Rebuilder()
    try:
        for build in _list_recent_builds(folder):
            manifest = _read_manifest(folder, build.commit)
            if manifest is None or manifest.has_checksums:
                continue
            version_file = _read_file(folder, build.commit, VERSION)
            if rebuilder.compute_digests(manifest, version_file, [node]).get(node) == digest:
                return build
    except (OSError, subprocess.SubprocessError):
        return None
    return None


def _list_recent_builds(folder: Path) -> Iterator[PastBuild]:
    """Yield the commits that have changed the manifest. A shallow clone cannot tell their age, and has none."""
    if read_git_output(folder, "rev-parse", "--is-shallow-repository") != "false\n":
        return
    for age, revisions in _REVISIONS.items():
        for line in read_git_output(folder, *_LOG, *revisions, "--", MANIFEST).splitlines():
            yield PastBuild(age, *line.split())


def _read_manifest(folder: Path, commit: str) -> Manifest | None:
    try:
        return parse_manifest(_read_file(folder, commit, MANIFEST).decode())
    except ValueError:
        return None


def _read_file(folder: Path, commit: str, name: str) -> bytes:
    return run_git(folder, "cat-file", "blob", f"{commit}:./{name}").stdout
