"""Name resolution between the nodes: what verify accepts, what it reports, and what apply corrects."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .nodes import Nodes, address, description

pytestmark = pytest.mark.sandbox

UNMANAGED = description("pve-9", 2, cluster='names = "dns"')
INSTALLER_HOSTS = f"127.0.0.1 localhost\n{address(1)} pve1.example.org pve1\n"


@pytest.fixture
def member() -> Iterator[Nodes]:
    """pve1 has created the cluster; its /etc/hosts is the installer's, and there is no DNS."""
    with Nodes(description("pve-9", 2), ["pve1"]) as nodes:
        nodes.apply("pve1").expect(0)
        nodes["pve1"].put("/etc/hosts", INSTALLER_HOSTS)
        nodes["pve1"].put("/etc/resolv.conf", "")
        yield nodes


@pytest.mark.ci
def test_a_member_need_not_resolve_the_other_nodes(member: Nodes) -> None:
    member.rebuild(UNMANAGED)
    assert "also: pve2 does not resolve" in member.verify("pve1").expect(0).stdout
    assert member.apply("pve1", "--only", "names").expect(0).changes == 0


@pytest.mark.parametrize("name", ["pve2", "pve2.example.org"])
def test_a_name_that_corosync_uses_must_resolve(member: Nodes, name: str) -> None:
    member.rebuild(UNMANAGED)
    box = member["pve1"]
    entry = f"nodelist {{\n  node {{\n    name: pve2\n    nodeid: 2\n    quorum_votes: 0\n    ring0_addr: {name}\n  }}\n"
    box.put("/etc/pve/corosync.conf", box.read("/etc/pve/corosync.conf").replace("nodelist {\n", entry))
    assert member.call("pve1", "verify", "--only", "names").expect(1).failures[0] == "pve2 resolves to 10.0.0.252, and back"


def test_a_member_must_resolve_its_own_name(member: Nodes) -> None:
    member.rebuild(UNMANAGED)
    member["pve1"].put("/etc/hosts", "127.0.0.1 localhost\n")
    assert member.call("pve1", "verify", "--only", "names").expect(1).failures[0] == "pve1 resolves to 10.0.0.251, and back"
