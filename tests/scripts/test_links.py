"""Corosync's links: compared with the running cluster's, looked at one by one, and never changed by a script."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from pvegen.describe.load import load_description
from pvegen.runbook.change.running import compare_with_running_cluster
from pvegen.runbook.change.steps import build_change_steps, render_change_script

from .join_support import adds, trusted, wait
from .nodes import Nodes, address, description
from .support import Run

pytestmark = pytest.mark.sandbox

LINKS = '[[link]]\nnetwork = "10.1.0.0/24"\n'
MORE = f'{LINKS}[[link]]\nnetwork = "10.2.0.0/24"\n'


def text(count: int, tables: str = LINKS) -> str:
    """A description of COUNT nodes with an address on eth1 and eth2 each."""
    own = '[[node.interface]]\nname = "eth{nic}"\naddress = "10.{nic}.0.{number}/24"\n'
    nodes = ["".join(own.format(nic=nic, number=250 + number) for nic in (1, 2)) for number in range(1, count + 1)]
    return description("alt-p11", nodes, tables=tables)


@pytest.fixture(scope="module")
def formed() -> Iterator[Nodes]:
    """Two nodes with the links 0 and 1, and a third that is in no cluster yet."""
    with Nodes(text(3), more_nics={"eth1": [], "eth2": []}) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        nodes.join("pve2")
        nodes.call("pve1", "close").expect(0)
        yield nodes


def found(run: Run, name: str) -> str:
    """What stands with the failure of this name."""
    return str(next(point.yaml for point in run.tap.failures() if point.description == name))


@pytest.mark.trap("B27")
@pytest.mark.ci
def test_a_second_link_that_is_dead_is_named_on_each_member(formed: Nodes) -> None:
    """The cluster is quorate all the same, over the first."""
    for name in ("pve1", "pve2"):
        assert formed.verify(name).expect(0).tap.find("every corosync link reaches").ok
    formed["pve2"].run("ip link set eth1 down").check()
    try:
        for name, other in (("pve1", "pve2"), ("pve2", "pve1")):
            # Each hears of it by itself.
            wait(formed[name], "corosync-cmapctl -m stats | grep 'link1.connected.* 0'")
            dead = "a corosync link is down"
            failed = formed.verify(name).expect(1)
            assert dead in failed.failures and f"{other}: link 1" in found(failed, dead)
        # Whoever changes something meanwhile gets to the end, and is told.
        done = formed.apply("pve1").expect(0)
        assert done.tap.find(dead).directive == "TODO" and "manager" in done.stdout
    finally:
        formed["pve2"].run("ip link set eth1 up; ip addr replace 10.1.0.252/24 dev eth1").check()
        for name in ("pve1", "pve2"):
            wait(formed[name], "! corosync-cmapctl -m stats | grep 'link1.connected.* 0'")


def test_a_link_that_the_running_cluster_has_not_is_told(formed: Nodes) -> None:
    missing = (
        "the links of this node in corosync.conf differ from the description (0=10.0.0.251 1=10.1.0.251 2=10.2.0.251)"
    )
    before = formed["pve1"].read("/etc/pve/corosync.conf")
    formed.rebuild(text(3, MORE))
    try:
        for call, status in (("check", 2), ("apply", 0)):
            waits = formed.call("pve1", call).expect(status).tap.find(missing)
            assert waits.directive == "TODO" and "pvegen diff --runbook" in str(waits.yaml)
        failed = formed.call("pve1", "verify").expect(1)
        assert failed.failures == [missing] and "pvegen diff --runbook" in found(failed, missing)
        assert formed["pve1"].read("/etc/pve/corosync.conf") == before
    finally:
        formed.rebuild(text(3))


@pytest.mark.ci
def test_people_make_a_link_and_take_it_out_by_the_changes_own_script(formed: Nodes, tmp_path: Path) -> None:
    """As `pvegen run apply` puts it on the nodes."""
    pve1, pve2 = formed["pve1"], formed["pve2"]
    for tables, number in ((MORE, "2=10.2.0.251"), (LINKS, "")):
        (tmp_path / "cluster.toml").write_text(text(3, tables))
        view = load_description(tmp_path / "cluster.toml").view
        assert view is not None
        parts = compare_with_running_cluster(
            pve1.read("/etc/pve/corosync.conf"), pve1.read("/etc/pve/.members"), view, ()
        )
        made = [step for one in build_change_steps(parts, {}) for step in one]
        for box in (pve1, pve2):
            box.put("/root/change.sh", render_change_script("mypve", parts, made))
        for step in made:
            if step.kind == "links":
                pve2.run(f"sh /root/change.sh {step.number}").check()
        pve1.run("sh /root/change.sh").check()
        formed.rebuild(text(3, tables))
        links = formed.verify("pve1").expect(0).tap.find("corosync.conf has the links")
        assert links.ok and number in links.description


@pytest.mark.trap("B27")
def test_who_comes_with_other_links_is_told_before_pvecm(formed: Nodes) -> None:
    """Else the member lists it, and pvecm fails then."""
    formed.rebuild(text(3, ""))
    try:
        formed.prepare("pve3")
        trusted(formed, "pve3")
        refused = formed.apply("pve3").expect(78)
        assert "the cluster of pve1 has the links 0 1, but this node has 0" in str(refused.failures)
        assert adds(formed["pve3"]) == [] and address(3) not in formed["pve1"].read("/etc/pve/corosync.conf")
    finally:
        formed.rebuild(text(3))
