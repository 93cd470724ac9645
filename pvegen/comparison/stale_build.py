"""Detects a build whose description, in the working directory, has been edited since."""

from __future__ import annotations

import re
from pathlib import Path

from pvegen.comparison.built_folder import open_built_folder
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.describe.load import load_unchecked_description
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.document.source import Source
from pvegen.messages.catalogue import format_message, make_user_error
from pvegen.messages.errors import print_error
from pvegen.output.manifest import MANIFEST, Manifest, hash_description
from pvegen.support import textfile

# These versions sorted the `lines` of a [[file]], so their manifests do not have the described order.
_VERSIONS_WITH_SORTED_LINES = ("0.5.", "0.6.")


def require_current_build(folder: Path) -> None:
    """Raises UserError if the description differs from the build."""
    if file := find_edited_description(folder):
        raise make_user_error("build", "edited_refusal", file=file, folder=folder)


def warn_of_stale_build(folder: Path) -> None:
    """Prints a warning if the description differs from the build."""
    if file := find_edited_description(folder):
        print_error(format_message("build", "edited_warning", file=file, folder=folder))


def find_edited_description(folder: Path) -> str:
    """Returns the description of the build's cluster in the working directory if it differs from the build, or "".

    A description with errors differs. A cluster may have several descriptions, as during an upgrade: the build is
    current if one of them matches.
    """
    manifest = open_built_folder(folder).manifest
    checksums = {path.name: _hash_file(path, manifest) for path in sorted(Path().glob("*.toml"))}
    own = {file: checksum for file, checksum in checksums.items() if checksum is not None}
    if not own or not manifest.digest or manifest.digest in own.values() or _hash_recorded(manifest) in own.values():
        return ""
    return ", ".join(own)


def _hash_file(path: Path, manifest: Manifest) -> str | None:
    """Returns the checksum of a description of the built cluster, "" if it has errors, and None for any other file."""
    try:
        text = textfile.read_text_file(str(path))
    except (OSError, ValueError):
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


def find_built_description(manifest: Manifest) -> Path | None:
    """Returns the description in the working directory that matches a build, if there is one."""
    return next((path for path in sorted(Path().glob("*.toml")) if _hash_file(path, manifest) == manifest.digest), None)


def _hash_recorded(manifest: Manifest) -> str | None:
    """Returns today's checksum of the recorded description. An earlier pvegen may have had other defaults."""
    converted = convert_to_description(Source(MANIFEST, ""), manifest.stated or {})
    return None if converted.diagnostics else hash_description(derive_cluster_settings(converted.description))
