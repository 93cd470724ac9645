"""How update.sh moves HA guests that have affinity rules. The preconditions are those of Proxmox VE 9.2."""

from __future__ import annotations

import pytest
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick

BY_NODE = {"sid": "vm:100", "cause": "node-affinity"}
BY_RESOURCE = {"sid": "vm:200", "cause": "resource-affinity"}
RULES = "etc/pve/ha/rules.cfg"


def add_ha_guest(node: ScriptedNode, options: list[str], **blockers: list[dict[str, str]]) -> None:
    """Add VM 100 with a node affinity rule, and the reasons for which HA refuses each other node."""
    node.add_guest(100, not_allowed_nodes={name: {"blocking-ha-resources": found} for name, found in blockers.items()})
    node.set_ha("vm: 100\n")
    node.write(RULES, "\n\t".join(["node-affinity: home", "resources vm:100", *options]) + "\n")


def get_method_and_targets(node: ScriptedNode) -> list[str]:
    return node.call("plan_guests").stdout.split()[2:4]


def test_a_guest_that_prefers_this_node_migrates(node: ScriptedNode) -> None:
    add_ha_guest(node, ["nodes pve1:2,pve2:1"], pve2=[BY_NODE], pve3=[BY_NODE])
    assert get_method_and_targets(node) == ["ha-migrate", "-"]


def test_resource_affinity_blocks_beside_a_preference(node: ScriptedNode) -> None:
    add_ha_guest(node, ["nodes pve1"], pve2=[BY_NODE, BY_RESOURCE], pve3=[BY_NODE, BY_RESOURCE])
    assert get_method_and_targets(node) == ["ha-shutdown", "-"]


def test_the_target_is_named_if_resource_affinity_excludes_the_other_preferred_node(node: ScriptedNode) -> None:
    add_ha_guest(node, ["nodes pve1,pve2"], pve2=[BY_RESOURCE], pve3=[BY_NODE])
    assert get_method_and_targets(node) == ["ha-request", "pve3"]


def test_a_guest_shares_the_strict_rule_of_the_guest_that_it_runs_with(node: ScriptedNode) -> None:
    add_ha_guest(node, [])
    node.set_api("/nodes/pve1/qemu/100/migrate", {"dependent-ha-resources": ["ct:200"]})
    node.write(RULES, "node-affinity: home\n\tresources ct:200\n\tnodes pve1\n\tstrict 1\n")
    assert get_method_and_targets(node) == ["ha-shutdown", "-"]


@pytest.mark.parametrize(
    ("options", "forbidden"),
    [
        (["nodes pve3", "affinity negative", "strict 1"], ["pve3"]),
        (["nodes pve3", "affinity negative"], []),
        (["nodes pve1,pve3:2", "affinity positive", "strict 1"], ["pve2", "pve30"]),
        (["nodes pve30", "strict 1"], ["pve2", "pve3"]),
    ],
)
def test_a_strict_rule_forbids_nodes_by_its_affinity(
    node: ScriptedNode, options: list[str], forbidden: list[str]
) -> None:
    add_ha_guest(node, options)
    assert node.call("list_forbidden_nodes", "100", "pve2", "pve3", "pve30").stdout.split() == forbidden


def test_failback_is_off_from_a_request_for_a_less_preferred_node_until_back(node: ScriptedNode) -> None:
    add_ha_guest(node, ["nodes pve1,pve2"], pve3=[BY_NODE])
    node.write(LOCK, "format 2\n")
    node.run("request_ha_migration qm 100 pve2; request_ha_migration qm 100 pve3")
    node.set_ha("vm: 100\n\tfailback 0\n\nvm: 101\n\tfailback 0\n")
    assert node.call("run_back").returncode == 0
    assert node.list_calls("^ha-manager set.*|^qm migrate 100 pve.") == [
        "qm migrate 100 pve2",
        "ha-manager set vm:100 --failback 0",
        "qm migrate 100 pve3",
        "ha-manager set vm:100 --failback 1",
    ]
