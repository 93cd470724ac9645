"""Loads a build folder, so that the nodes' results (receipts) can be compared with the scripts that were built.

A script is identified by its digest, the checksum in its second line. With `commit_scripts = false`, git has neither
the scripts nor their digests. Unless the local build is current, the scripts are then built again in memory.
"""

import hashlib
import re
from pathlib import Path

from pvegen.bundle import format_bundle_message, make_bundle_error
from pvegen.bundle.contents import read_build_folder, read_manifest, read_unverified_manifest
from pvegen.messages.errors import UserError
from pvegen.node_output.receipts.summary import Build
from pvegen.output.collapsed import VERSION, commits_only_visible_files
from pvegen.output.manifest import MANIFEST, Manifest, Script
from pvegen.output.parts import PARTS
from pvegen.support.textfile import normalize_text_bytes
lazy from pvegen.comparison.rebuild import Rebuilder

_DIGEST = re.compile(rb"#!/bin/sh\ndigest='?(?P<digest>[0-9a-f]{64})'?\n")


class NotBuiltError(UserError):
    """The folder has only the committed files, and they do not suffice to build its scripts in memory."""


def load_build(folder: Path) -> Build:
    """Load a build folder. Raises UserError if its files were modified after the build."""
    _, files = read_build_folder(folder)
    # With `commit_scripts = false`, a clone may lack the scripts, so their checksums cannot be verified.
    if commits_only_visible_files(files):
        manifest = read_unverified_manifest(str(folder), files)
    else:
        manifest = read_manifest(str(folder), files)

    if manifest.has_checksums:
        digests = {script.node: _read_digest(folder, files, script) for script in manifest.scripts}
    else:
        digests = _compute_digests(folder, manifest)

    joins = {script.node: script.joins for script in manifest.scripts if script.joins}
    order = [file.removesuffix(".sh") for file in manifest.order]
    return Build(manifest.cluster, order, digests, joins, has_signers=manifest.has_signers, version=manifest.version)


def _compute_digests(folder: Path, manifest: Manifest) -> dict[str, str]:
    nodes = [script.node for script in manifest.scripts]
    digests = Rebuilder().compute_digests(manifest, _read_part(folder / VERSION), nodes)
    if list(digests) != nodes:
        raise NotBuiltError(format_bundle_message("cannot_rebuild", path=folder, version=manifest.version))
    return digests


def _read_digest(folder: Path, files: dict[str, bytes], script: Script) -> str:
    digest_line = _DIGEST.match(_read_script_or_title(folder, files, script))
    if not digest_line:
        raise make_bundle_error("not_as_built", path=folder, file=script.file)
    return digest_line["digest"].decode()


def _read_script_or_title(folder: Path, files: dict[str, bytes], script: Script) -> bytes:
    """Return a script, or its first lines if it is missing or edited. Up to version 0.14.0, git had those."""
    content = files.get(script.file, b"")
    if hashlib.sha256(content).hexdigest() == script.sha256:
        return content
    return _read_part(folder / PARTS / f"title-{script.node}.sh")


def _read_part(path: Path) -> bytes:
    try:
        return normalize_text_bytes(path.read_bytes())
    except OSError as error:
        raise make_bundle_error("unreadable", path=path, why=error) from error


def find_build(cluster: str) -> Build | None:
    """Load the cluster's build from dist/, or return None if there is none."""
    folder = get_build_folder(cluster)
    return load_build(folder) if (folder / MANIFEST).is_file() else None


def list_built_clusters(output: Path | None) -> list[str]:
    """Return the clusters in an output folder such as dist/. The folder of one cluster has none."""
    if output is None or (output / MANIFEST).is_file():
        return []
    return sorted(path.parent.name for path in output.glob(f"[!.]*/{MANIFEST}"))


def get_build_folder(cluster: str) -> Path:
    """Return the folder to which `pvegen build` writes a cluster by default."""
    return Path("dist") / cluster
