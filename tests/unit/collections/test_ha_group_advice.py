"""PVE673 prints the rule that Proxmox VE 9 makes of an HA group."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.pve.collections import list_described_objects

GROUP = """
[[ha.group]]
group = "fast"
nodes = ["pve1:2", "pve2"]
restricted = true
nofailback = true
comment = "Fast disks"
[[ha.resource]]
sid = "vm:100"
group = "fast"
[[ha.resource]]
sid = "ct:101"
"""


@pytest.mark.not_quick
def test_the_printed_table_is_the_converted_rule_and_is_valid(tmp_path: Path) -> None:
    cluster = workstation.describe_small_cluster(target="pve-9")
    (tmp_path / "cluster.toml").write_text(cluster + GROUP)
    errors = workstation.run_pvegen("build", "--no-lint", cwd=tmp_path).stderr
    assert "PVE673" in errors and "failback = false" in errors
    table = "\n".join(re.findall(r"^ {8}(\[\[ha.rule\]\]|\w+ = .*)$", errors, re.M))
    view = workstation.load_view_from_text(f'{cluster}[[ha.resource]]\nsid = "vm:100"\n{table}\n', tmp_path)
    (rule,) = list_described_objects(view.description, "ha.rule")
    assert (rule.rule, rule.resources, rule.nodes) == ("ha-group-fast", ("vm:100",), ("pve1:2", "pve2"))
    assert (rule.type, rule.strict, rule.comment) == ("node-affinity", True, "Fast disks")
