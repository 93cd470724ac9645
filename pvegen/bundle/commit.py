"""Decides which git commit a bundle and its signature may name (docs/reference/description/bundle.md).

A bundle is the archive that carries a build's scripts to air-gapped nodes. The build's manifest lists the scripts'
checksums, and the custom snippets (shell templates) that were used.
"""

import subprocess
import time
from pathlib import Path
from typing import NamedTuple

from pvegen.bundle import format_bundle_message
from pvegen.comparison.reverts import list_description_files, list_submodules
from pvegen.comparison.stale_build import find_built_description
from pvegen.describe.load import load_unchecked_description
from pvegen.messages.errors import print_error
from pvegen.output.manifest import COMPLETE_MANIFEST, MANIFEST, Manifest, parse_manifest
from pvegen.support.git import read_git_output, run_git

UNCOMMITTED, _UNKNOWN = "uncommitted", "unknown"


class _Commit(NamedTuple):
    """HEAD's ID and its date in seconds, if there is one, and a warning if the build differs from it."""

    name: str = _UNKNOWN
    seconds: int | None = None
    warning: str = ""


def find_commit(manifest: Manifest, folder: Path) -> str:
    """Returns the ID of HEAD if the build matches that commit, or else "uncommitted" or "unknown".

    The build matches if its description and snippets have no uncommitted edits, and HEAD has no different build of the
    cluster. The reason for "uncommitted" is printed as a warning. `folder` is in the same project as the description.
    """
    commit = _match_commit(manifest, folder)
    if commit.warning:
        print_error(commit.warning)
        return UNCOMMITTED
    return commit.name


def format_commit_line(manifest: Manifest, folder: Path) -> bytes:
    """Returns the line that dates an archive with HEAD, or nothing without a commit.

    Uncommitted changes get that date too. With the present time, an edit would make an outdated clone the newest.
    """
    commit = _match_commit(manifest, folder)
    if commit.seconds is None:
        return b""
    date = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(commit.seconds))
    suffix = f" {UNCOMMITTED}" if commit.warning else ""
    return f"pvegen-commit 1 {date} {commit.name}{suffix}\n".encode()


def _match_commit(manifest: Manifest, folder: Path) -> _Commit:
    path = find_built_description(manifest, folder)
    view = load_unchecked_description(path) if path else None
    if path is None or view is None:
        return _Commit()

    repository = path.parent
    try:
        # git reports an edit inside a submodule only under the submodule's own path.
        files = [*list_description_files(path, view), *list_submodules(path, view)]
        edited_file = _find_uncommitted_file(repository, files, manifest.snippets)
        if edited_file:
            warning = format_bundle_message("uncommitted_file", file=edited_file)
        else:
            warning = _explain_other_scripts(repository, manifest)
        # A change is as new as its merge or rebase, which keep the author's date.
        head = read_git_output(repository, "rev-list", "--no-walk", "--timestamp", "--ignore-missing", "HEAD", "--")
    except OSError, subprocess.SubprocessError:
        return _Commit()
    if not head:
        return _Commit(warning=warning)
    seconds, name = head.split()
    return _Commit(name, int(seconds), warning)


def _find_uncommitted_file(repository: Path, files: list[str], snippets: tuple[str, ...]) -> str:
    """Returns a file of the description, or a custom snippet, that differs from HEAD, or ""."""
    status = ("status", "--porcelain", "-z", "--untracked-files=all")
    entries = read_git_output(repository, *status, "--ignored", "--", *(f":(literal){name}" for name in files))
    if snippets:
        # The manifest does not name the folder of the custom snippets.
        entries += read_git_output(repository, *status, "--", *(f":(top,glob)**/{name}" for name in snippets))
    first_entry = entries.partition("\0")[0]
    return first_entry[len("XY ") :]  # two status letters precede the path


def _explain_other_scripts(repository: Path, manifest: Manifest) -> str:
    """Returns a warning if HEAD has builds of this cluster, and none of them is the manifest's build."""
    warning = ""
    for path in read_git_output(repository, "ls-tree", "-r", "-z", "--name-only", "--full-tree", "HEAD").split("\0"):
        if not f"/{path}".endswith(f"/{manifest.cluster}/{MANIFEST}"):
            continue
        try:
            committed = parse_manifest(read_git_output(repository, "cat-file", "blob", f"HEAD:{path}"))
        except ValueError:
            continue  # another program's file
        if not committed.has_checksums:
            committed = _find_local_build(repository, path) or committed
        if committed.digests == manifest.digests:
            return ""
        if committed.version != manifest.version:
            key = "uncommitted_version"
        else:
            key = "uncommitted_build" if committed.has_checksums else "not_built_from_head"
        warning = format_bundle_message(key, file=path, committed=committed.version, version=manifest.version)
    return warning


def _find_local_build(repository: Path, manifest_path: str) -> Manifest | None:
    """Returns the complete manifest of this clone's own build, if that has produced the files which HEAD has.

    With `commit_scripts = false`, only a build shows which scripts belong to a commit. A bundle could claim any.
    """
    folder = manifest_path.removesuffix(MANIFEST)
    top = repository / read_git_output(repository, "rev-parse", "--show-cdup").strip()
    try:
        local = parse_manifest((top / folder / COMPLETE_MANIFEST).read_text("utf-8"))
    except OSError, ValueError:
        return None
    is_of_head = local.belongs_to(lambda name: run_git(repository, "cat-file", "blob", f"HEAD:{folder}{name}").stdout)
    return local if is_of_head else None
