"""A copy of examples/fleet that a test can edit."""

from __future__ import annotations

import shutil
from pathlib import Path

from helpers import workstation


def copy_two_clusters(parent: Path) -> Path:
    return Path(shutil.copytree(workstation.ROOT / "examples" / "fleet", parent / "clusters"))


def offboard_boris(folder: Path) -> None:
    people = folder / "common" / "people.toml"
    people.write_text(people.read_text().partition('[[user]]\nname = "boris@pve"')[0])
