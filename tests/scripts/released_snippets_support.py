"""Helpers that test_released_snippets.py shares with other tests."""

from __future__ import annotations

from pathlib import Path

from helpers.formats import set_format
from sandbox import Sandbox

from pvegen.compat.shell.legacy import run_legacy_version

from . import support

RELEASED = support.ROOT / "tests/fixtures/released/runtime"


def build_legacy_script(text: str, place: Path) -> str:
    """Returns the first node's script as pvegen 0.2.0 builds it from a description."""
    place.mkdir(exist_ok=True)
    (place / "cluster.toml").write_text(text, "utf-8")
    words = ["build", "--no-lint", str(place / "cluster.toml"), "-o", str(place / "dist")]
    assert run_legacy_version([*words, *(["--snippets", str(place)] if (place / "runtime").exists() else [])]) == 0
    return next(iter(sorted(place.glob("dist/*/*.sh")))).read_text("utf-8")


def install_with_site_copy(box: Sandbox, text: str, site: Path, name: str) -> None:
    """Installs the script that is built from TEXT with a site's own copy of a released runtime file."""
    (site / "runtime").mkdir(parents=True)
    (site / "runtime" / name).write_bytes((RELEASED / name).read_bytes())
    box.put(support.PLACE, build_legacy_script(set_format(text, 1), site))
