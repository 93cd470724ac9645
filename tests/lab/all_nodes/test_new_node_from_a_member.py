"""A real node is added to a cluster at the console of a member. The commands come from the runbooks."""

from __future__ import annotations

import hashlib
import re
import shutil
from pathlib import Path

import pytest
from helpers.account_support import format_table
from scripts.medium import Workstation

from lab.administrator import MOUNT, Administrator
from lab.conftest import MakeLab

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]


def describe(count: int) -> str:
    nodes = [format_table("[[node]]", name=f"pve{n}", address=f"10.0.0.1{n}/24") for n in range(1, count + 1)]
    cluster = format_table("[cluster]", name="mypve", target="pve-9", domain="example.org")
    return "format = 3\n" + cluster + "".join(nodes)


def list_runbook_commands(runbook: Path, archive: Path) -> list[str]:
    """Returns the runbook's commands that unpack the mounted bundle, and its first one that applies it."""
    text = runbook.read_text()
    unpacking = re.findall(rf"(?s)/dev/sdX1 {MOUNT}\n(.*?)\n```", text)[0]
    digits = hashlib.sha256(archive.read_bytes()).hexdigest()[:32]
    first_apply = re.findall(r"(?m)^- \[ \] .*?`(sh \S+ apply[^`]*)`", text)[0]
    return [*unpacking.replace("DIGITS", digits).splitlines(), first_apply]


def test_one_command_on_a_member_adds_a_node(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(describe(3), password_login=True)
    workstation, stick = Workstation(tmp_path), tmp_path / "stick"
    stick.mkdir()
    administrator = Administrator(stick)
    for name, node in nodes.node.items():
        node.remove(f"/root/{name}.sh")  # the lab has put it there

    def visit(name: str, runbook: str, *bundle_options: str) -> None:
        """Carries the description to that node. The run must ask for the password of one new node."""
        workstation.pvegen(0, "build", "--no-lint")
        workstation.pvegen(0, "bundle", *bundle_options)
        shutil.copy(tmp_path / "mypve.tar", stick)
        with administrator.visit(nodes[name]) as console, administrator.mount_stick(nodes[name]):
            for command in list_runbook_commands(tmp_path / runbook, stick / "mypve.tar"):
                console.run(command)
            assert sum("password:" in question for question in console.questions) == 1
            console.run(f"cp /root/mypve.report {MOUNT}")
        workstation.pvegen(0, "receipts", "stick/mypve.report")

    (tmp_path / "cluster.toml").write_text(describe(2))
    visit("pve1", "dist/mypve/RUNBOOK.md")
    (tmp_path / "cluster.toml").write_text(describe(3))
    workstation.pvegen(0, "diff", "--runbook", "change")
    visit("pve2", "change/CHANGE.md", "--runbook", "change")
    nodes.until_whole()
    nodes.until(lambda: " joins\n" not in nodes["pve1"].read("/root/.ssh/authorized_keys"), "no temporary key is left")
