"""Subscriptions and node options on real Proxmox VE, from a first `pvegen apply` on. Its shop and Rust module are mocks."""

from __future__ import annotations

import json
import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers.import_facts_support import import_as_toml
from helpers.subscription_support import KEY, SECOND_KEY, SubscribedNode, find_secrets, install_shop, list_leaking_files
from helpers.terminal import Terminal
from scripts.import_cluster_support import PROBE
from scripts.workstation import SSHWorkstation

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real]

NOTES = "- Стойка 4: 100%41\n\n  it's `$x`"
OPTIONS = f"""description = '''{NOTES}  \n'''
wakeonlan = "52:54:00:12:34:5A"
startall_onboot_delay = 0
ballooning_target = 70
"""


def describe(options: str) -> str:
    text = description(PVE, ["", options], cluster="subscription = true")
    return text + '[packages]\nproxmox = "enterprise"\n'


def read_options(nodes: Lab) -> dict[str, Any]:
    found = json.loads(nodes["pve2"].run("pvesh get /nodes/pve2/config --output-format json").check().stdout)
    return {name: str(value) for name, value in found.items() if name != "digest" and value != ""}


def test_a_first_apply_asks_for_the_keys_and_sets_the_options_after_the_join(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(describe(OPTIONS))
    for node in nodes.node.values():
        install_shop(node)
    assert nodes.call("pve2", "apply", "--only", "node-options").expect(0).changes == 0
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    with Terminal(workstation.words("apply", "--no-lint"), tmp_path, workstation.env, 900) as terminal:
        terminal.answer("Type yes: ", "yes\n")
        terminal.answer("subscription of pve1: ", f"{KEY}\n")
        terminal.answer("subscription of pve2: ", f"{SECOND_KEY}\n")
        assert terminal.finish() == 0
    assert read_options(nodes) == {
        "description": f"{NOTES}\n",
        "wakeonlan": "52:54:00:12:34:5a",
        "startall-onboot-delay": "0",
        "ballooning-target": "70",
    }

    facts = [node.run("sh -s", stdin=PROBE).check().stdout for node in nodes.node.values()]
    files = [path.read_text("utf-8", "replace") for path in tmp_path.rglob("*") if path.is_file()]
    assert find_secrets("".join([*terminal.lines, *facts, *files, nodes["pve2"].run("journalctl -b").stdout])) == []
    assert list_leaking_files(nodes["pve2"]) == []
    imported = tomllib.loads(import_as_toml(*facts))
    expected = tomllib.loads(OPTIONS.replace("5A", "5a")) | {"description": NOTES}
    assert imported["cluster"]["subscription"] and expected.items() <= imported["node"][1].items()

    check_other_options_stay(nodes)
    first = SubscribedNode(nodes["pve1"], "/root/pve1.sh")
    first.check_replacement()
    first.check_offline_key()
    first.check_expiry()


def check_other_options_stay(nodes: Lab) -> None:
    """Corrects drift, and then deletes all keys, beside options that are not described."""
    acme = {"acme": "domains=pve2.example.org", "acmedomain0": "www.example.org"}
    others = "--acme domains=pve2.example.org --acmedomain0 www.example.org"
    nodes["pve2"].run(f"pvenode config set {others} --wakeonlan bind-interface=vmbr0,mac=52:54:00:00:00:01").check()
    assert nodes.call("pve2", "verify", "--only", "node-options").expect(1).failure_ids == [
        "node_options.differs|option=wakeonlan"
    ]
    assert nodes.call("pve2", "apply", "--only", "node-options").expect(0).changes == 1
    assert (acme | {"wakeonlan": "52:54:00:12:34:5a,bind-interface=vmbr0"}).items() <= read_options(nodes).items()
    nodes.rebuild(describe(""))
    assert nodes.call("pve2", "apply", "--only", "node-options").expect(0).changes == 4
    assert read_options(nodes) == acme
