"""Detects a build whose description has been edited since.

A build, such as dist/office, does not store the path of its description, so that it is the same in every clone. Its
manifest has the description's checksum (`digest`) and a copy of its values (`stated`). This module therefore searches
for the TOML files that describe a cluster of the same name, and compares their checksums.
"""

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from pvegen.comparison.built_folder import hash_recorded_description, looks_like_description, open_built_folder
from pvegen.describe.load import load_unchecked_description
from pvegen.messages.catalogue import format_message, make_user_error
from pvegen.messages.errors import print_error
from pvegen.output.manifest import MANIFEST, Manifest, hash_description
from pvegen.support import textfile
from pvegen.support.git import read_git_output
from pvegen.support.versions import parse_version

# These versions sorted the `lines` of a [[file]], so their manifests do not have the described order.
_VERSIONS_WITH_SORTED_LINES = ("0.5.", "0.6.")
_OLDEST_SUPPORTED_VERSION = "0.14.0"
_SUBFOLDER_PATTERNS = ("*/*.toml", "*/*/*.toml", "*/*/*/*.toml")


def require_supported_build(folder: Path) -> None:
    """Raises UserError if the scripts are too old for this pvegen to run or bundle them."""
    version = open_built_folder(folder).manifest.version
    if parse_version(version) < parse_version(_OLDEST_SUPPORTED_VERSION):
        raise make_user_error("build", "too_old", folder=folder, version=version)


def require_current_build(folder: Path) -> None:
    """Raises UserError if the description differs from the build."""
    if file := find_edited_description(folder):
        raise make_user_error("build", "edited_refusal", file=file, folder=folder)


def warn_of_stale_build(folder: Path) -> None:
    """Prints a warning if the description differs from the build."""
    if file := find_edited_description(folder):
        print_error(format_message("build", "edited_warning", file=file, folder=folder))


def warn_of_missing_description(folder: Path) -> None:
    """Prints a warning if there is no description with which to compare the build."""
    manifest = open_built_folder(folder).manifest
    if next(_hash_descriptions(manifest, folder), None) is None:
        print_error(format_message("build", "description_missing", cluster=manifest.cluster, folder=folder))


def find_edited_description(folder: Path) -> str:
    """Returns the description of the build's cluster if it differs from the build, or "".

    A description with errors differs. A cluster may have several descriptions, as during an upgrade: the build is
    current if one of them matches.
    """
    manifest = open_built_folder(folder).manifest
    if not manifest.digest or find_built_description(manifest, folder):
        return ""
    checksums = dict(_hash_descriptions(manifest, folder))
    if not checksums or hash_recorded_description(manifest) in filter(None, checksums.values()):
        return ""
    return ", ".join(path.as_posix() for path in checksums)


def find_built_description(manifest: Manifest, folder: Path) -> Path | None:
    """Returns the description that matches a build, if there is one. `folder` is in the same project."""
    for path, checksum in _hash_descriptions(manifest, folder):
        if checksum and checksum == manifest.digest:
            return path
    return None


def _hash_descriptions(manifest: Manifest, folder: Path) -> Iterator[tuple[Path, str]]:
    """Yields the cluster's descriptions with their checksums. Those in the working directory hide all others."""
    is_found = False
    for path in sorted(Path().glob("*.toml")):
        if (checksum := _hash_file(path, manifest)) is not None:
            is_found = True
            yield path, checksum
    if is_found:
        return
    for path in _list_project_descriptions(folder):
        if (checksum := _hash_file(path, manifest)) is not None:
            yield path, checksum


def _list_project_descriptions(folder: Path) -> list[Path]:
    """Returns the possible descriptions in the folder's repository, and in the working directory's subfolders.

    The subfolders do not count for a folder elsewhere, which may belong to another site with the same cluster name.
    """
    folder = folder.resolve()
    found: set[Path] = set()
    if folder.is_relative_to(Path.cwd()):
        for pattern in _SUBFOLDER_PATTERNS:
            found.update(Path().glob(pattern))
    # On Windows, relpath raises ValueError for another drive.
    with suppress(OSError, ValueError, subprocess.SubprocessError):
        names = read_git_output(folder, "ls-files", "-z", "--cached", "--others", "--exclude-standard", ":/*.toml")
        found.update(Path(os.path.relpath(folder / name)) for name in names.split("\0")[:-1])
    return sorted(filter(looks_like_description, found))


def _hash_file(path: Path, manifest: Manifest) -> str | None:
    """Returns the checksum of a description of the built cluster, "" if it has errors, and None for any other file."""
    try:
        text = textfile.read_text_file(str(path))
    except OSError, ValueError:
        return None
    # The text is searched, because a file with a syntax error has no values.
    is_named = re.search(rf"""\bname["']?\s*=\s*["']{re.escape(manifest.cluster)}["']""", text)
    if path.name == MANIFEST or not is_named or "cluster" not in text:
        return None
    view = load_unchecked_description(path)
    if view is None:
        return ""
    if view.description.cluster.name != manifest.cluster:
        return None
    return hash_description(view, ignore_line_order=manifest.version.startswith(_VERSIONS_WITH_SORTED_LINES))
