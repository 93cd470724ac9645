"""Reads the files to bundle from a build output folder, and verifies them against manifest.toml."""

import hashlib
from pathlib import Path
from typing import NamedTuple

from pvegen.bundle import make_bundle_error
from pvegen.bundle.change_runbook import RUNBOOK_FILES, read_change_runbook
from pvegen.bundle.commit import format_commit_line
from pvegen.bundle.start import render_start_here
from pvegen.output import collapsed, lock, uncommitted
from pvegen.output.folder import find_manifest, read_built_file
from pvegen.output.manifest import MANIFEST, NAME, SUMS, Manifest, compute_sha256sums, parse_folder_manifest
from pvegen.output.parts import REVIEW_NAMES, SHELLCHECK_SETTINGS, SHELLCHECKRC
from pvegen.probe.script import build_probe_script
from pvegen.support import textfile
from pvegen.support.file_managers import is_file_manager_file

START = "START-HERE.txt"
PROBE = "probe.sh"
COMMIT = "COMMIT.txt"


class Bundle(NamedTuple):
    """A cluster's name and the files for its nodes, as {name: content} in packing order."""

    cluster: str
    files: dict[str, bytes]


def create_bundle_from_folder(folder: Path, runbook: Path | None = None) -> Bundle:
    """Creates the bundle for a built folder. Raises UserError if the folder was modified after the build.

    `runbook` is the folder of a change runbook to include.
    """
    names, files = read_build_folder(folder)
    where = str(folder)
    manifest = read_manifest(where, files)
    expected = {MANIFEST, SUMS, *manifest.digests, *REVIEW_NAMES, *uncommitted.list_local_files(folder)}
    _reject_unlisted_files(where, set(names), expected)
    if files.get(SUMS) != compute_sha256sums({name: files[name] for name in manifest.digests}):
        raise make_bundle_error("not_as_built", path=where, file=SUMS)

    files = {name: files[name] for name in (MANIFEST, *manifest.digests)}
    if SHELLCHECKRC in names:
        files[SHELLCHECKRC] = SHELLCHECK_SETTINGS
    # The script of a node that is named "probe" takes precedence.
    files.setdefault(PROBE, build_probe_script().encode())
    if runbook:
        files |= read_change_runbook(runbook, manifest)
    if commit_line := format_commit_line(manifest, folder):
        files[COMMIT] = commit_line
    files[START] = render_start_here(manifest, is_change=bool(runbook)).encode()
    return Bundle(manifest.cluster, sort_bundle_files(files | {SUMS: compute_sha256sums(files)}))


def read_build_folder(folder: Path) -> tuple[list[str], dict[str, bytes]]:
    """Returns the entry names and file contents of a build output folder, and locks out builds while reading."""
    try:
        with lock.lock_folder(folder.parent):
            names = sorted(entry.name for entry in folder.iterdir() if not is_file_manager_file(entry))
            paths = {name: folder / name for name in names} | {MANIFEST: find_manifest(folder)}
            return names, {name: read_built_file(path) for name, path in paths.items() if path.is_file()}
    except OSError as error:
        raise make_bundle_error("unreadable", path=error.filename or folder, why=error) from error


def sort_bundle_files(files: dict[str, bytes]) -> dict[str, bytes]:
    """Sorts the files of a bundle by name, with START-HERE.txt first."""
    return {name: files[name] for name in sorted(files, key=lambda name: (name != START, name))}


def verify_bundle_contents(where: str, bundle: Bundle) -> None:
    """Raises UserError if a bundle has a missing, extra or modified file. `where` names the bundle in messages."""
    files = bundle.files
    for name in files:
        if name != SHELLCHECKRC and not NAME.fullmatch(name):
            raise make_bundle_error("name", path=where, file=name)
    manifest = read_manifest(where, files)
    if manifest.cluster != bundle.cluster:
        raise make_bundle_error("other_cluster", path=where, folder=bundle.cluster, cluster=manifest.cluster)
    expected = {MANIFEST, SUMS, START, PROBE, COMMIT, SHELLCHECKRC, *RUNBOOK_FILES, *manifest.digests}
    _reject_unlisted_files(where, set(files), expected)
    # Other settings could hide findings from a reviewer.
    if files.get(SHELLCHECKRC, SHELLCHECK_SETTINGS) != SHELLCHECK_SETTINGS:
        raise make_bundle_error("not_as_built", path=where, file=SHELLCHECKRC)
    rest = {name: content for name, content in files.items() if name != SUMS}
    if START not in rest or files.get(SUMS) != compute_sha256sums(rest):
        raise make_bundle_error("not_as_built", path=where, file=SUMS)


def read_manifest(where: str, files: dict[str, bytes]) -> Manifest:
    """Parses the manifest among `files`, and verifies their checksums. Raises UserError on any mismatch."""
    manifest = read_unverified_manifest(where, files)
    for file, digest in manifest.digests.items():
        if file in files and hashlib.sha256(files[file]).hexdigest() == digest:
            continue
        if file in files and hashlib.sha256(textfile.normalize_text_bytes(files[file])).hexdigest() == digest:
            raise make_bundle_error("line_ends", path=where, file=file)
        if collapsed.commits_only_visible_files(files) or not manifest.has_checksums:
            raise make_bundle_error("not_built_here", path=where, file=file, version=manifest.version)
        raise make_bundle_error("not_as_built" if file in files else "missing", path=where, file=file)
    return manifest


def read_unverified_manifest(where: str, files: dict[str, bytes]) -> Manifest:
    """Parses the manifest among `files`. Raises UserError if it is missing or invalid."""
    try:
        return parse_folder_manifest(textfile.decode_text(files[MANIFEST]), where)
    except (KeyError, ValueError) as error:
        if clusters := sorted(str(path.parent) for path in Path(where).glob(f"*/{MANIFEST}")):
            raise make_bundle_error("above", path=where, folders=", ".join(clusters)) from error
        raise make_bundle_error("no_manifest", path=where) from error


def _reject_unlisted_files(where: str, names: set[str], expected: set[str]) -> None:
    if strays := sorted(names - expected):
        raise make_bundle_error("stray", path=where, files=", ".join(strays))
