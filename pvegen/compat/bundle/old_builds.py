"""The commands that a build of an earlier release lacks, and that its START-HERE.txt must therefore not name."""

from __future__ import annotations

from pvegen.output.manifest import Manifest
from pvegen.pve.versions import parse_version


def can_scripts_ask(manifest: Manifest) -> bool:
    """Returns whether the node scripts have `apply --ask`."""
    return parse_version(manifest.version) >= (0, 10)


def can_update_all_nodes(manifest: Manifest) -> bool:
    """Returns whether one console can update, stop and start the whole cluster."""
    return parse_version(manifest.version) >= (0, 11)


def can_update_in_one_run(manifest: Manifest) -> bool:
    """Returns whether all_nodes.sh has `update --all`."""
    return parse_version(manifest.version) >= (0, 13)
