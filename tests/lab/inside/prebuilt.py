"""Provides the scripts that the host has built, because pvegen is not installed in the virtual machine."""

from __future__ import annotations

from pathlib import Path

from sandbox import workdir
from scripts import support

BUILT = Path("/run/lab/built")


def read_prebuilt_scripts(text: str) -> dict[str, str]:
    """Returns {node: script} for a description from networks.py, sorted by name. The first node creates the cluster."""
    folder = BUILT / workdir.compute_digest([text])
    return {path.stem: path.read_text() for path in sorted(folder.iterdir())}


def use_prebuilt_scripts() -> None:
    """Makes all test helpers use the prebuilt scripts instead of building them."""
    support.build = read_prebuilt_scripts
