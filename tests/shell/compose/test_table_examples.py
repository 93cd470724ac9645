"""The example on each table's reference page is a complete description that builds."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from scripts.support import ROOT

from pvegen.build import build_clusters
from pvegen.describe.load import load_description
from pvegen.reference.tables import EXAMPLES


@pytest.mark.not_quick
@pytest.mark.parametrize("path", sorted((ROOT / EXAMPLES).glob("*.toml")), ids=lambda path: path.stem)
def test_the_example_uses_its_table_and_builds_without_a_warning(path: Path, tmp_path: Path) -> None:
    assert path.stem in tomllib.loads(path.read_text("utf-8"))
    loaded = load_description(str(path))
    assert [found.code for found in loaded.diagnostics] == []
    # Other tests run ShellCheck on the built-in steps.
    assert (
        build_clusters([loaded.view], tmp_path, check=False, lint=bool(loaded.view.description.step), snippets=None)
        == 0
    )


@pytest.mark.not_quick
def test_the_home_lab_builds_without_a_warning(tmp_path: Path) -> None:
    built = workstation.run_pvegen("build", "--strict", workstation.HOMELAB, "-o", tmp_path)
    assert (built.returncode, built.stderr) == (0, "")
