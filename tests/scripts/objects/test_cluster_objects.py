"""Cluster-wide objects on two nodes: the first creates them and the second checks them. Also lost quorum and
concurrent runs.
"""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from scripts import support
from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

OBJECTS = """
[[storage]]
id = "data"
type = "dir"
path = "/srv/data"
keep_last = 3

[[group]]
name = "admins"
comment = "Админы"

[[user]]
name = "ivan@pam"
groups = ["admins"]

[[acl]]
path = "/"
groups = ["admins"]
roles = ["Administrator"]
"""
WRITERS = {"pveum", "pvesh", "pvesm"}


@pytest.fixture(scope="module")
def pair() -> Iterator[Nodes]:
    """Yields a cluster of two nodes that joined by password."""
    with Nodes(describe_plain_nodes("alt-p11", 2, tables=OBJECTS)) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        nodes.join("pve2")
        nodes.agree()
        yield nodes


def list_write_calls(nodes: Nodes, name: str) -> list[list[str]]:
    return [words for words in nodes[name].calls() if words[0] in WRITERS and words[1] != "status"]


def test_the_first_node_creates_cluster_objects_and_the_second_checks_them(pair: Nodes) -> None:
    assert len(list_write_calls(pair, "pve1")) == 4
    assert list_write_calls(pair, "pve2") == []
    pair.verify("pve2").expect(0)
    # The second node reports a manual change, and corrects it only on request.
    pair["pve2"].run("pveum groupmod admins --comment other").check()
    pair["pve2"].forget_calls()
    seen = support.check(pair["pve2"], path="/root/pve2.sh").expect(0)
    assert "# Nothing to do on this node. Pending changes for another node's script: 1" in seen.stdout
    assert "group/admins # SKIP not as described; apply the script of pve1" in seen.stdout
    assert pair.verify("pve2").status == 1
    assert support.apply(pair["pve2"], "--only", "access", path="/root/pve2.sh").expect(0).changes == 1
    assert list_write_calls(pair, "pve2") == [["pveum", "groupmod", "admins", "--comment", "Админы"]]
    pair.verify("pve1").expect(0)


def test_concurrent_runs_on_two_nodes_create_a_storage_once(pair: Nodes) -> None:
    """Both create the same storage. PVE rejects one of the commands, but neither run fails."""
    pair["pve1"].run("pvesm remove data; rm -f /etc/pve/storage.cfg").check()
    with ThreadPoolExecutor() as pool:
        both = list(pool.map(lambda name: pair.apply(name, "--only", "storage"), ("pve1", "pve2")))
    assert [run.status for run in both] == [0, 0], "\n".join(map(str, both))
    assert pair["pve1"].read("/etc/pve/storage.cfg").count("dir: data") == 1


def test_no_write_is_attempted_without_quorum(pair: Nodes) -> None:
    pair["pve1"].run("pveum groupmod admins --comment other").check()
    pair["pve1"].forget_calls()
    pair["pve2"].power_off()
    try:
        pair["pve1"].run(
            'while [ -n "$(find /etc/pve/local -prune -perm -200)" ]; do sleep 0.1; done', timeout=60
        ).check()
        refused = support.apply(pair["pve1"], "--only", "access").expect(78)
        assert refused.failure_ids == ["quorum.missing|node=pve1"]
        support.apply(pair["pve1"], "--only", "names").expect(0)
        assert list_write_calls(pair, "pve1") == []
    finally:
        pair["pve2"].boot()


@pytest.mark.weekly
def test_all_nodes_skip_an_ha_resource_whose_guest_does_not_exist_yet() -> None:
    with Nodes(describe_plain_nodes("pve-9", 2, tables='[[ha.resource]]\nsid = "vm:100"\n')) as nodes:
        nodes.form()
        for name in ("pve1", "pve2"):
            assert "guest vm:100 does not exist. Once it does" in nodes.verify(name).expect(0).stdout
