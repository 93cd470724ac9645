"""The node scripts, `import` and change.sh on real Ceph. The scenarios share one cluster, and each leaves it healthy."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest
from scripts.support import Run

from pvegen.probe.script import build_probe_script

from .ceph import NODES, CephLab, are_all_in_state, describe_ceph, get_disk_path, run_pvegen, start_ceph_cluster

pytestmark = [pytest.mark.lab, pytest.mark.xdist_group("ceph")]
PROJECT = Path(__file__).parents[2]
DISK = get_disk_path("pve3")
# ceph-volume finds this first in its PATH, and hangs in it.
HANG = "#!/bin/sh\ntouch /run/hanging\nexec sleep infinity\n"


@pytest.fixture(scope="module")
def shared_cluster() -> Iterator[CephLab]:
    with start_ceph_cluster(describe_ceph()) as lab:
        yield lab


@pytest.fixture
def nodes(shared_cluster: CephLab) -> CephLab:
    shared_cluster.wait_until_healthy()
    return shared_cluster


def run_step(nodes: CephLab, call: str, name: str) -> Run:
    return nodes.call(name, call, "--only", "ceph")


def run_advice(nodes: CephLab, name: str, text: str, before: str) -> None:
    """Runs the rest of the line that follows BEFORE in a script's output."""
    nodes[name].run(["sh", "-ec", re.findall(f"{re.escape(before)}(.*)", text)[0]], timeout=600).check()


def test_a_new_cluster_passes_verify_and_needs_no_change(nodes: CephLab) -> None:
    for name in NODES:
        run_step(nodes, "verify", name).expect(0)
        run_step(nodes, "check", name).expect(0)


def test_stopped_osds_fail_verify_and_apply_starts_them(nodes: CephLab) -> None:
    for name, state, fault in (
        ("pve3", "active+undersized", "lost redundancy"),
        ("pve2", "undersized+peered", "inactive placement groups"),
    ):
        nodes.stop_daemon("osd", name)
        nodes.until(lambda wanted=state: are_all_in_state(nodes.read_pg_states(), wanted), state, 180)
        failures = run_step(nodes, "verify", "pve1").expect(1).failures
        assert failures[0] == "Ceph has OSDs that are down" and fault in failures[1], failures
    for name in ("pve2", "pve3"):
        assert run_step(nodes, "apply", name).expect(0).changes == 1
    run_step(nodes, "verify", "pve1").expect(0)


def test_lost_monitor_quorum_is_reported_and_apply_starts_the_monitors(nodes: CephLab) -> None:
    nodes.ceph("osd", "pool", "set", "guests", "min_size", "1")
    for name in ("pve2", "pve3"):
        nodes.stop_daemon("mon", name)
    nodes.until(lambda: nodes.read_status() is None, "Ceph does not respond", 120)
    for call, status in (("check", 2), ("apply", 1), ("verify", 1)):
        done = run_step(nodes, call, "pve1").expect(status)
        assert "- Ceph does not respond" in done.stdout and "pveceph" not in done.stdout, str(done)
    for name in ("pve2", "pve3"):
        assert run_step(nodes, "apply", name).expect(0).changes == 1
    assert run_step(nodes, "apply", "pve1").expect(0).changes == 0
    assert nodes.ceph("osd", "pool", "get", "guests", "min_size") == "min_size: 1\n"
    nodes.ceph("osd", "pool", "set", "guests", "min_size", "2")


def test_a_full_pool_fails_verify(nodes: CephLab) -> None:
    nodes.ceph("osd", "pool", "set-quota", "guests", "max_objects", "1")
    nodes["pve1"].run("rados -p guests put first /etc/hostname", timeout=120).check()
    nodes.until(lambda: "POOL_FULL" in nodes.ceph("health", "detail"), "the pool is full", 180)
    failures = run_step(nodes, "verify", "pve1").failures
    nodes.ceph("osd", "pool", "set-quota", "guests", "max_objects", "0")
    nodes.until(lambda: "POOL_FULL" not in nodes.ceph("health", "detail"), "the pool has room", 180)
    nodes["pve1"].run("rados -p guests rm first", timeout=120).check()
    assert failures == ["a Ceph pool is full: guests cannot write to it"]


def test_import_omits_an_erasure_coded_pool(nodes: CephLab, tmp_path: Path) -> None:
    nodes.ceph("osd", "pool", "create", "bulk", "1", "1", "erasure")
    nodes.ceph("osd", "pool", "application", "enable", "bulk", "rbd")
    probe = build_probe_script()
    for name, node in nodes.node.items():
        node.put("/root/probe.sh", probe)
        (tmp_path / f"{name}.facts").write_text(node.run("sh /root/probe.sh", timeout=300).check().stdout)
    nodes.ceph("osd", "pool", "rm", "bulk", "bulk", "--yes-i-really-really-mean-it")
    text = run_pvegen("import", *sorted(tmp_path.glob("*.facts")))
    assert tomllib.loads(text)["ceph"]["pools"] == ["guests"] and "# The erasure-coded pool bulk" in text


def test_advice_for_removing_one_of_three_osd_hosts_keeps_the_data(nodes: CephLab, tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(nodes.text)
    (tmp_path / "new.toml").write_text(describe_ceph(NODES[:2], NODES[:2], count=2))
    run_pvegen("diff", tmp_path / "new.toml", "--against", tmp_path / "old.toml", "--runbook", tmp_path / "change")
    nodes["pve3"].put("/root/change.sh", (tmp_path / "change/change.sh").read_text())
    nodes["pve1"].run("rados -p guests put kept /etc/hostname", timeout=120).check()
    advice = nodes["pve3"].run("sh /root/change.sh leaving pve3", timeout=300).check().stdout
    assert advice.startswith(
        "Ceph cannot move its data off pve3, so 'ceph osd safe-to-destroy' would never succeed."
    ), advice
    run_advice(nodes, "pve3", advice, "Ceph, with fewer copies: ")
    assert "osd" not in nodes["pve3"].run("sh /root/change.sh leaving pve3", timeout=300).check().stdout
    assert nodes["pve1"].run("rados -p guests get kept -", timeout=120).check().stdout == "pve1\n"
    # pveceph leaves the logical volume on the disk, without its tags.
    refused = run_step(nodes, "apply", "pve3").expect(78)
    run_advice(nodes, "pve3", refused.stdout, "then run apply again: ")
    run_step(nodes, "apply", "pve3").expect(0)


@pytest.mark.parametrize(
    ("program", "is_refused"),
    [("vgcreate", False), ("lvcreate", True), ("lvchange", True), ("ceph-osd", True), ("ceph-bluestore-tool", False)],
)
def test_osd_creation_is_finished_or_repaired_after_a_power_cut(nodes: CephLab, program: str, is_refused: bool) -> None:
    """The power is cut when ceph-volume calls PROGRAM. The next apply finishes the OSD, or its repair works."""
    node = nodes["pve3"]
    nodes.remove_osd("pve3")
    node.run(["ceph-volume", "lvm", "zap", "--destroy", DISK], timeout=300).check()
    node.run(f"dd if=/dev/zero of={DISK} bs=1M count=1 conv=fsync").check()
    # ceph-volume also reads the disk's label before it begins.
    passes = '[ "$1" != show-label ] || exec /usr/bin/ceph-bluestore-tool "$@"\n'
    node.put(f"/run/hang/{program}", HANG.replace("\n", f"\n{passes}", 1), 0o755)
    node.run("setsid -f sh /root/pve3.sh apply --only ceph >/dev/null 2>&1 </dev/null").check()
    nodes.until(lambda: node.exists("/run/hanging"), f"ceph-volume calls {program}", 300)
    node.cut_power()
    nodes.start("pve3")
    nodes.until_whole()
    nodes.until(lambda: nodes.read_status("pve3"), "Ceph answers", 120)
    done = run_step(nodes, "apply", "pve3")
    if is_refused:
        assert done.expect(78).failures == [f"ceph: {DISK} holds an incomplete OSD"]
        run_advice(nodes, "pve3", done.stdout, "then run apply again: ")
        done = run_step(nodes, "apply", "pve3")
    done.expect(0)
    nodes.wait_until_healthy()
    verified = run_step(nodes, "verify", "pve3").expect(0)
    if program in ("vgcreate", "lvcreate"):
        run_advice(nodes, "pve3", verified.stdout, "remove it: ")
    assert len(nodes.ceph("osd", "ls").split()) == len(NODES)


def test_a_reinstalled_node_plans_to_keep_its_osd(nodes: CephLab) -> None:
    """This scenario comes last: it does not restore the cluster."""
    nodes.reinstall("pve3", nodes.text)
    assert f" on {DISK} # TODO keep its data, and start it" in nodes.call("pve3", "check").expect(2).stdout
    assert not nodes["pve3"].exists("/var/lib/pvegen")
