"""The signed date, which follows a bundle's signature in FILE.sig (docs/reference/description/bundle.md)."""

from __future__ import annotations

import hashlib
import re
import subprocess
import time
from pathlib import Path

from pvegen.bundle import format_bundle_message, make_bundle_error, signature
from pvegen.comparison.reverts import list_description_files
from pvegen.comparison.stale_build import find_built_description
from pvegen.describe.load import load_unchecked_description
from pvegen.messages.errors import UserError
from pvegen.output.manifest import Manifest
from pvegen.support.git import run_git

_UNCOMMITTED, _UNKNOWN = "uncommitted", "unknown"
_DATE_LINE = re.compile(rb"pvegen-date 1 ([0-9a-f]{64}) (\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)Z ([0-9a-z]+)\n")


def format_date_line(data: bytes, commit: str) -> bytes:
    """Returns the line that dates a packed bundle with the present time."""
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return f"pvegen-date 1 {hashlib.sha256(data).hexdigest()} {now} {commit}\n".encode()


def find_commit(manifest: Manifest) -> str:
    """Returns the working directory's commit if it has the build's description, or else "uncommitted" or "unknown"."""
    path = find_built_description(manifest)
    view = load_unchecked_description(path) if path else None
    if path is None or view is None:
        return _UNKNOWN
    files = [f":(literal){name}" for name in list_description_files(path, view)]
    # The manifest does not name the folder of the custom snippets.
    snippets = [f":(top,glob)**/{name}" for name in manifest.snippets]
    status = ("status", "--porcelain", "--untracked-files=all")
    try:
        if _read_git(*status, "--ignored", "--", *files) or (snippets and _read_git(*status, "--", *snippets)):
            return _UNCOMMITTED
        return _read_git("rev-parse", "HEAD")
    except (OSError, subprocess.SubprocessError):
        return _UNKNOWN


def _read_git(*arguments: str) -> str:
    done = run_git(Path(), *arguments)
    done.check_returncode()
    return done.stdout.decode(errors="replace").strip()


def verify_date(where: str, data: bytes, date_block: bytes, signer: str) -> str:
    """Returns a sentence about a bundle's date. Raises UserError unless `signer` has signed it for this `data`."""
    if not date_block:
        return format_bundle_message("undated")
    line = _DATE_LINE.match(date_block)
    if not line or line[1].decode() != hashlib.sha256(data).hexdigest():
        raise make_bundle_error("bad_date", path=where)
    try:
        signature.verify_signature(where, line[0], date_block[line.end() :], [signer])
    except UserError as error:
        raise make_bundle_error("bad_date", path=where) from error
    _, day, clock, commit = map(bytes.decode, line.groups())
    if commit == _UNCOMMITTED:
        return format_bundle_message("dated_uncommitted", time=f"{day} {clock}")
    return format_bundle_message("dated", time=f"{day} {clock}", commit=commit[:12])
