"""Tests `change.sh` with a mock `ceph` when a node with Ceph leaves the cluster."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from helpers.change_ceph_support import CEPH_CONF, add_ceph
from helpers.change_steps_support import MockCluster, create_mock_cluster
from helpers.change_support import describe_cluster
from helpers.runtime_support import run_runtime

from pvegen.runbook import change

pytestmark = pytest.mark.not_quick

NEVER_SAFE = "Ceph cannot move its data off pve2, so 'ceph osd safe-to-destroy' would never succeed."


def list_removal_steps(pve: MockCluster) -> list[str]:
    return pve.call("pve1", "leaving", "pve2")[1].splitlines()


def test_osds_are_removed_one_at_a_time_if_their_data_can_move(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    ceph = add_ceph(pve)
    safe = "ceph osd out {0}; until ceph osd safe-to-destroy osd.{0}; do sleep 60; done; systemctl stop ceph-osd@{0}; pveceph osd destroy {0}"
    wanted = [
        *(f"Ceph, one after the other: {safe.format(number)}" for number in (1, 3)),
        "Ceph: pveceph mon destroy pve2",
    ]
    ceph.run("mock pool guests crush_rule 1").check()  # Copies may share a host.
    assert list_removal_steps(pve) == wanted
    ceph.run("mock pool guests crush_rule 0").check()
    ceph.run("mock add osd.4 pve4").check()
    assert list_removal_steps(pve) == wanted
    ceph.run("osd out 4").check()
    assert list_removal_steps(pve)[0].startswith(NEVER_SAFE)


def test_removing_one_of_three_osd_hosts_first_warns_that_its_data_cannot_move(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    ceph = add_ceph(pve)
    (pve.pve / "nodes/pve2/qemu-server/100.conf").touch()
    first, *rest = list_removal_steps(pve)
    assert first == f"{NEVER_SAFE} Other hosts with OSDs: 2. These pools need more: guests"
    assert not any("safe-to-destroy" in line for line in rest)
    assert any(
        line.startswith("Ceph, with fewer copies: ceph osd out 1 3; until ceph osd ok-to-stop 1 3;") for line in rest
    )
    assert NEVER_SAFE in pve.call("pve1")[1]
    ceph.run("osd pool set guests min_size 3").check()
    text = "\n".join(list_removal_steps(pve))
    assert "guests could no longer use these pools (min_size): guests" in text and "osd destroy" not in text


def list_short_erasure_pools(other_hosts: int, steps: str = "chooseleaf_indep 0 host") -> list[str]:
    """Returns what is said about the size and the min_size of a pool with k=4 and m=2."""
    layout = [f"tree {number} pve{number} hdd up in default - -" for number in range(other_hosts + 1)]
    layout += [
        f"rule 1 cold-data custom - set_choose_tries 100 take default {steps} emit",
        "erasure 4 2 jerasure overwrites cold-data",
        "pool 2 erasure 6 5 1 on rbd - cold-data",
    ]
    functions = (Path(change.__file__).parent / "shell/ceph_draining.sh").read_text()
    records = shlex.quote("\n".join(layout))
    commands = "list_pools_over pve0 size; list_pools_over pve0 min_size"
    return run_runtime(f"{functions}\nceph_layout={records}\n{commands}").splitlines()


def test_an_erasure_coded_pool_needs_a_place_for_each_chunk() -> None:
    assert list_short_erasure_pools(6) == ["", ""]
    assert list_short_erasure_pools(5) == ["cold-data", ""]
    assert list_short_erasure_pools(4) == ["cold-data (erasure-coded: no redundancy would be left)"] * 2
    assert list_short_erasure_pools(3) == ["cold-data (erasure-coded: its data would be lost)"] * 2
    assert list_short_erasure_pools(3, "choose_indep 3 host choose_indep 2 osd") == ["", ""]


def test_only_hosts_with_the_device_class_of_a_pool_can_take_its_data(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    ceph = add_ceph(pve)
    for command in (
        "mock add osd.4 pve4",
        "osd crush rule create-replicated slow default host hdd",
        "osd pool set guests crush_rule slow",
    ):
        ceph.run(command).check()
    assert list_removal_steps(pve)[0].startswith("Ceph, one after the other")
    ceph.run("mock class pve4 ssd").check()
    assert list_removal_steps(pve)[0].endswith("These pools need more: guests (class hdd, on 2 other hosts)")
    ceph.run("mock class pve2 ssd").check()  # The pool has no data on the node that leaves.
    assert list_removal_steps(pve)[0].startswith("Ceph, one after the other")


def test_removing_the_last_metadata_server_advises_creating_another_first(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    ceph = add_ceph(pve)
    for command in ("mock add mds.pve2", "osd pool create meta 8", "osd pool create data 8", "fs new files meta data"):
        ceph.run(command).check()
    warning = "Ceph: CephFS would be unavailable without pve2. First, on another node: pveceph mds create"
    lines = list_removal_steps(pve)
    assert lines.index(warning) < lines.index("Ceph: pveceph mds destroy pve2")
    ceph.run("mock add mds.pve3").check()
    assert list_removal_steps(pve) == [line for line in lines if line != warning]


def test_the_metadata_server_of_a_dead_node_is_removed_from_ceph_conf(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 2, 3), "pve2")
    ceph = add_ceph(pve)
    kept = "[mds.pve2-old]\n\thost = pve20\n"
    ceph.run("mock add mon.pve20").check()
    (pve.pve / "ceph.conf").write_text(f"{CEPH_CONF}[mds.files-a]\n\thost = pve2\n{kept}")
    pve.set_offline("pve2")
    for daemon in ("mon.pve2", "osd.1", "osd.3"):
        ceph.run(f"mock stop {daemon}").check()
    results = [pve.call("pve1", number) for number in ("4", "5", "6")]
    assert [status for status, _ in results] == [0, 0, 0] and "ceph auth del mds.files-a" in results[-1][1]
    assert (pve.pve / "ceph.conf").read_text().endswith(f"10.0.0.13\n{kept}")
    assert results[-1][1].count("ceph mon remove") == 1


def test_no_daemon_is_removed_while_one_of_that_name_is_running(tmp_path: Path) -> None:
    """They may belong to a member that has been renamed."""
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    ceph = add_ceph(pve)
    ceph.run("mock add mds.pve2").check()
    ceph.run("mock stop osd.1").check()
    (pve.pve / "ceph.conf").write_text(f"{CEPH_CONF}[mds.pve2]\n\thost = pve2\n")
    pve.set_offline("pve2")
    assert [pve.call("pve1", number)[0] for number in ("4", "5")] == [0, 0]
    status, output = pve.call("pve1", "6", "anyway")
    assert status == 78 and "still running: mon.pve2 mds.pve2\n" in output
    assert "pve2" in ceph.run("mon dump").stdout
