"""A real node that 0.8.0 has set up moves to format 3, and then follows a reverted commit."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
from history import get_release_sources
from scripts.plan_support import parse_changes
from scripts.reverted_support import BASE, UNDESCRIBED, add_and_revert, read_configuration, run_pvegen

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real]

FIREWALL = '[firewall]\nmanagement = ["10.0.0.1"]\nallow = ["9100/tcp"]\n'
RULE = '[[firewall.rule]]\ntype = "in"\naction = "ACCEPT"\nproto = "tcp"\ndport = {}\n'
FORMER = '[[user]]\nname = "former@pam"\n'
# Proxmox VE writes these files, with their built-in objects, at the first change.
WRITE_DEFAULTS = """set -e
pveum realm add first --type ad --domain example.org --server1 10.0.0.9 && pveum realm delete first
pvesh create /cluster/notifications/matchers --name first && pvesh delete /cluster/notifications/matchers/first
"""


def apply_with_release(workstation: Administrator) -> None:
    environment = workstation.env | {"PYTHONPATH": str(get_release_sources("f806bde4"))}
    command = workstation.words("apply", "--yes", "--no-lint")
    done = subprocess.run(command, cwd=workstation.folder, env=environment, check=False, timeout=900)
    # The status is 4 while a deleted user remains.
    assert done.returncode in (0, 4)


def test_a_cluster_moves_to_format_3_and_follows_a_reverted_commit(lab: MakeLab, tmp_path: Path) -> None:
    text = description(PVE, 1, tables=BASE + FIREWALL + RULE.format(8080)).replace("format = 3", "format = 2")
    nodes = lab(description(PVE, 1))
    node, workstation = nodes["pve1"], Administrator(nodes, tmp_path)
    shutil.rmtree(tmp_path / "dist")  # 0.8.0 refuses the files of a later release
    for released in (text + FORMER, text):
        (tmp_path / "cluster.toml").write_text(released, "utf-8")
        apply_with_release(workstation)
    assert "enable: 1" in node.read("/etc/pve/firewall/cluster.fw")
    node.run(UNDESCRIBED + WRITE_DEFAULTS, timeout=600).check()

    assert workstation.pvegen("migrate").returncode == 0
    run_pvegen(workstation, 4, "plan")
    [plan] = tmp_path.rglob("pve1.plan")
    changes = [(change.step, change.name) for change in parse_changes(plan.read_text("utf-8"))]
    assert [name for step, name in changes if step != "firewall"] == ["user/former@pam"]
    run_pvegen(workstation, 1, "apply", "--yes")
    run_pvegen(workstation, 0, "apply", "--yes", "--allow-removals")
    before = read_configuration(node)

    add_and_revert(workstation, seed=1, count=7, further=RULE.format(8443))
    assert "Access remains for: " in run_pvegen(workstation, 4, "apply", "--yes", "--take-back")
    assert "user:added" in node.read("/etc/pve/user.cfg")
    run_pvegen(workstation, 0, "apply", "--yes", "--allow-removals")
    assert read_configuration(node) == before
