"""Reads and installs the recipes of examples/pull-requests/."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

import yaml

from helpers import workstation

RECIPES = workstation.ROOT / "examples" / "pull-requests"
PAGE = workstation.ROOT / "docs" / "pull-requests.md"
PATHS = {"gitea": ".gitea/workflows/cluster.yml", "github": ".github/workflows/cluster.yml", "gitlab": ".gitlab-ci.yml"}
"""Where each forge expects its recipe."""


def read_recipe(forge: str) -> dict[Any, Any]:
    return dict(yaml.safe_load((RECIPES / f"{forge}.yml").read_text("utf-8")))


def install_recipe(forge: str, place: Path, pin: object) -> None:
    """Copies a recipe into a repository as the page says, and edits the line that pins pvegen."""
    (place / "ci").mkdir(exist_ok=True)
    for name in ("review.sh", "comment.py"):
        shutil.copy(RECIPES / name, place / "ci")
    text, count = re.subn(r"(?m)^( +PVEGEN:) .*", rf"\1 {pin}", (RECIPES / f"{forge}.yml").read_text("utf-8"))
    assert count == 1
    path = place / PATHS[forge]
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
