"""`pvegen run plan` and `apply --plan` with the real node scripts and real sshds, for each way of joining."""

from __future__ import annotations

from pathlib import Path

import pytest

from scripts.join_api_support import BY_API
from scripts.nodes import PASSWORD, Nodes, describe_nodes
from scripts.workstation import SSHWorkstation

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]


@pytest.mark.parametrize(
    ("target", "cluster"), [("alt-p8", ""), ("alt-p11", ""), ("pve-9", BY_API)], ids=["etcnet", "ssh", "api"]
)
def test_fresh_nodes_become_a_cluster_as_planned(tmp_path: Path, target: str, cluster: str) -> None:
    """Root has no SSH key yet, so a join over ssh first creates one, which is also bound to the plan."""
    with Nodes(describe_nodes(target, 2, cluster=cluster), key=False) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        for status, arguments in (
            (4, ["run", "plan", "--plan", "plans"]),
            (0, ["plan", "plans"]),
            (0, ["run", "apply", "--plan", "plans"]),
            (0, ["run", "verify"]),
        ):
            result = workstation.pvegen(*arguments, given=f"{PASSWORD}\n")
            assert result.returncode == status, result.stdout + result.stderr
        assert "Cluster complete" in result.stdout
