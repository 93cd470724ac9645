"""Membership and quorum: /etc/pve/.members, corosync-quorumtool, corosync-cmapctl and pvecm."""

import re

import pytest
from lab.cluster import Lab
from lab.guest_support import guest, read_json
from lab.node import Node
from scripts.nodes import is_quorate, read_members

from .support import ON_CLUSTER, pvesh_get

pytestmark = ON_CLUSTER
CONF = "/etc/pve/corosync.conf"


def read_votes(node: Node) -> dict[str, str]:
    return dict(re.findall(r"(?m)^([A-Z][a-z ]+): +(\S+)", node.run("corosync-quorumtool -s").stdout))


def stop_corosync(lab: Lab, *names: str) -> None:
    for name in names:
        lab[name].run("systemctl stop corosync").check()
    lab.until(lambda: not any(read_members(lab["pve1"])[name] for name in names), f"{names} are offline")


def test_the_members_file_has_a_fixed_key_order(cluster: Lab) -> None:
    """The scripts match this text without white space (pmxcfs/status.c: cfs_create_memberlist_msg)."""
    text = cluster["pve2"].run("tr -d ' \\t\\n' </etc/pve/.members").check().stdout
    name = cluster.view.description.cluster.name
    assert re.match(
        rf'{{"nodename":"pve2","version":\d+,"cluster":{{"name":"{name}","version":\d+,"nodes":3,"quorate":1}},"nodelist":{{',
        text,
    )
    for number in (1, 2, 3):
        assert f'"pve{number}":{{"id":{number},"online":1,"ip":"10.0.0.1{number}"}}' in text


def test_vmlist_names_the_node_of_each_guest(cluster: Lab) -> None:
    guest(cluster, "pve1", 100, start=False)
    guest(cluster, "pve2", 101, tool="pct", start=False)
    found = read_json(cluster["pve2"], "/etc/pve/.vmlist")["ids"]
    assert {vmid: (one["node"], one["type"]) for vmid, one in found.items()} == {
        "100": ("pve1", "qemu"),
        "101": ("pve2", "lxc"),
    }


def test_corosync_reports_votes_and_links(cluster: Lab) -> None:
    pve2 = cluster["pve2"]
    assert {"Quorate": "Yes", "Expected votes": "3", "Total votes": "3", "Quorum": "2"}.items() <= read_votes(
        pve2
    ).items()
    assert re.search(r"(?m)^ +2 +1 pve2 \(local\)$", pve2.run("corosync-quorumtool -s").check().stdout)
    assert re.findall(r"(?m)^ +\d +1 (\S+)", pve2.run("corosync-quorumtool -l").check().stdout) == [
        "pve1",
        "pve2",
        "pve3",
    ]
    # The node's link to itself counts as connected.
    links = re.findall(
        r"(?m)^stats\.knet\.node(\d)\.link0\.connected \(u8\) = 1$",
        pve2.run("corosync-cmapctl -m stats").check().stdout,
    )
    assert links == ["1", "2", "3"]
    assert re.search(r"(?m)^Quorate: +Yes$", pve2.run("pvecm status").check().stdout)


def test_concurrent_writes_are_kept_and_only_one_mkdir_succeeds(cluster: Lab) -> None:
    """The update lock is a directory, and each node writes its own files in it."""
    folder = "/etc/pve/contract"
    script = f"mkdir {folder} && touch {folder}/won-$(hostname); for i in 1 2 3 4 5; do echo $i >{folder}/$(hostname)-$i; done; touch /run/written"
    for node in cluster.node.values():
        node.run(["setsid", "-f", "sh", "-c", script]).check()
    try:
        cluster.until(
            lambda: all(node.exists("/run/written") for node in cluster.node.values()), "all nodes have written"
        )
        cluster.until(
            lambda: all(len(node.run(f"cat {folder}/*").stdout) == 30 for node in cluster.node.values()),
            "each node has all files",
        )
        assert len(cluster["pve1"].run(f"ls {folder}/won-*").stdout.split()) == 1
    finally:
        cluster["pve1"].run(f"rm -r {folder}")


def test_lowering_the_expected_votes_restores_quorum(cluster: Lab) -> None:
    pve1, pve2 = cluster["pve1"], cluster["pve2"]
    guest(cluster, "pve1", 100, start=False)
    guest(cluster, "pve2", 101, start=False)
    stop_corosync(cluster, "pve2", "pve3")
    cluster.until(lambda: not is_quorate(pve1), "pve1 has lost quorum")
    assert {"Quorate": "No", "Total votes": "1", "Quorum": "2"}.items() <= read_votes(pve1).items()
    assert pve1.run("corosync-quorumtool -s").status == pve1.run("pvecm status").status == 2
    assert (read_votes(pve2), pve2.run("corosync-quorumtool -s").status) == ({}, 1)
    assert pve1.run(f"cat {CONF}").status == 0 and "Permission denied" in pve1.run("mkdir /etc/pve/contract").stderr
    for command in ("qm start 100", "pvecm delnode pve3"):
        refused = pve1.run(command)
        assert refused.status != 0 and "cluster not ready - no quorum?" in refused.stderr
    pve1.run("pvecm expected 1").check()
    cluster.until(lambda: is_quorate(pve1), "pve1 has quorum")
    assert read_votes(pve1)["Expected votes"] == "1"
    # A guest of a dead node is recovered by moving its configuration.
    pve1.run("mv /etc/pve/nodes/pve2/qemu-server/101.conf /etc/pve/nodes/pve1/qemu-server/ && qm start 101").check()


@pytest.mark.target("pve-9")
def test_delnode_removes_an_offline_node_and_leaves_its_directory(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    before = pve1.read(CONF)
    refused = pve1.run("pvecm delnode pve1")
    assert refused.status != 0 and "Cannot delete myself from cluster!" in refused.stderr
    stop_corosync(cluster, "pve3")
    rows = {row["node"]: row["status"] for row in pvesh_get(pve1, "/cluster/resources", "--type", "node")}
    assert rows["pve3"] == "offline"
    try:
        pve1.run("pvecm delnode pve3").check()
        assert not re.search(r"name: pve3", pve1.read(CONF))
        cluster.until(lambda: "pve3" not in read_members(pve1), "pve3 has left .members")
        assert pve1.exists("/etc/pve/nodes/pve3/pve-ssl.pem") and pve1.exists("/etc/pve/nodes/pve3/lrm_status")
    finally:
        restored = re.sub(r"(?<=config_version: )\d+", lambda found: str(int(found[0]) + 2), before)
        pve1.run(f"cat >{CONF}.new && mv {CONF}.new {CONF}", stdin=restored).check()
        cluster.until(
            lambda: all("pve3" in read_members(cluster[name]) for name in ("pve1", "pve2")), "pve3 is listed again"
        )
        cluster["pve3"].put("/etc/corosync/corosync.conf", restored)
