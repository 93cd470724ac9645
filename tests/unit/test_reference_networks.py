"""The networks that docs/reference/description/network-examples.md shows build on every target that supports them."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description

PAGE = (Path(__file__).parents[2] / "docs" / "reference" / "description" / "network-examples.md").read_text("utf-8")
BLOCKS = re.findall(r"^```toml\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)
HEAD = """format = 1
[cluster]
name = "shown"
target = "{target}"
domain = "example.org"
"""


def test_page_has_four_examples() -> None:
    assert len(BLOCKS) == 4


@pytest.mark.parametrize("name", targets.list_builtin_target_names())
@pytest.mark.parametrize("block", BLOCKS, ids=range(len(BLOCKS)))
def test_network_example_builds_on_every_target(block: str, name: str, tmp_path: Path) -> None:
    system = targets.load_builtin_target(name)
    if "vlan_aware" in block and not system.network["vlan_aware"]:
        block = block.replace("vlan_aware = true\n", "")
    path = tmp_path / "cluster.toml"
    path.write_text(HEAD.format(target=name) + block, "utf-8")
    loaded = load_description(path)
    assert [str(diagnostic) for diagnostic in loaded.diagnostics if not diagnostic.is_warning] == []
    assert loaded.view is not None and [script.node for script in plan_node_scripts(loaded.view, system)] == ["pve1"]
