"""Nodes with capitals in their names, on real Proxmox VE."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real]


def test_nodes_with_capitals_form_a_cluster_and_reach_each_other(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 2).replace("pve1", "GPU01").replace("pve2", "Gpu02"))
    administrator = Administrator(nodes, tmp_path)
    administrator.run(0, "apply", "--yes", "--no-lint")
    nodes.until_whole()
    first = nodes["GPU01"]
    assert first.run("ls /etc/pve/nodes").stdout.split() == ["GPU01", "Gpu02"]

    imported = tomllib.loads(administrator.run(0, "import", "10.0.0.12", "-o", "-").stdout)
    assert [node["name"] for node in imported["node"]] == ["GPU01", "Gpu02"]
    assert "names" not in imported["cluster"]
    administrator.run(0, "pull")

    # ssh converts HostKeyAlias to lower case, while Proxmox VE's known_hosts files have the capitals.
    built = tmp_path / "dist/mypve"
    for path in filter(Path.is_file, built.rglob("*")):
        first.put(f"/root/mypve/{path.relative_to(built)}", path.read_text("utf-8"))
    first.run("sh /root/mypve/all_nodes.sh verify", timeout=600).check()
    states = first.run("sh /root/mypve/update.sh", timeout=600)
    print(states.stdout, states.stderr)
    assert states.status in (0, 2) and "Gpu02" in states.stdout
