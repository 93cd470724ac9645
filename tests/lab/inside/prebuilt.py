"""Scripts that the host has built: pvegen itself is not in the machine."""

from __future__ import annotations

from pathlib import Path

from sandbox import workdir
from scripts import support

BUILT = Path("/run/lab/built")


def prebuilt(text: str) -> dict[str, str]:
    """{node: script} of a description that networks.py has, sorted by name: the first one creates the cluster."""
    folder = BUILT / workdir.compute_digest([text])
    return {path.stem: path.read_text() for path in sorted(folder.iterdir())}


def use_prebuilt_scripts() -> None:
    """Has all that builds scripts in tests take those."""
    support.build = prebuilt  # type: ignore[assignment]
