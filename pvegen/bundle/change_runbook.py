"""Reads the runbook of a change, which a bundle can carry beside the built files."""

from pathlib import Path

from pvegen.bundle import make_bundle_error
from pvegen.output.manifest import Manifest
from pvegen.runbook.change import CHECKSUM_LENGTH, HTML, MARKDOWN
from pvegen.runbook.change.steps import SCRIPT
from pvegen.support.textfile import read_limited

RUNBOOK_FILES = (MARKDOWN, HTML, SCRIPT)


def read_change_runbook(folder: Path, manifest: Manifest) -> dict[str, bytes]:
    """Returns the files that `pvegen diff --runbook` has written. Raises UserError unless they lead to this build."""
    try:
        files = {name: read_limited(folder / name) for name in (MARKDOWN, HTML)}
        if f"sh {SCRIPT}".encode() in files[MARKDOWN]:
            files[SCRIPT] = read_limited(folder / SCRIPT)
    except OSError as error:
        raise make_bundle_error("no_runbook", path=error.filename, why=error.strerror) from error
    if f"`{manifest.digest[:CHECKSUM_LENGTH]}`".encode() not in files[MARKDOWN]:
        raise make_bundle_error("other_runbook", path=folder, cluster=manifest.cluster)
    if SCRIPT in files and SCRIPT in manifest.digests:
        raise make_bundle_error("runbook_name", file=SCRIPT)
    return files
