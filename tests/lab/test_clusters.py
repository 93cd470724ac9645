"""Clusters from built scripts, on nodes that were just installed."""

import re

import pytest
from sandbox import workdir
from scripts.nodes import known_to_pve

from pvegen.receipts import text_report
from pvegen.receipts.parser import parse_receipt
from pvegen.receipts.summary import Build, summarize_receipts

from .adapt import adapt_description
from .cluster import Lab
from .conftest import MakeLab
from .descriptions import PVE, description
from .node import Node
from .states import formed, formed_by_pvecm

pytestmark = pytest.mark.lab


def is_whole_and_described(lab: Lab) -> None:
    """Everything that a formed cluster has to be, seen on each node and from each to each."""
    lab.until_whole()
    for name, node in lab.node.items():
        lab.verify(name).expect(0)
        assert "Quorate:          Yes" in node.run("corosync-quorumtool -s").stdout
        for other in lab.node:
            assert node.run(["getent", "hosts", other]).check().stdout.split()[0] == address_of(lab, other)
            if other != name:
                passes_into(node, other, address_of(lab, other))
        port = node.run("ip -o link show master vmbr0").check().stdout
        assert re.search(rf": {lab.view_of(name).main.lowers[0]}(@\w+)?: .* state UP", port), port
        assert node.run("cat /sys/class/net/vmbr0/bridge/forward_delay").check().stdout.strip() == "0"
        page = "curl -ks -o /dev/null -w '%{http_code}' https://127.0.0.1:8006/"
        assert node.run(page).stdout == "200"


def address_of(lab: Lab, name: str) -> str:
    return str(lab.view_of(name).main.address.ip)


def passes_into(node: Node, name: str, address: str) -> None:
    """Root gets from the node into another one by key, by name and address, and its ticket comes along."""
    for where in (name, address):
        words = ["ssh", "-o", "BatchMode=yes", *known_to_pve(node, name), where, 'echo "$(hostname) $LC_PVE_TICKET"']
        done = node.run(words, env={"LC_PVE_TICKET": "ticket"})
        assert done.stdout == f"{name} ticket\n", str(done)


def receipts_say_so(lab: Lab) -> None:
    """What verify has left on each node is told to be a complete cluster, its clocks compared."""
    found = [
        parse_receipt(name, node.run("cat /var/log/pvegen/*.verify.receipt").stdout.encode())
        for name, node in lab.node.items()
    ]
    built = Build(found[0].cluster, list(lab.node), {one.node: one.script for one in found}, {})
    picture = summarize_receipts(found, built)
    assert picture.complete, text_report.format_summary_text(picture, built)
    for one in found:
        others = set(lab.node) - {one.node}
        assert set(one.members or ()) == set(lab.node) and one.quorate and set(one.clocks) == others
        assert one.reach == dict.fromkeys(others, True)


def starts(node: Node) -> str:
    """When each unit of the node was started, and by which process it runs."""
    show = "systemctl show -p Id -p ExecMainStartTimestampMonotonic -p MainPID $(systemctl list-units --type=service --plain --no-legend | cut -d' ' -f1)"
    return node.run(show).check().stdout


def changes_nothing(lab: Lab) -> None:
    """A second apply changes nothing and restarts nothing anywhere."""
    before = {name: starts(node) for name, node in lab.node.items()}
    for name in lab.node:
        assert lab.call(name, "check").status == 0
        assert lab.apply(name).expect(0).changes == 0
    assert {name: starts(node) for name, node in lab.node.items()} == before


@pytest.mark.ci("alt-p11")
@pytest.mark.parametrize("target", ["alt-p11", PVE])
def test_three_nodes_come_back(lab: MakeLab, target: str) -> None:
    """Three nodes: whole and as described; a second apply changes nothing; whole again after a reboot of all at once."""
    nodes = lab(description(target, 3), formed)
    nodes.until_whole()
    changes_nothing(nodes)
    nodes.stop(*nodes.node)
    nodes.start(*nodes.node)
    is_whole_and_described(nodes)
    receipts_say_so(nodes)


@pytest.mark.target(PVE)
def test_scripts_take_over_a_cluster_that_pvecm_formed(lab: MakeLab) -> None:
    """A cluster formed without the scripts: apply leaves corosync alone, and the cluster is then as described."""
    nodes = lab(description(PVE, 3), formed_by_pvecm)
    nodes.until_whole()
    corosync = "cat /etc/pve/corosync.conf; systemctl show -p MainPID corosync pve-cluster"
    before = [node.run(corosync).check().stdout for node in nodes.node.values()]
    for name in nodes.node:
        nodes.apply(name).expect(0)
    assert [node.run(corosync).check().stdout for node in nodes.node.values()] == before
    is_whole_and_described(nodes)
    changes_nothing(nodes)


@pytest.mark.target(PVE)
def test_the_office_example_survives_the_loss_of_a_link(lab: MakeLab) -> None:
    """Two nodes of examples/office.toml: the cluster keeps its quorum without the preferred link, and verify fails."""
    text = (workdir.PROJECT / "examples" / "office.toml").read_text().rpartition("[[node]]")[0]
    nodes = lab(adapt_description(text)[0], formed)
    is_whole_and_described(nodes)
    link_is_down = "corosync-cmapctl -m stats | grep -q 'node2.link1.connected.* 0'"
    nodes["pve2"].unplug("nic1")
    nodes.until(lambda: nodes["pve1"].run(link_is_down).status == 0, "corosync reports link 1 as down")
    nodes.until_whole()
    assert "link 1" in nodes.verify("pve1").expect(1).stdout
    nodes["pve2"].plug("nic1")
    nodes.until(lambda: nodes["pve1"].run(link_is_down).status == 1, "corosync reports link 1 as up")
    nodes.verify("pve1").expect(0)
