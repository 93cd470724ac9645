"""Built scripts form clusters from freshly installed nodes."""

import re

import pytest
from sandbox import workdir
from scripts.nodes import get_pve_ssh_options

from lab.adapt import adapt_description
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, describe_cluster, description
from lab.node import Node
from lab.states import formed, formed_by_pvecm
from pvegen.node_output.receipts import text_report
from pvegen.node_output.receipts.parser import parse_receipt
from pvegen.node_output.receipts.summary import Build, summarize_receipts

pytestmark = pytest.mark.lab


def assert_healthy_and_as_described(lab: Lab) -> None:
    """Asserts all properties of a formed cluster, on each node and between each pair of nodes."""
    lab.until_whole()
    for name, node in lab.node.items():
        lab.verify(name).expect(0)
        assert "Quorate:          Yes" in node.run("corosync-quorumtool -s").stdout
        for other in lab.node:
            assert node.run(["getent", "hosts", other]).check().stdout.split()[0] == get_address(lab, other)
            if other != name:
                assert_root_can_log_in(node, other, get_address(lab, other))
        port = node.run("ip -o link show master vmbr0").check().stdout
        assert re.search(rf": {lab.view_of(name).main.lowers[0]}(@\w+)?: .* state UP", port), port
        assert node.run("cat /sys/class/net/vmbr0/bridge/forward_delay").check().stdout.strip() == "0"
        page = "curl -ks -o /dev/null -w '%{http_code}' https://127.0.0.1:8006/"
        assert node.run(page).stdout == "200"


def get_address(lab: Lab, name: str) -> str:
    return str(lab.view_of(name).main.address.ip)


def assert_root_can_log_in(node: Node, name: str, address: str) -> None:
    """Asserts that root can log in to another node with a key, by name and by address, and that its ticket is passed
    on.
    """
    for where in (name, address):
        words = [
            "ssh",
            "-o",
            "BatchMode=yes",
            *get_pve_ssh_options(node, name),
            where,
            'echo "$(hostname) $LC_PVE_TICKET"',
        ]
        done = node.run(words, env={"LC_PVE_TICKET": "ticket"})
        assert done.stdout == f"{name} ticket\n", str(done)


def assert_receipts_show_complete_cluster(lab: Lab, path: str = "/var/log/pvegen/*.verify.receipt") -> None:
    """Asserts that the verify receipts of all nodes show a complete cluster and include clock comparisons."""
    found = [parse_receipt(name, node.run(f"cat {path}").check().stdout.encode()) for name, node in lab.node.items()]
    built = Build(found[0].cluster, list(lab.node), {one.node: one.script for one in found}, {})
    summary = summarize_receipts(found, built)
    assert summary.complete, text_report.format_summary_text(summary, built)
    for one in found:
        others = set(lab.node) - {one.node}
        assert set(one.members or ()) == set(lab.node) and one.quorate and set(one.clocks) == others
        assert one.reach == dict.fromkeys(others, True)


def read_service_starts(node: Node) -> str:
    """Returns the start time and main PID of each service on the node, except those that a login starts."""
    units = "systemctl list-units --type=service --plain --no-legend | cut -d' ' -f1 | grep -vE '^user(-runtime-dir)?@'"
    return node.run(f"systemctl show -p Id -p ExecMainStartTimestampMonotonic -p MainPID $({units})").check().stdout


def assert_apply_changes_nothing(lab: Lab) -> None:
    """Asserts that a second apply changes nothing and restarts nothing on any node."""
    before = {name: read_service_starts(node) for name, node in lab.node.items()}
    for name in lab.node:
        assert lab.call(name, "check").status == 0
        assert lab.apply(name).expect(0).changes == 0
    assert {name: read_service_starts(node) for name, node in lab.node.items()} == before


@pytest.mark.release
@pytest.mark.parametrize("target", ["alt-p11", PVE])
def test_three_node_cluster_needs_no_changes_and_survives_a_full_reboot(lab: MakeLab, target: str) -> None:
    """A second apply changes nothing on three nodes. After all reboot at once, they are healthy and as described."""
    nodes = lab(describe_cluster(target, 3), formed)
    nodes.until_whole()
    assert_apply_changes_nothing(nodes)
    nodes.stop(*nodes.node)
    nodes.start(*nodes.node)
    assert_healthy_and_as_described(nodes)
    assert_receipts_show_complete_cluster(nodes)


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
    assert_healthy_and_as_described(nodes)
    assert_apply_changes_nothing(nodes)


@pytest.mark.target("alt-p8")
def test_the_wiki_example_forms_its_cluster(lab: MakeLab) -> None:
    """Both nodes of examples/mypve.toml get a new bridge of the same name."""
    nodes = lab((workdir.PROJECT / "examples" / "mypve.toml").read_text(), formed)
    assert_healthy_and_as_described(nodes)
    assert_apply_changes_nothing(nodes)


@pytest.mark.target(PVE)
def test_the_office_example_survives_the_loss_of_a_link(lab: MakeLab) -> None:
    """Two nodes of examples/office.toml: the cluster keeps its quorum without the preferred link, and verify fails."""
    text = (workdir.PROJECT / "examples" / "office.toml").read_text().rpartition("[[node]]")[0]
    text = text.replace('[time]\nservers = ["192.168.10.1"]\n', "")  # the lab has no time server
    nodes = lab(adapt_description(text)[0], formed)
    assert_healthy_and_as_described(nodes)
    link_is_down = "corosync-cmapctl -m stats | grep -q 'node2.link1.connected.* 0'"
    nodes["pve2"].unplug("nic1")
    nodes.until(lambda: nodes["pve1"].run(link_is_down).status == 0, "corosync reports link 1 as down")
    nodes.until_whole()
    assert "link 1" in nodes.verify("pve1").expect(1).stdout
    nodes["pve2"].plug("nic1")
    nodes.until(lambda: nodes["pve1"].run(link_is_down).status == 1, "corosync reports link 1 as up")
    nodes.verify("pve1").expect(0)
