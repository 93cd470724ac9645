"""Finds the commit that builds the script that a node ran, in a repository that has no digests.

With `commit_scripts = false`, the recent commits that have changed the manifest are built again in memory.
"""

import subprocess
from collections.abc import Iterator
from functools import cached_property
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


class RebuiltHistory:
    """The recent builds of one cluster's folder. Each commit is read once, for all nodes."""

    def __init__(self, folder: Path) -> None:
        self._folder, self._rebuilder = folder, Rebuilder()
        self._files: dict[str, tuple[Manifest | None, bytes]] = {}

    @cached_property
    def _builds(self) -> list[PastBuild]:
        return list(_list_recent_builds(self._folder))

    def find_commit_that_builds(self, node: str, digest: str) -> PastBuild | None:
        """Return a recent commit whose build gives the node a script with this digest."""
        try:
            return next((build for build in self._builds if self._compute_digest(build.commit, node) == digest), None)
        except OSError, subprocess.SubprocessError:
            return None

    def _compute_digest(self, commit: str, node: str) -> str | None:
        if commit not in self._files:
            manifest = read_committed_manifest(self._folder, commit)
            self._files[commit] = manifest, _read_file(self._folder, commit, VERSION)
        manifest, version_file = self._files[commit]
        if manifest is None or manifest.has_checksums:
            return None
        return self._rebuilder.compute_digests(manifest, version_file, [node]).get(node)


def _list_recent_builds(folder: Path) -> Iterator[PastBuild]:
    """Yield the commits that have changed the manifest. A shallow clone cannot tell their age, and has none."""
    if read_git_output(folder, "rev-parse", "--is-shallow-repository") != "false\n":
        return
    for age, revisions in _REVISIONS.items():
        for line in read_git_output(folder, *_LOG, *revisions, "--", MANIFEST).splitlines():
            yield PastBuild(age, *line.split())


def read_committed_manifest(folder: Path, commit: str) -> Manifest | None:
    """Return the manifest that a built folder had at a commit, or None if git has no valid one."""
    try:
        return parse_manifest(_read_file(folder, commit, MANIFEST).decode())
    except ValueError, OSError, subprocess.SubprocessError:
        return None


def _read_file(folder: Path, commit: str, name: str) -> bytes:
    return run_git(folder, "cat-file", "blob", f"{commit}:./{name}").stdout
