"""docs/development/README.md names files that exist."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
# Paths that users write, that a build creates, or that exist on nodes.
ELSEWHERE = ("cluster.toml", "dist/", "/etc/", "/var/")


def test_every_path_in_the_development_guide_exists() -> None:
    page = (ROOT / "docs" / "development" / "README.md").read_text("utf-8")
    found = re.findall(r"`([\w./*-]+/[\w./*-]*|[\w-]+\.(?:py|sh|toml))`", page)
    paths = [path for path in found if not path.startswith(ELSEWHERE) and "NAME" not in path]
    assert len(paths) > 30
    places = [ROOT, ROOT / "pvegen", ROOT / "pvegen" / "describe", ROOT / "pvegen" / "shell", ROOT / "snippets"]
    assert [path for path in paths if not any(any(place.glob(path.rstrip("/"))) for place in places)] == []
