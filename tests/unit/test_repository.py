"""The repository is self-contained, wherever it is cloned."""

from __future__ import annotations

import subprocess
from pathlib import Path

ROOT = Path(__file__).parents[2]


def list_symlinks() -> list[Path]:
    """Returns the symbolic links that git tracks, or an empty list if this is not a clone."""
    words = ["git", "-c", "safe.directory=*", "ls-files", "--stage", "-z"]
    found = subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=False).stdout.split("\0")
    return [ROOT / entry.partition("\t")[2] for entry in found if entry.startswith("120000 ")]


def points_outside(link: Path) -> bool:
    """Returns whether a link points to a machine-specific path or to a file that a clone lacks."""
    return link.readlink().is_absolute() or not link.exists() or not link.resolve().is_relative_to(ROOT.resolve())


def test_no_symlink_points_outside_the_repository() -> None:
    found = list_symlinks()
    assert found or not (ROOT / ".git").exists()
    assert [f"{link} -> {link.readlink()}" for link in found if points_outside(link)] == []
