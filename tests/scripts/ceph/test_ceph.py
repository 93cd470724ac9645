"""Ceph on two nodes, on mocks: it is created once, on empty disks only, and its faults are reported truthfully.

The tests share one cluster; the tests that create it come first. tests/lab/test_ceph.py has the same faults on real Ceph.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message
from sandbox import Sandbox

from scripts.ceph_support import INTERRUPT, install_ceph, read_disk, write_disk
from scripts.nodes import ANSWERS, Nodes, describe_plain_nodes
from scripts.support import Run

pytestmark = pytest.mark.sandbox

CEPH = """
[ceph]
network = "10.0.0.0/24"
monitors = ["pve1"]
managers = ["pve1", "pve2"]
pools = ["guests", "archive"]
"""
A, B = "/dev/disk/by-id/ata-A", "/dev/disk/by-id/ata-B"
OTHER = "0f0f0f0f-1111-2222-3333-444444444444"
OLD_OSD = {
    "group": f"ceph-{OTHER}", "volume": f"osd-block-{OTHER}", "formatted": True,
    "tags": f"ceph.cluster_fsid={OTHER},ceph.osd_fsid={OTHER},ceph.osd_id=7,ceph.type=block",
}  # fmt: skip
INACTIVE = "Ceph has inactive placement groups: guests cannot read or write the data in them"
DEGRADED = "Ceph has lost redundancy: some data has fewer copies than its pool requires"
OSDS_DOWN = "Ceph has OSDs that are down"


@pytest.fixture(scope="module")
def nodes() -> Iterator[Nodes]:
    own = [f'ceph_disks = ["{A}"]', f'ceph_disks = ["{B}"]']
    with Nodes(describe_plain_nodes("pve-9", own, tables=CEPH)) as fresh:
        install_ceph(fresh["pve1"], A)
        install_ceph(fresh["pve2"], B)
        yield fresh


@pytest.fixture(scope="module")
def pair(nodes: Nodes) -> Nodes:
    """Returns the same nodes with Ceph set up, regardless of which creation tests have run."""
    complete_cluster(nodes)
    return nodes


def complete_cluster(nodes: Nodes) -> None:
    """Applies the scripts that have not run yet, and lets the pools fit on two nodes."""
    if not nodes["pve1"].exists("/etc/pve/ceph.conf"):
        nodes.apply("pve1").expect(0)
    if not nodes["pve2"].exists("/etc/pve/ceph.conf"):
        nodes.prepare("pve2")
        nodes.join("pve2")
    run_ceph(nodes, "osd pool set guests size 2", "osd pool set archive size 2")


def list_pveceph_calls(box: Sandbox) -> list[list[str]]:
    return box.calls("pveceph")


def run_step(pair: Nodes, call: str, name: str = "pve1") -> Run:
    return pair.call(name, call, "--only", "ceph")


def run_ceph(pair: Nodes, *commands: str) -> None:
    for command in commands:
        pair["pve1"].run(f"ceph -c /etc/pve/ceph.conf {command}").check()


@pytest.mark.core
def test_ceph_is_created_only_once(nodes: Nodes) -> None:
    first = nodes.apply("pve1").expect(0)
    wanted = [
        ["pveceph", "init", "--network", "10.0.0.0/24"],
        ["pveceph", "mon", "create"],
        ["pveceph", "osd", "create", A],
        ["pveceph", "pool", "create", "guests", "--pg_autoscale_mode", "on", "--pg_num", "32"],
        ["pveceph", "pool", "create", "archive", "--pg_autoscale_mode", "on", "--pg_num", "32"],
    ]
    assert list_pveceph_calls(nodes["pve1"]) == wanted, str(first)
    # The web interface stores an address in place of the network.
    nodes["pve1"].run("sed -i 's|public_network = 10.0.0.0|public_network = 10.0.0.251|' /etc/pve/ceph.conf").check()
    assert nodes.apply("pve1").expect(0).changes == 0
    assert list_pveceph_calls(nodes["pve1"]) == wanted
    seen = nodes.verify("pve1").expect(0)
    assert "OSD count 1 < osd_pool_default_size 3" in seen.stdout
    assert "(64 undersized+peered). This is expected until all described nodes have joined." in seen.stdout


@pytest.mark.core
def test_an_osd_of_another_ceph_is_refused_before_the_node_joins(nodes: Nodes) -> None:
    write_disk(nodes["pve2"], B, OLD_OSD)
    if not nodes["pve1"].exists("/etc/pve/ceph.conf"):
        nodes.apply("pve1").expect(0)
    nodes.call("pve1", "admit").expect(0)
    done = nodes.apply("pve2", answers=ANSWERS).expect(78)
    assert has_script_message(done.stdout, "ceph.old_osd", disk=B, id="7", fsid=OTHER)
    nodes.call("pve1", "close").expect(0)
    write_disk(nodes["pve2"], B, {"other": "gpt", "partlabel": "ceph data"})
    assert run_step(nodes, "check", "pve2").expect(78).failures[0].startswith(f"ceph: {B} is not empty; found: ")
    write_disk(nodes["pve2"], B, {})


@pytest.mark.core
def test_the_second_node_creates_its_manager_and_osd(nodes: Nodes) -> None:
    complete_cluster(nodes)
    assert list_pveceph_calls(nodes["pve2"]) == [["pveceph", "mgr", "create"], ["pveceph", "osd", "create", B]]
    run_step(nodes, "verify", "pve2").expect(0)


@pytest.mark.core
def test_a_stopped_osd_fails_verify_and_apply_starts_it(pair: Nodes) -> None:
    pair["pve2"].run("systemctl stop ceph-osd@1").check()
    assert run_step(pair, "verify").expect(1).failures == [OSDS_DOWN, INACTIVE]
    assert f"osd.1 on {B} # TODO start" in run_step(pair, "check", "pve2").expect(2).stdout
    assert run_step(pair, "apply", "pve2").expect(0).changes == 1
    run_step(pair, "verify").expect(0)


def test_an_osd_that_would_not_start_after_a_reboot_is_enabled(pair: Nodes) -> None:
    pair["pve1"].run("cd /usr/lib/systemd/system && systemctl disable ceph-volume@*").check()
    assert run_step(pair, "verify").expect(1).failures == [f"osd.0 on {A} would not start at boot"]
    assert run_step(pair, "apply").expect(0).changes == 1
    run_step(pair, "verify").expect(0)


@pytest.mark.parametrize(
    ("breaks", "repairs", "failures"),
    [
        (
            ["osd pool set guests min_size 1", "osd pool set archive min_size 1", "mock stop osd.1"],
            ["mock start osd.1"],
            [OSDS_DOWN, DEGRADED],
        ),
        (
            ["mock add mon.pve2", "mock stop mon.pve3"],
            ["mon remove pve3", "mon remove pve2"],
            ["Ceph has monitors that are down"],
        ),
        (
            ["mock stop mgr.pve1", "mock stop mgr.pve2"],
            ["mock start mgr.pve1"],
            ["Ceph has no active manager, so the state of its data is unknown"],
        ),
        (["osd set pause"], ["osd unset pause"], ["a Ceph flag blocks I/O or keeps OSDs from starting"]),
        (["mock pool guests full 1"], ["mock pool guests full 0"], ["a Ceph pool is full: guests cannot write to it"]),
        (
            ["osd set-nearfull-ratio 0.96"],
            ["osd set-nearfull-ratio 0.85"],
            ["Ceph reports HEALTH_ERR, or no health status"],
        ),
        (["osd out 0"], ["osd in 0"], [f"osd.0 on {A} is marked out"]),
        (["osd set noout"], ["osd unset noout"], []),
    ],
    ids=["degraded", "monitor", "manager", "paused", "pool-full", "error", "out", "noout"],
)
def test_verify_reports_each_ceph_health_fault(
    pair: Nodes, breaks: list[str], repairs: list[str], failures: list[str]
) -> None:
    run_ceph(pair, *breaks)
    done = run_step(pair, "verify")
    run_ceph(pair, *repairs)
    assert (done.status, done.failures) == (int(bool(failures)), failures)


@pytest.mark.core("tags")
@pytest.mark.parametrize("stage", ["registered", "group", "volume", "tags", "formatted"])
def test_an_interrupted_osd_creation_is_completed_or_a_repair_is_suggested(pair: Nodes, stage: str) -> None:
    box = pair["pve2"]
    box.run("systemctl stop ceph-osd@1").check()
    run_ceph(pair, "osd purge 1 --yes-i-really-mean-it")
    write_disk(box, B, {})
    box.put(INTERRUPT, stage)
    box.run(["pveceph", "osd", "create", B])
    box.remove(INTERRUPT)
    done = run_step(pair, "apply", "pve2")
    if stage not in ("registered", "formatted"):
        assert done.expect(78).failures == [f"ceph: {B} holds an incomplete OSD"]
        repair = done.stdout.partition("then run apply again: ")[2].partition("\n")[0]
        box.run(f"export CEPH_CONF=/etc/pve/ceph.conf; set -e; {repair}").check()
        done = run_step(pair, "apply", "pve2")
    done.expect(0)
    verified = run_step(pair, "verify", "pve2").expect(0)
    # Before the logical volume exists, nothing on the disk shows which ID was registered for it.
    is_left_over = stage in ("registered", "group")
    assert ("remove it: ceph osd purge 1 " in verified.stdout) == is_left_over
    if is_left_over:
        box.run("systemctl stop ceph-osd@2").check()
        run_ceph(pair, "osd purge 2 --yes-i-really-mean-it")


@pytest.mark.core
def test_a_disk_with_other_data_is_refused_by_name(pair: Nodes) -> None:
    box = pair["pve1"]
    before = read_disk(box, A)
    box.forget_calls()
    purged = before | {"tags": before["tags"].replace("osd_fsid=", "osd_fsid=0")}
    for content, fault in (
        (OLD_OSD, "holds an old OSD"),
        (purged, "holds an old OSD"),
        ({"other": "ext4"}, "is not empty; found: "),
    ):
        write_disk(box, A, content)
        assert run_step(pair, "apply").expect(78).failures[0].startswith(f"ceph: {A} {fault}")
    # An OSD in use is never called incomplete, even if its volume has lost its tags.
    write_disk(box, A, before | {"tags": ""})
    run_step(pair, "apply").expect(0)
    write_disk(box, A, before)
    assert list_pveceph_calls(box) == []


@pytest.mark.core
def test_every_command_reports_a_lost_monitor_quorum_and_suggests_no_creation(pair: Nodes) -> None:
    """`pveceph pool create` would later reset the settings of the existing pool."""
    run_ceph(pair, "mock stop mon.pve2", "mock stop mon.pve3")
    for name, box in pair.node.items():
        box.forget_calls()
        for call, status in (("check", 2), ("apply", 1), ("verify", 1)):
            done = run_step(pair, call, name).expect(status)
            assert done.stdout.count("- Ceph does not respond") == 1 and "pveceph" not in done.stdout, str(done)
        assert list_pveceph_calls(box) == []
    run_ceph(pair, "mock start mon.pve2", "mock start mon.pve3")


@pytest.mark.core
def test_a_different_public_network_is_reported_and_left_unchanged(pair: Nodes) -> None:
    box = pair["pve1"]
    box.run("sed -i 's|public_network = .*|public_network = 10.9.0.0/24|' /etc/pve/ceph.conf").check()
    box.forget_calls()
    assert "by hand: follow the Ceph manual" in run_step(pair, "check").stdout
    assert (
        "public_network differs from the described 10.0.0.0/24 # TODO follow the"
        in run_step(pair, "apply").expect(0).stdout
    )
    assert run_step(pair, "verify").failures == ["Ceph's public_network differs from the described 10.0.0.0/24"]
    assert list_pveceph_calls(box) == []
