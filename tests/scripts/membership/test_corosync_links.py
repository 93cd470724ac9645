"""Corosync links are compared with the running cluster and checked individually. A node script never changes them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from pvegen.describe.load import load_description
from pvegen.runbook.change.running import compare_with_running_cluster
from pvegen.runbook.change.steps import build_change_steps, render_change_script
from scripts.join_support import authorize_joiner, list_join_calls, wait
from scripts.nodes import Nodes, describe_nodes, get_node_address
from scripts.support import Run

pytestmark = pytest.mark.sandbox

LINKS = '[[link]]\nnetwork = "10.1.0.0/24"\n'
MORE = f'{LINKS}[[link]]\nnetwork = "10.2.0.0/24"\n'


def build_description(count: int, tables: str = LINKS) -> str:
    """Returns a description of `count` nodes, each with an address on eth1 and eth2."""
    own = '[[node.interface]]\nname = "eth{nic}"\naddress = "10.{nic}.0.{number}/24"\n'
    nodes = ["".join(own.format(nic=nic, number=250 + number) for nic in (1, 2)) for number in range(1, count + 1)]
    return describe_nodes("alt-p11", nodes, tables=tables)


@pytest.fixture(scope="module")
def formed_cluster() -> Iterator[Nodes]:
    """Yields two members with the links 0 and 1, and a third node that has not joined yet."""
    with Nodes(build_description(3), more_nics={"eth1": [], "eth2": []}) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        nodes.join("pve2")
        nodes.call("pve1", "close").expect(0)
        yield nodes


def get_failure_details(run: Run, name: str) -> str:
    """Returns the details of the failure with this name."""
    return str(next(point.yaml for point in run.tap.failures() if point.description == name))


@pytest.mark.trap("B27")
@pytest.mark.core
def test_every_member_reports_a_second_link_that_is_down(formed_cluster: Nodes) -> None:
    """The cluster is still quorate over the first link."""
    for name in ("pve1", "pve2"):
        assert formed_cluster.verify(name).expect(0).tap.find("every corosync link reaches").ok
    formed_cluster["pve2"].run("ip link set eth1 down").check()
    try:
        for name, other in (("pve1", "pve2"), ("pve2", "pve1")):
            # Each node detects it independently.
            wait(formed_cluster[name], "corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
            dead = "a corosync link is down"
            failed = formed_cluster.verify(name).expect(1)
            assert dead in failed.failures and f"{other}: link 1" in get_failure_details(failed, dead)
        # apply still completes, and reports the link.
        done = formed_cluster.apply("pve1").expect(0)
        assert done.tap.find(dead).directive == "TODO" and "manager" in done.stdout
    finally:
        formed_cluster["pve2"].run("ip link set eth1 up; ip addr replace 10.1.0.252/24 dev eth1").check()
        for name in ("pve1", "pve2"):
            wait(formed_cluster[name], "! corosync-cmapctl -m stats | grep 'link1.connected.* 0'")


def test_a_described_link_that_the_cluster_lacks_is_reported_but_not_added(formed_cluster: Nodes) -> None:
    missing = (
        "the links of this node in corosync.conf differ from the description (0=10.0.0.251 1=10.1.0.251 2=10.2.0.251)"
    )
    before = formed_cluster["pve1"].read("/etc/pve/corosync.conf")
    formed_cluster.rebuild(build_description(3, MORE))
    try:
        for call in ("check", "apply"):
            waits = formed_cluster.call("pve1", call).expect(2).tap.find(missing)
            assert waits.directive == "TODO" and "pvegen diff --runbook" in str(waits.yaml)
        failed = formed_cluster.call("pve1", "verify").expect(1)
        assert failed.failures == [missing] and "pvegen diff --runbook" in get_failure_details(failed, missing)
        assert formed_cluster["pve1"].read("/etc/pve/corosync.conf") == before
    finally:
        formed_cluster.rebuild(build_description(3))


@pytest.mark.core
def test_the_change_script_adds_and_removes_a_link(formed_cluster: Nodes, tmp_path: Path) -> None:
    """The script is placed on the nodes as `pvegen run apply` does it."""
    pve1, pve2 = formed_cluster["pve1"], formed_cluster["pve2"]
    for tables, number in ((MORE, "2=10.2.0.251"), (LINKS, "")):
        (tmp_path / "cluster.toml").write_text(build_description(3, tables))
        view = load_description(tmp_path / "cluster.toml").view
        assert view is not None
        parts = compare_with_running_cluster(
            pve1.read("/etc/pve/corosync.conf"), pve1.read("/etc/pve/.members"), view, (), {}
        )
        made = [step for one in build_change_steps(parts, {}) for step in one]
        for box in (pve1, pve2):
            box.put("/root/change.sh", render_change_script("mypve", parts, made))
        for step in made:
            if step.kind == "links":
                pve2.run(f"sh /root/change.sh {step.number}").check()
        pve1.run("sh /root/change.sh").check()
        formed_cluster.rebuild(build_description(3, tables))
        links = formed_cluster.verify("pve1").expect(0).tap.find("corosync.conf has the links")
        assert links.ok and number in links.description


@pytest.mark.trap("B27")
def test_a_joining_node_with_different_links_is_refused_before_pvecm(formed_cluster: Nodes) -> None:
    """Otherwise the member would add the node to its list before pvecm fails."""
    formed_cluster.rebuild(build_description(3, ""))
    try:
        formed_cluster.prepare("pve3")
        authorize_joiner(formed_cluster, "pve3")
        refused = formed_cluster.apply("pve3").expect(78)
        assert "the cluster of pve1 has the links 0 1, but this node has 0" in str(refused.failures)
        assert list_join_calls(formed_cluster["pve3"]) == [] and get_node_address(3) not in formed_cluster["pve1"].read(
            "/etc/pve/corosync.conf"
        )
    finally:
        formed_cluster.rebuild(build_description(3))
