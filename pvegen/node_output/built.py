"""Loads a build folder, so that the nodes' results (receipts) can be compared with the scripts that were built.

A script is identified by its digest, the checksum in its second line. A git repository may omit the large scripts, and
commit only the parts from which they are assembled. parts/title-NODE.sh then has the first lines of a script, so a
fresh clone knows the digests before it has built anything.
"""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

from pvegen.bundle import make_bundle_error
from pvegen.bundle.contents import read_build_folder, read_manifest, read_unverified_manifest
from pvegen.node_output.receipts.summary import Build
from pvegen.output.collapsed import commits_only_visible_files
from pvegen.output.manifest import MANIFEST, Script
from pvegen.output.parts import PARTS
from pvegen.support.textfile import normalize_text_bytes

_DIGEST = re.compile(rb"#!/bin/sh\ndigest='?(?P<digest>[0-9a-f]{64})'?\n")


def load_build(folder: Path) -> Build:
    """Load a build folder. Raises UserError if its files were modified after the build."""
    _, files = read_build_folder(folder)
    # With `commit_scripts = false`, a clone may lack the scripts, so their checksums cannot be verified.
    if commits_only_visible_files(files):
        manifest = read_unverified_manifest(str(folder), files)
    else:
        manifest = read_manifest(str(folder), files)

    digests = {}
    for script in manifest.scripts:
        digest_line = _DIGEST.match(_read_script_or_title(folder, files, script))
        if not digest_line:
            raise make_bundle_error("not_as_built", path=folder, file=script.file)
        digests[script.node] = digest_line["digest"].decode()

    joins = {script.node: script.joins for script in manifest.scripts if script.joins}
    order = [file.removesuffix(".sh") for file in manifest.order]
    return Build(manifest.cluster, order, digests, joins, has_signers=manifest.has_signers)


def _read_script_or_title(folder: Path, files: dict[str, bytes], script: Script) -> bytes:
    """Return a script, or its committed first lines if this clone has not built it yet."""
    content = files.get(script.file, b"")
    if hashlib.sha256(content).hexdigest() == script.sha256:
        return content
    title = folder / PARTS / f"title-{script.node}.sh"
    try:
        return normalize_text_bytes(title.read_bytes())
    except OSError as error:
        raise make_bundle_error("unreadable", path=title, why=error) from error


def find_build(cluster: str) -> Build | None:
    """Load the cluster's build from dist/, or return None if there is none."""
    folder = get_build_folder(cluster)
    return load_build(folder) if (folder / MANIFEST).is_file() else None


def get_build_folder(cluster: str) -> Path:
    """Return the folder to which `pvegen build` writes a cluster by default."""
    return Path("dist") / cluster
