"""The examples in the guides are valid, and compose into scripts."""

from __future__ import annotations

import re
import tomllib
from typing import Any

import pytest
import tomli_w
from helpers.manual import DOCS, read_section

from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description_text

PUBLIC_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHF5Lgg722VWGQDaNnrN6cP5vUV5OotiuEA5g0Qz7x0w you@workstation"


def read_examples(page: str) -> list[dict[str, Any]]:
    return parse_examples((DOCS / page).read_text("utf-8"))


def parse_examples(text: str) -> list[dict[str, Any]]:
    blocks = re.findall(r"(?ms)^```toml\n(.*?)^```$", text)
    assert blocks, text
    return [tomllib.loads(block.replace("YOUR_PUBLIC_KEY", PUBLIC_KEY)) for block in blocks]


def assert_composes(example: dict[str, Any], target: str) -> None:
    """Asserts that the example, with a cluster and a node if it has none, gives a script for each of its nodes."""
    description = {"format": 3, "node": [{"name": "pve1", "address": "10.0.0.251/24"}], **example}
    description["cluster"] = {"name": "shown", "domain": "example.org", **example.get("cluster", {}), "target": target}
    loaded = load_description_text("cluster.toml", tomli_w.dumps(description))
    assert [str(diagnostic) for diagnostic in loaded.diagnostics if not diagnostic.is_warning] == []
    assert loaded.view is not None
    scripts = plan_node_scripts(loaded.view, targets.load_builtin_target(target))
    assert [script.node for script in scripts] == [node["name"] for node in description["node"]]


@pytest.mark.parametrize("target", targets.list_builtin_target_names())
@pytest.mark.parametrize(("page", "heading"), [("network.md", "# "), ("install.md", "## Install on plain Debian")])
def test_network_examples_compose_on_every_target(page: str, heading: str, target: str) -> None:
    for example in parse_examples((DOCS / page).read_text("utf-8").partition(heading)[2]):
        example.pop("packages", None)  # test_installation_key.py checks that example
        if not targets.load_builtin_target(target).network["vlan_aware"]:
            example.get("network", {}).pop("vlan_aware", None)
        assert_composes(example, target)


@pytest.mark.not_quick
@pytest.mark.parametrize("page", ["host", "storage"])
def test_each_example_composes_by_itself(page: str) -> None:
    for example in read_examples(f"{page}.md"):
        if "files/" not in str(example):  # the round trip provides the source files of the others
            assert_composes(example, "pve-9")


@pytest.mark.not_quick
def test_each_ssh_example_composes_by_itself() -> None:
    for example in parse_examples(read_section("users", "Give SSH access")):
        assert_composes(example, "pve-9")


@pytest.mark.not_quick
def test_san_examples_compose_into_one_cluster() -> None:
    connection, volume_group = parse_examples(read_section("storage", "Use a SAN"))
    connection["storage"] += volume_group["storage"]
    assert_composes(connection | {"format": 3, "network": {"nic": "eno1"}}, "pve-9")


@pytest.mark.not_quick
def test_ceph_examples_compose_into_one_cluster() -> None:
    cluster, disk, db_device, pools, erasure, options, file_system = read_examples("ceph.md")
    cluster["node"][0]["osd"] = disk["node"]["osd"] + db_device["node"]["osd"]
    cluster["node"] += [
        {
            "name": f"pve{number}",
            "address": f"10.0.0.25{number}/24",
            "addresses": [f"10.10.10.{number}/24", f"10.10.20.{number}/24"],
            "ceph_disks": [f"/dev/disk/by-id/wwn-0x5000c500a000000{number}"],
        }
        for number in (2, 3)
    ]
    cluster["ceph"] |= pools["ceph"] | options["ceph"] | file_system["ceph"]
    cluster["ceph"]["own_key_backup"] = True  # as the guide requires for its encrypted OSD
    cluster["ceph"]["pool"] += erasure["ceph"]["pool"]
    cluster["storage"] += erasure["storage"] + file_system["storage"]
    assert_composes(cluster, "pve-9")
