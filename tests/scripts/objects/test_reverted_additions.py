"""In format 3, reverting a commit and applying it restores the cluster's configuration."""

from __future__ import annotations

from pathlib import Path

import pytest

from scripts.nodes import Nodes, describe_plain_nodes
from scripts.reverted_support import BASE, UNDESCRIBED, add_and_revert, read_configuration, run_pvegen
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_a_reverted_commit_is_undone_and_undescribed_objects_stay(tmp_path: Path, seed: int) -> None:
    with Nodes(describe_plain_nodes("pve-9", 1, tables=BASE)) as nodes:
        node, workstation = nodes["pve1"], SSHWorkstation(nodes, tmp_path)
        run_pvegen(workstation, 0, "apply", "--yes")
        node.run(UNDESCRIBED).check()
        before = read_configuration(node)

        add_and_revert(workstation, seed, count=3)
        assert read_configuration(node) != before
        run_pvegen(workstation, 0, "apply", "--yes", "--allow-removals", "--take-back")
        assert read_configuration(node) == before
