"""Name resolution between the nodes: what verify accepts, what it reports, and what apply corrects."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message

from scripts.applied_nodes import restore_first_member
from scripts.keep_address_support import ZONE, format_mock_getent
from scripts.nodes import Nodes, describe_nodes, get_node_address

pytestmark = pytest.mark.sandbox

UNMANAGED = describe_nodes("pve-9", 2, cluster='names = "dns"')
INSTALLER_HOSTS = f"127.0.0.1 localhost\n{get_node_address(1)} pve1.example.org pve1\n"


@pytest.fixture
def member() -> Iterator[Nodes]:
    """Yields the nodes after pve1 has created the cluster. It has the installer's /etc/hosts and no DNS."""
    with restore_first_member(describe_nodes("pve-9", 2)) as nodes:
        nodes["pve1"].put("/etc/hosts", INSTALLER_HOSTS)
        nodes["pve1"].put("/etc/resolv.conf", "")
        yield nodes


@pytest.mark.weekly
def test_a_member_need_not_resolve_the_other_nodes(member: Nodes) -> None:
    member.rebuild(UNMANAGED)
    assert "also: pve2 does not resolve" in member.verify("pve1").expect(0).stdout
    assert member.apply("pve1", "--only", "names").expect(0).changes == 0


def test_a_new_node_needs_only_its_own_name_and_is_refused_beforehand_without_it() -> None:
    with Nodes(UNMANAGED, ["pve2"], key=False) as nodes:
        nodes["pve2"].put("/etc/resolv.conf", "")
        hosts = f"127.0.0.1 localhost\n{get_node_address(2)} pve2.example.org pve2\n"
        nodes["pve2"].put("/etc/hosts", f"{hosts}127.0.1.1 pve2\n")
        refused = nodes.call("pve2", "check", "--only", "names").expect(78)
        assert "10.0.0.252 pve2.example.org pve2" in refused.stdout
        nodes["pve2"].put("/etc/hosts", hosts)
        assert not has_script_message(
            nodes.call("pve2", "apply", "--only", "names").expect(0).stdout, "names.unresolved"
        )


@pytest.mark.parametrize("name", ["pve2", "pve2.example.org"])
def test_a_name_that_corosync_uses_must_resolve(member: Nodes, name: str) -> None:
    member.rebuild(UNMANAGED)
    box = member["pve1"]
    entry = (
        f"nodelist {{\n  node {{\n    name: pve2\n    nodeid: 2\n    quorum_votes: 0\n    ring0_addr: {name}\n  }}\n"
    )
    box.put("/etc/pve/corosync.conf", box.read("/etc/pve/corosync.conf").replace("nodelist {\n", entry))
    assert (
        member.call("pve1", "verify", "--only", "names").expect(1).failures[0]
        == "pve2 does not resolve to 10.0.0.252, or the reverse lookup gives another name"
    )


@pytest.mark.weekly
def test_a_member_must_resolve_its_own_name(member: Nodes) -> None:
    member.rebuild(UNMANAGED)
    member["pve1"].put("/etc/hosts", "127.0.0.1 localhost\n")
    assert (
        member.call("pve1", "verify", "--only", "names").expect(1).failures[0]
        == "pve1 does not resolve to 10.0.0.251, or the reverse lookup gives another name"
    )


@pytest.mark.core("pve2")
@pytest.mark.parametrize(
    "line",
    ["10.0.0.99 pve2", "10.0.0.99 PVE1.example.org", f"{get_node_address(1)} pve2"],
    ids=["pve2", "own", "swapped"],
)
def test_apply_removes_an_appended_wrong_address(member: Nodes, line: str) -> None:
    box = member["pve1"]
    member.apply("pve1", "--only", "names").expect(0)
    right = box.read("/etc/hosts")
    box.put("/etc/hosts", f"{right}{line}\n")
    assert (
        "/etc/hosts differs from the description" in member.call("pve1", "verify", "--only", "names").expect(1).failures
    )
    assert member.apply("pve1", "--only", "names").expect(0).changes == 1
    assert box.read("/etc/hosts") == right


def test_a_wrong_address_in_an_unmanaged_file_is_refused(member: Nodes) -> None:
    member.rebuild(UNMANAGED)
    hosts = f"{INSTALLER_HOSTS}{get_node_address(2)} pve2.example.org pve2\n10.0.0.99 pve2\n"
    member["pve1"].put("/etc/hosts", hosts)
    failure = "names: /etc/hosts has a wrong address for a node: pve2=10.0.0.99"
    assert failure in member.verify("pve1").expect(1).failures
    assert member.apply("pve1").expect(78).failures == [failure]
    assert member["pve1"].read("/etc/hosts") == hosts


def test_a_second_wrong_answer_from_dns_fails(member: Nodes) -> None:
    member.rebuild(UNMANAGED)
    member["pve1"].put("/usr/sbin/getent", format_mock_getent(f"{ZONE}10.0.0.99 pve2.example.org pve2\n"), 0o755)
    assert member.verify("pve1").expect(1).failures == [
        "pve2 does not resolve to 10.0.0.252, or the reverse lookup gives another name"
    ]


def test_verify_accepts_hosts_entries_that_may_be_a_nodes_own_address(member: Nodes) -> None:
    """One is described for pve2, one is in a network that the description does not cover, one is on this node."""
    member.rebuild(describe_nodes("pve-9", ["", 'addresses = ["10.0.0.60/24"]']))
    box = member["pve1"]
    member.apply("pve1", "--only", "names").expect(0)
    box.run("ip address add 10.0.0.61/24 dev vmbr0").check()
    box.put("/etc/hosts", box.read("/etc/hosts") + "10.0.0.60 pve2\n10.66.0.2 pve2\n10.0.0.61 pve1\n")
    member.call("pve1", "verify", "--only", "names").expect(0)
