"""Pool settings, device classes and CephFS on two nodes, on mocks. tests/lab/test_cephfs.py has them on real Ceph.

pve1 has an OSD of the class hdd, and pve2 has one of the class ssd and the only metadata server. So the script of pve1
can create neither the pool `fast` nor the file system, and that of pve2 completes both.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from scripts.ceph_support import install_ceph
from scripts.nodes import ANSWERS, Nodes, describe_nodes
from scripts.plan_support import apply_plan, make_plan
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

TABLES = """
[ceph]
network = "10.0.0.0/24"
monitors = ["pve1"]
metadata_servers = ["pve2"]

[[ceph.pool]]
name = "guests"
size = 2

[[ceph.pool]]
name = "fast"
size = 2
min_size = 2
pg_autoscale_mode = "off"
device_class = "ssd"

[[ceph.pool]]
name = "files_data"
size = 2

[[ceph.pool]]
name = "files_metadata"
size = 2

[[ceph.fs]]
name = "files"

[[storage]]
id = "shared"
type = "cephfs"
"""
DISKS = {"pve1": "/dev/disk/by-id/ata-A", "pve2": "/dev/disk/by-id/ata-B"}
STATE = "/etc/pve/ceph/mock.json"
GIB = 1 << 30


def run_ceph(nodes: Nodes, *commands: str) -> None:
    nodes["pve1"].run("set -e; " + "; ".join(f"ceph -c /etc/pve/ceph.conf {command}" for command in commands)).check()


def read_state(nodes: Nodes) -> Any:
    return json.loads(nodes["pve1"].read(STATE))


def read_pool(nodes: Nodes, name: str) -> tuple[int, int, str, str]:
    """Returns a pool's size, min_size, pg_autoscale_mode and CRUSH rule."""
    state = read_state(nodes)
    (pool,) = (pool for pool in state["pools"] if pool["pool_name"] == name)
    return pool["size"], pool["min_size"], pool["autoscale_mode"], state["rules"][pool["crush_rule"]]["name"]


def run_step(nodes: Nodes, call: str, name: str = "pve1") -> Run:
    return nodes.call(name, call, "--only", "ceph")


@pytest.fixture(scope="module")
def cluster() -> Iterator[Nodes]:
    """Plans both fresh nodes and applies each plan once. A node that is not described adds a second OSD of class ssd."""
    with Nodes(
        describe_nodes("pve-9", [f'ceph_disks = ["{disk}"]' for disk in DISKS.values()], tables=TABLES)
    ) as nodes:
        for name, disk in DISKS.items():
            install_ceph(nodes[name], disk)
            make_plan(nodes[name], path=f"/root/{name}.sh")
        first = apply_plan(nodes["pve1"], path="/root/pve1.sh").expect(0).stdout
        assert "Ceph pool fast cannot be created yet" in first and "CephFS files cannot be created yet" in first
        assert "TODO" not in first, first
        nodes.verify("pve1").expect(0)
        run_ceph(nodes, "mock class pve2 ssd", "mock class pve9 ssd", "mock add osd.1 pve9")
        nodes.call("pve1", "admit").expect(0)
        apply_plan(nodes["pve2"], path="/root/pve2.sh", answers=ANSWERS, tap=False).expect(0)
        yield nodes


@pytest.fixture
def nodes(cluster: Nodes) -> Iterator[Nodes]:
    """Yields the complete cluster, and restores Ceph's state after the test."""
    state = cluster["pve1"].read(STATE)
    yield cluster
    cluster["pve1"].run(["sh", "-c", f'printf %s "$1" >{STATE}', "sh", state]).check()


def test_one_run_on_each_node_completes_the_cluster(nodes: Nodes) -> None:
    assert read_pool(nodes, "fast") == (2, 2, "off", "replicated_ssd")
    assert read_pool(nodes, "guests") == read_pool(nodes, "files_data") == (2, 2, "on", "replicated_rule")
    for name in DISKS:
        assert nodes.apply(name).expect(0).changes == 0
        nodes.verify(name).expect(0)


def test_a_run_without_changes_asks_ceph_each_question_once(nodes: Nodes) -> None:
    box = nodes["pve1"]
    box.put("/usr/sbin/ceph", '#!/bin/sh\necho "$*" >>/tmp/questions\nexec /usr/bin/ceph "$@"\n', 0o755)
    try:
        # apply asks again once it has tested the requirements.
        for call, count, repeated in (("check", 4, 0), ("verify", 6, 0), ("apply", 6, 1)):
            box.put("/tmp/questions", "")
            nodes.call("pve1", call, "--only", "ceph").expect(0)
            questions = box.read("/tmp/questions").splitlines()
            assert (len(questions), len(questions) - len(set(questions))) == (count, repeated), questions
    finally:
        box.run("rm /usr/sbin/ceph").check()


def test_a_change_names_its_risks_and_keeps_what_is_not_described(nodes: Nodes) -> None:
    run_ceph(nodes, *(f"osd pool set guests {words}" for words in ("size 3", "min_size 1", "pg_autoscale_mode warn")))
    run_ceph(nodes, "osd pool set fast crush_rule replicated_rule")
    assert run_step(nodes, "verify").expect(1).failures[0].startswith("the settings of Ceph pool guests differ")
    assert nodes.apply("pve2").expect(0).changes == 0
    plan = make_plan(nodes["pve1"], path="/root/pve1.sh")
    assert "REDUCES REDUNDANCY: Ceph deletes copies of the data, from 3 to 2" in plan
    assert "MOVES DATA: Ceph moves the whole pool to OSDs of class ssd" in plan
    # Without the rule, apply would have to create it, which the plan does not list.
    state = read_state(nodes)
    nodes["pve1"].put(STATE, json.dumps(state | {"rules": state["rules"][:-1]}))
    assert "create-replicated" in apply_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh").expect(78).stdout
    nodes["pve1"].put(STATE, json.dumps(state))
    assert apply_plan(nodes["pve1"], path="/root/pve1.sh").expect(0).changes == 2
    assert read_pool(nodes, "guests") == (2, 1, "warn", "replicated_rule")
    assert read_pool(nodes, "fast")[3] == "replicated_ssd"


def test_a_plan_is_stale_if_it_would_delete_more_copies(nodes: Nodes) -> None:
    run_ceph(nodes, "osd pool set guests size 3")
    make_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh")
    run_ceph(nodes, "osd pool set guests size 4")
    apply_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh").expect(78)


@pytest.mark.parametrize(
    ("commands", "reason"),
    [
        (["mock class pve9 hdd"], "class ssd on 2 node(s); found: 1"),
        (["osd out 1"], "class ssd on 2 node(s); found: 1"),
        (["mock stop osd.0"], "while an OSD is down"),
        ([f"mock pool fast stored {GIB * 9 // 10}"], "beyond 85%"),
        (["mock pool fast crush_rule 1"], "has the custom CRUSH rule by_osd"),
        (
            ["osd pool rm fast fast --yes-i-really-really-mean-it", "osd pool create fast 1 1 erasure"],
            "is erasure-coded",
        ),
    ],
    ids=["few-hosts", "out", "down", "no-room", "custom-rule", "erasure"],
)
def test_an_unsafe_pool_change_is_reported_and_skipped(nodes: Nodes, commands: list[str], reason: str) -> None:
    run_ceph(nodes, "osd pool set fast crush_rule replicated_rule", *commands)
    before = read_pool(nodes, "fast")
    done = run_step(nodes, "apply", "pve2").expect(0)
    assert reason in done.stdout and read_pool(nodes, "fast") == before
    verified = run_step(nodes, "verify", "pve2").expect(1)
    assert any("Ceph pool fast" in failure for failure in verified.failures) and reason in verified.stdout


def test_the_existing_copies_of_a_pool_count_as_free_space(nodes: Nodes) -> None:
    run_ceph(nodes, "osd pool set fast crush_rule replicated_rule", f"mock pool fast stored {GIB * 8 // 10}")
    assert run_step(nodes, "apply").expect(0).changes == 1


def test_a_crush_rule_with_the_standard_name_but_other_steps_is_not_used(nodes: Nodes) -> None:
    run_ceph(nodes, "osd pool set fast crush_rule replicated_rule")
    nodes["pve1"].run(f"""sed -i 's/"class": "ssd"/"class": "hdd"/' {STATE}""").check()
    assert "rule replicated_ssd exists, but is not the standard rule" in run_step(nodes, "apply").expect(0).stdout
    run_ceph(nodes, "osd crush rule create-replicated flash default host ssd")
    run_step(nodes, "apply").expect(0)
    assert read_pool(nodes, "fast")[3] == "flash"


def test_an_interrupted_pool_and_file_system_are_finished(nodes: Nodes) -> None:
    run_ceph(nodes, "fs rm files --yes-i-really-mean-it")
    assert "is or was in use" in run_step(nodes, "apply").expect(0).stdout and not read_state(nodes)["file_systems"]
    for pool in ("files_data", "files_metadata", "fast"):
        run_ceph(nodes, f"osd pool rm {pool} {pool} --yes-i-really-really-mean-it")
    make_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh")
    run_ceph(nodes, "osd pool create files_data 32", "osd pool create fast 32")
    apply_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh").expect(0)
    assert read_pool(nodes, "fast") == (2, 2, "off", "replicated_ssd")
    assert {pool["application"] for pool in read_state(nodes)["pools"]} == {"rbd", "cephfs"}
    run_step(nodes, "verify").expect(0)


def test_a_stopped_metadata_server_fails_verify_on_every_ceph_node(nodes: Nodes) -> None:
    run_ceph(nodes, "mock stop mds.pve2")
    assert run_step(nodes, "verify").expect(1).failures == [
        "the metadata server on pve2 is down",
        "CephFS files has no active metadata server",
    ]


def test_verify_reports_a_storage_that_was_left_disabled(nodes: Nodes) -> None:
    nodes["pve1"].run("pvesm set shared --disable 1").check()
    done = nodes.call("pve1", "verify", "--only", "storage")
    nodes["pve1"].run("pvesm set shared --disable 0").check()
    assert done.expect(1).failures == ["storage shared is disabled"] and "pvesm set shared --disable 0" in done.stdout


def test_min_size_rises_only_after_the_copies_exist(nodes: Nodes) -> None:
    run_ceph(nodes, "osd pool set fast size 1", "mock pool fast stored 4096")
    assert "gets min_size 2 only after its new copies exist" in run_step(nodes, "apply").expect(0).stdout
    assert read_pool(nodes, "fast")[:2] == (2, 1)
    run_ceph(nodes, "osd pool create undersized 8", "osd pool set undersized size 4")
    assert "would block data that lacks copies" in run_step(nodes, "apply").expect(0).stdout
    run_ceph(nodes, "osd pool set undersized size 3", "mock stop osd.1")
    assert "while an OSD is down" in run_step(nodes, "apply").expect(0).stdout
    assert read_pool(nodes, "fast")[:2] == (2, 1)
    run_ceph(nodes, "mock start osd.1")
    run_step(nodes, "apply").expect(0)
    assert read_pool(nodes, "fast")[:2] == (2, 2)


def test_copies_under_a_custom_rule_are_kept_while_an_osd_is_down(nodes: Nodes) -> None:
    run_ceph(nodes, "mock pool guests crush_rule 1", "osd pool set guests size 3", "mock stop osd.1")
    assert "while an OSD is down" in run_step(nodes, "apply").expect(0).stdout and read_pool(nodes, "guests")[0] == 3


def test_a_later_node_that_starts_an_osd_changes_only_empty_pools(nodes: Nodes) -> None:
    run_ceph(nodes, "osd pool set guests size 3", "mock pool guests stored 4096", "osd pool set files_data size 3")
    nodes["pve2"].run("systemctl stop ceph-osd@2").check()
    nodes.apply("pve2").expect(0)
    assert (read_pool(nodes, "guests")[0], read_pool(nodes, "files_data")[0]) == (3, 2)


def test_the_mgr_pool_is_left_for_ceph_to_create(nodes: Nodes) -> None:
    text = nodes.text
    nodes.rebuild(text + '[[ceph.pool]]\nname = ".mgr"\ndevice_class = "ssd"\n')
    try:
        assert run_step(nodes, "apply").expect(0).changes == 0
        assert run_step(nodes, "verify").expect(1).failures == ["Ceph pool .mgr does not exist"]
    finally:
        nodes.rebuild(text)
