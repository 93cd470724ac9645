"""Facts of nodes as people have them: tests/fixtures/imported/NAME/*.facts come to NAME/cluster.toml, which builds.

pytest tests/unit/test_import_fixtures.py --renew     writes the descriptions anew, to be read before they are committed
"""

from __future__ import annotations

from pathlib import Path

import pytest

from pvegen.describe.load import load_description
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

CLUSTERS = sorted((Path(__file__).parents[1] / "fixtures" / "imported").iterdir())


@pytest.mark.parametrize("folder", CLUSTERS, ids=lambda folder: folder.name)
def test_what_is_imported_says_what_is_there_and_builds(folder: Path, renew: bool) -> None:
    nodes = [parse_facts(path.name, path.read_bytes()) for path in sorted(folder.glob("*.facts"))]
    text = commented_toml.dump_commented_toml(*import_cluster(nodes, get_builtin_targets()))
    expected = folder / "cluster.toml"
    if renew:
        expected.write_text(text, "utf-8")
    assert text == expected.read_text("utf-8")
    assert [mistake.code for mistake in load_description(str(expected)).mistakes if not mistake.is_warning] == []
