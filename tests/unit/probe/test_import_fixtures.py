"""Realistic node facts: tests/fixtures/imported/NAME/*.facts are imported as NAME/cluster.toml, which builds.

`pytest tests/unit/probe/test_import_fixtures.py --renew` regenerates the descriptions. Review them before you commit.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from pvegen.describe.load import load_description
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

CLUSTERS = sorted((Path(__file__).parents[2] / "fixtures" / "imported").iterdir())


@pytest.mark.parametrize("folder", CLUSTERS, ids=lambda folder: folder.name)
def test_import_matches_the_expected_description_and_has_no_errors(folder: Path, renew: bool) -> None:
    nodes = [parse_facts(path.name, path.read_bytes()) for path in sorted(folder.glob("*.facts"))]
    text = commented_toml.dump_commented_toml(*import_cluster(nodes, get_builtin_targets()))
    expected = folder / "cluster.toml"
    if renew:
        expected.write_text(text, "utf-8")
    assert text == expected.read_text("utf-8")
    assert [
        diagnostic.code for diagnostic in load_description(str(expected)).diagnostics if not diagnostic.is_warning
    ] == []
