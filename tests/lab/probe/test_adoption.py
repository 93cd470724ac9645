"""A cluster that was made manually is adopted, gets a new node and shows its history, on real Proxmox VE."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.messages import has_script_message
from helpers.terminal import Terminal
from scripts.nodes import PASSWORD

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import Administrator

pytestmark = [pytest.mark.lab, pytest.mark.real]

SETTINGS = """
pveum group add admins --comment 'The team'
pveum acl modify / --groups admins --roles Administrator
pvesm add dir scratch --path /srv/scratch --content backup,iso
"""
COUNT_APPLIES = "grep -c ' apply$' /var/log/pvegen/shop.log"


def form_cluster_manually(nodes: Lab) -> None:
    """Each /etc/hosts has only the node's own name, as after an installation from the ISO."""
    nodes["pve1"].run("pvecm create shop", timeout=120).check()
    nodes.until_whole("pve1")
    nodes["pve2"].run("pvecm add 10.0.0.11", answers={"(yes/no": "yes", "assword": PASSWORD}, timeout=300).check()
    nodes.until_whole("pve1", "pve2")
    nodes["pve1"].run(f"set -e{SETTINGS}", timeout=300).check()


def test_a_manually_made_cluster_is_adopted_and_gets_a_new_node(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 3).replace('"mypve"', '"shop"'))
    form_cluster_manually(nodes)
    administrator = Administrator(nodes, tmp_path)
    path = tmp_path / "cluster.toml"
    path.unlink()
    shutil.rmtree(tmp_path / "dist")

    def apply(answer: str) -> int:
        with Terminal(administrator.words("apply", "--no-lint"), tmp_path, administrator.env, 900) as terminal:
            terminal.answer("Type yes: ", f"{answer}\n")
            return terminal.finish()

    def apply_without_question() -> str:
        return administrator.run(0, "apply", "--yes", "--no-lint").stdout

    assert administrator.run(0, "import", "10.0.0.12").stdout.endswith(": pvegen plan\n")
    imported = path.read_text("utf-8")
    print(imported)
    assert 'names = "dns"' in imported and 'roles = ["Administrator"]' in imported
    planned = administrator.pvegen("plan", "--no-lint")
    print(planned.stdout, planned.stderr)
    assert "create cluster" not in planned.stdout and "join cluster" not in planned.stdout
    assert not has_script_message(apply_without_question(), "names.unresolved")

    manifest = tmp_path / "dist/shop/manifest.toml"
    built = manifest.read_bytes()
    grown = imported + format_table("[[node]]", name="pve3", address="10.0.0.13/24")
    path.write_text(grown + format_table("[[group]]", name="guests"), "utf-8")
    assert apply("no") == 4 and manifest.read_bytes() == built
    assert apply("yes") == 0
    nodes.until_whole()

    applies = json.loads(administrator.run(0, "log", "--format", "json").stdout)["applies"]
    assert sorted(change["name"] for change in applies[0]["changes"]) == ["group/guests", "node[pve3]"]
    assert "  + node[pve3]\n" in administrator.run(0, "log").stdout

    # The join has changed /etc/pve after the first node's run, so one more apply is needed before any is skipped.
    apply_without_question()
    count = nodes["pve1"].run(COUNT_APPLIES).check().stdout
    assert "Cluster complete" in apply_without_question()
    assert nodes["pve1"].run(COUNT_APPLIES).stdout == count

    # A withheld removal keeps the name in the record. Once the group is gone, an apply without changes must drop it.
    path.write_text(grown, "utf-8")
    administrator.run(4, "apply", "--yes", "--no-lint")
    assert "group/guests" in nodes["pve1"].read("/etc/pve/pvegen-described")
    nodes["pve2"].run("pveum group delete guests", timeout=120).check()
    assert "No changes are planned" in apply_without_question()
    assert "group/guests" not in nodes["pve1"].read("/etc/pve/pvegen-described")
