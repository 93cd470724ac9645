"""Clusters of three nodes with a bond, VLANs and a second link, formed by their scripts on a kernel that has them."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from scripts.nodes import Nodes

from . import actual_network, three_nodes

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]


@pytest.fixture(scope="module", params=three_nodes.select_cases(), ids="-".join)
def formed(request: pytest.FixtureRequest) -> Iterator[tuple[Nodes, str]]:
    """(nodes, shell): a cluster of three, formed by scripts that the shell has run."""
    target, shell = request.param
    with three_nodes.make_nodes(target) as nodes:
        nodes.form(shell)
        yield nodes, shell


def test_cluster_passes_verify_and_a_second_apply_changes_nothing(formed: tuple[Nodes, str]) -> None:
    """Three nodes with a bond, VLANs and a second link pass verify, and a second apply changes nothing."""
    nodes, shell = formed
    nodes.assert_healthy(shell)
    assert_as_described(nodes)


def test_cluster_is_rolled_back_and_applied_again(formed: tuple[Nodes, str]) -> None:
    """Three nodes with a bond, VLANs and a second link are rolled back and applied again."""
    nodes, shell = formed
    nodes.roll_back(shell)
    assert_as_described(nodes)


def assert_as_described(nodes: Nodes) -> None:
    """Asserts that each kernel's network and the corosync links match the description."""
    links = [] if nodes.system in three_nodes.ONE_LINK else ["10.1.0.251", "10.1.0.252", "10.1.0.253"]
    for name, box in nodes.node.items():
        actual_network.assert_as_described(box, nodes.text, name)
        assert sorted(re.findall(r"ring1_addr: (\S+)", box.read("/etc/pve/corosync.conf"))) == links
