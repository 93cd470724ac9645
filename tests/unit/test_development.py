"""The development guide names files that exist."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
# Paths that users write, that a build creates, or that exist on nodes.
ELSEWHERE = ("cluster.toml", "dist/", "/etc/", "/var/")


def test_every_path_in_the_development_guide_exists() -> None:
    guides = (
        "docs/development/README.md",
        "docs/development/tables.md",
        "docs/development/want-functions.md",
        "snippets/README.md",
    )
    page = "".join((ROOT / guide).read_text("utf-8") for guide in guides)
    found = re.findall(r"`([\w./*-]+/[\w./*-]*|[\w-]+\.(?:py|sh|toml))`", page)
    paths = [path for path in found if not path.startswith(ELSEWHERE) and not re.search("NAME|KEY|^-", path)]
    assert len(paths) > 30
    places = [ROOT, ROOT / "pvegen", ROOT / "pvegen" / "describe", ROOT / "pvegen" / "shell", ROOT / "snippets"]
    places += [
        ROOT / "pvegen" / "tables",
        ROOT / "pvegen" / "tables" / "kernel",
        ROOT / "pvegen" / "tables" / "ceph",
        ROOT / "pvegen" / "tables" / "files",
        ROOT / "snippets" / "units",
        ROOT / "tests" / "sites",
    ]
    assert [path for path in paths if not any(any(place.glob(path.rstrip("/"))) for place in places)] == []
