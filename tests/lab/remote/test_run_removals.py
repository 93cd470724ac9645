"""Removals from the workstation's side, on one node of real Proxmox VE."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from helpers.run_support import run_on_terminal
from scripts.workstation import SSHWorkstation

from lab.conftest import MakeLab
from lab.descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real]

HEAD = description(PVE, 1)
ANNA = '[[user]]\nname = "anna@pve"\nneeds_password = false\n'
DROPPED = """
[[token]]
user = "anna@pve"
name = "ci"
privsep = false

[[acl]]
path = "/"
users = ["anna@pve"]
roles = ["Administrator"]

[[pool]]
name = "web"

[[pool]]
name = "web/shop"
"""


def test_dropped_and_undescribed_objects_are_removed(lab: MakeLab, tmp_path: Path) -> None:
    """First by the printed commands, then by `run apply` with an imported exclusive description."""
    nodes = lab(HEAD + ANNA + DROPPED)
    node, workstation = nodes["pve1"], SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    source = tmp_path / "cluster.toml"

    def run(status: int, *arguments: str) -> str:
        result = workstation.pvegen(*arguments)
        print(f"$ pvegen {' '.join(arguments)}\n{result.stdout}{result.stderr}")
        assert result.returncode == status
        return result.stdout

    def list_accounts() -> list[str]:
        return [line for line in node.read("/etc/pve/user.cfg").splitlines() if line and "root@pam" not in line]

    run(4, "run", "apply")  # the token is waiting for its secret
    node.run("pveum user token add anna@pve ci --privsep 0").check()

    source.write_text(source.read_text("utf-8").replace(DROPPED, ""), "utf-8")
    dropped = json.loads(run(0, "diff", "--format", "json"))["dropped"]
    assert [one["fate"] for one in dropped] == ["removed"] * 4
    for one in dropped:
        node.run(one["command"]).check()
    assert [line.split(":")[:2] for line in list_accounts()] == [["user", "anna@pve"]]

    # A user of a deleted realm cannot be described.
    node.run("""set -e
        pveum realm add old --type ldap --base_dn dc=old --user_attr uid --server1 10.0.0.9
        pveum user add eva@old; pveum acl modify /vms --users eva@old --roles PVEAuditor; pveum realm delete old
        pveum group add ops; pveum user add ben@pam --groups ops; pveum user token add ben@pam ci --privsep 0
        pveum acl modify / --groups ops --roles Administrator""", timeout=300).check()  # fmt: skip
    source.unlink()
    run(0, "import", "--ssh", "10.0.0.11", "--exclusive", "-o", source.name)
    imported = source.read_text("utf-8")
    imported = imported.replace('name = "pve1"\ntarget', 'name = "mypve"\ntarget')
    source.write_text(imported, "utf-8")
    print(imported)
    run(0, "build", "--no-lint")
    assert "No changes are planned" in run(0, "run", "plan")

    source.write_text(re.sub(r'\[\[\w+\]\]\n(?:name|user) = "ben@pam"\n(?:.+\n)*', "", imported), "utf-8")
    assert "user/ben@pam" in run(0, "build", "--no-lint")
    run(4, "run", "apply")
    assert any("ben@pam" in line for line in list_accounts())
    status, output = run_on_terminal(workstation.words("run", "apply"), tmp_path, workstation.env, "yes")
    print(output)
    assert status == 0 and not any("ben@pam" in line for line in list_accounts())
    assert any(line.startswith("acl:1:/vms:eva@old") for line in list_accounts())
    assert "Cluster complete" in run(0, "run", "verify")
