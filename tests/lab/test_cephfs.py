"""Pool settings, device classes and CephFS on real Proxmox VE with real Ceph.

The scenarios share one cluster of fresh nodes, and each leaves it as described. The OSD of pve1 has the class hdd, and
those of pve2 and pve3 have the class ssd. CephFS is mounted through FUSE, which needs no kernel client.
"""

from __future__ import annotations

import json
import re
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest
from scripts.nodes import ANSWERS
from scripts.plan_support import apply_plan, make_plan
from scripts.support import Run

from pvegen.probe.script import build_probe_script

from . import packages
from .ceph import NODES, CephLab, describe_ceph, run_pvegen
from .descriptions import PVE
from .updating import carry, offer_packages, update

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE), pytest.mark.xdist_group("cephfs")]

TABLES = """\
metadata_servers = ["pve1", "pve2"]

[[ceph.pool]]
name = "fast"
size = 2
device_class = "ssd"

[[ceph.pool]]
name = "bulk"
size = 3
min_size = 2
pg_autoscale_mode = "warn"

[[ceph.pool]]
name = "files_metadata"
size = 2
device_class = "ssd"

[[ceph.pool]]
name = ".mgr"
size = 2
device_class = "ssd"

[[ceph.fs]]
name = "files"

[[storage]]
id = "shared"
type = "cephfs"
fs_name = "files"
fuse = true
content = ["backup", "iso"]

[[backup]]
id = "nightly"
storage = "shared"
time = "21:00"
"""
DESCRIPTION = describe_ceph().replace('pools = ["guests"]\n', TABLES)
REMOVE = "--yes-i-really-really-mean-it"


@pytest.fixture(scope="module")
def nodes() -> Iterator[CephLab]:
    """Plans all fresh nodes, then applies each plan once, in the usual order."""
    with CephLab(DESCRIPTION, manager_modules=True) as lab:
        for name, node in lab.node.items():
            if name != "pve1":
                wrapper = node.read("/usr/sbin/ceph-volume")
                as_ssd = '[ "$1 $2" != "lvm create" ] || set -- "$@" --crush-device-class ssd\nexec '
                node.put("/usr/sbin/ceph-volume", wrapper.replace("exec ", as_ssd), 0o755)
            make_plan(node, path=f"/root/{name}.sh")
        apply_plan(lab["pve1"], path="/root/pve1.sh", timeout=900).expect(0)
        assert "up:creating" in lab.ceph("mds", "stat") and "fast" not in lab.ceph("osd", "pool", "ls")
        for name in NODES[1:]:
            lab.call("pve1", "admit").expect(0)
            apply_plan(lab[name], path=f"/root/{name}.sh", timeout=900, answers=ANSWERS, tap=False).expect(0)
        lab.wait_until_healthy()
        yield lab


def run_step(nodes: CephLab, call: str, name: str = "pve1") -> Run:
    return nodes.call(name, call, "--only", "ceph", timeout=600)


def read_pool(nodes: CephLab, pool: str) -> tuple[str, ...]:
    """Returns a pool's size, min_size, pg_autoscale_mode and CRUSH rule."""
    values = dict(line.split(": ") for line in nodes.ceph("osd", "pool", "get", pool, "all").splitlines())
    return tuple(values[key] for key in ("size", "min_size", "pg_autoscale_mode", "crush_rule"))


def run_advice(nodes: CephLab, name: str, done: Run) -> None:
    """Runs the command that a script's output offers as the repair."""
    nodes[name].run(re.findall("then run apply again: (.*)", done.stdout)[0], timeout=120).check()


def test_one_run_on_each_node_completes_the_cluster(nodes: CephLab) -> None:
    assert read_pool(nodes, "fast") == read_pool(nodes, "files_metadata") == ("2", "2", "on", "replicated_ssd")
    assert read_pool(nodes, ".mgr") == ("2", "2", "on", "replicated_ssd")
    assert read_pool(nodes, "bulk") == ("3", "2", "warn", "replicated_rule")
    # As the manual warns, the autoscaler skips all pools while only some have a device class.
    assert json.loads(nodes.ceph("osd", "pool", "autoscale-status", "--format", "json")) == []
    for name in NODES:
        assert nodes.call(name, "apply", timeout=600).expect(0).changes == 0
        nodes.call(name, "verify", timeout=600).expect(0)
    nodes["pve1"].run("echo shared >/mnt/pve/shared/dump/note").check()
    assert nodes["pve3"].read("/mnt/pve/shared/dump/note") == "shared\n"


def test_a_metadata_server_listens_on_ports_that_the_firewall_opens(nodes: CephLab) -> None:
    ports = [int(port) for port in re.findall(r"v[12]:[\d.]+:(\d+)", nodes.ceph("fs", "dump"))]
    assert ports and all(6800 <= port <= 7300 for port in ports)


def test_imported_pools_and_cephfs_need_no_changes(nodes: CephLab, tmp_path: Path) -> None:
    for name, node in nodes.node.items():
        node.put("/root/probe.sh", build_probe_script())
        (tmp_path / f"{name}.facts").write_text(node.run("sh /root/probe.sh", timeout=300).check().stdout)
    text = run_pvegen("import", *sorted(tmp_path.glob("*.facts")))
    ceph = tomllib.loads(text)["ceph"]
    assert (ceph["metadata_servers"], ceph["fs"]) == (["pve1", "pve2"], [{"name": "files"}])
    assert {pool["name"]: pool.get("device_class") for pool in ceph["pool"]} == {
        "bulk": None, "fast": "ssd", "files_metadata": "ssd", ".mgr": "ssd",
    }  # fmt: skip
    nodes.rebuild(text)
    try:
        for name in NODES:
            nodes.call(name, "check", timeout=600).expect(0)
    finally:
        nodes.rebuild(DESCRIPTION)


def test_a_pool_with_data_moves_only_to_a_class_that_can_hold_it(nodes: CephLab) -> None:
    nodes["pve1"].run("rados -p fast put kept /etc/hostname", timeout=120).check()
    nodes.rebuild(DESCRIPTION.replace('"ssd"', '"hdd"', 1))
    try:
        assert "class hdd on 2 node(s); found: 1" in run_step(nodes, "apply").expect(0).stdout
        run_step(nodes, "verify").expect(1)
        assert read_pool(nodes, "fast")[3] == "replicated_ssd"
    finally:
        nodes.rebuild(DESCRIPTION)
        nodes.call("pve1", "apply", "--only", "ceph", "--take-back", timeout=600).expect(0)
    nodes.ceph("osd", "pool", "set", "fast", "crush_rule", "replicated_rule")
    nodes.ceph("osd", "pool", "set", "fast", "size", "3")
    nodes.ceph("osd", "pool", "set", "fast", "min_size", "1")
    plan = make_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh")
    assert "REDUCES REDUNDANCY" in plan and "MOVES DATA" in plan
    assert apply_plan(nodes["pve1"], "--only", "ceph", path="/root/pve1.sh", timeout=600).expect(0).changes == 1
    assert read_pool(nodes, "fast") == ("2", "1", "on", "replicated_ssd")
    assert nodes["pve1"].run("rados -p fast get kept -", timeout=120).check().stdout == "pve1\n"
    nodes.ceph("osd", "pool", "set", "fast", "min_size", "2")


def test_apply_leaves_a_custom_rule_and_an_erasure_coded_pool_unchanged(nodes: CephLab) -> None:
    nodes.ceph("osd", "crush", "rule", "create-replicated", "by_osd", "default", "osd")
    nodes.ceph("osd", "pool", "set", "fast", "crush_rule", "by_osd")
    nodes.ceph("osd", "pool", "rename", "bulk", "aside")
    nodes.ceph("osd", "pool", "create", "bulk", "1", "1", "erasure")
    done = run_step(nodes, "apply").expect(0)
    nodes.ceph("osd", "pool", "rm", "bulk", "bulk", REMOVE)
    nodes.ceph("osd", "pool", "rename", "aside", "bulk")
    nodes.ceph("osd", "pool", "set", "fast", "crush_rule", "replicated_ssd")
    assert done.changes == 0 and "custom CRUSH rule by_osd" in done.stdout and "is erasure-coded" in done.stdout


def test_stopped_metadata_servers_fail_verify_and_apply_starts_them(nodes: CephLab) -> None:
    nodes.wait_until_healthy()
    nodes.stop_daemon("mds", "pve2")
    assert run_step(nodes, "verify", "pve3").expect(1).failures == ["the metadata server on pve2 is down"]
    nodes.stop_daemon("mds", "pve1")
    assert "CephFS files has no active metadata server" in run_step(nodes, "verify", "pve3").expect(1).failures
    for name in NODES[:2]:
        assert run_step(nodes, "apply", name).expect(0).changes == 1
    run_step(nodes, "verify", "pve3").expect(0)


def test_a_node_that_cephfs_needs_is_not_updated_and_is_warned_before_it_leaves(nodes: CephLab, tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(describe_ceph())
    (tmp_path / "new.toml").write_text(describe_ceph(NODES[:2], NODES[:2], count=2))
    run_pvegen("diff", tmp_path / "new.toml", "--against", tmp_path / "old.toml", "--runbook", tmp_path / "change")
    nodes["pve1"].put("/root/change.sh", (tmp_path / "change/change.sh").read_text())
    carry(nodes)
    # update.sh reads the APT repositories first, so the node gets a local one with an update.
    old, new = (packages.build(tmp_path, "proxmox-kernel-lab", version, {}, {}) for version in "12")
    nodes["pve1"].put("/root/old.deb", old.read_bytes())
    nodes["pve1"].run("dpkg -i /root/old.deb", timeout=300).check()
    offer_packages(nodes["pve1"], new)

    def list_leaving(name: str) -> str:
        return nodes["pve1"].run(f"sh /root/change.sh leaving {name}", timeout=300).check().stdout

    nodes.wait_until_healthy()
    assert "fast (class ssd, on 1 other hosts)" in list_leaving("pve3")
    assert "CephFS would be unavailable" not in list_leaving("pve1")
    nodes.stop_daemon("mds", "pve2")
    nodes.until(lambda: "up:active" in nodes.ceph("mds", "stat"), "the last metadata server is active", 120)
    advice, refused = list_leaving("pve1"), update(nodes, "pve1", "guests")
    run_step(nodes, "apply", "pve2").expect(0)
    assert "CephFS would be unavailable without pve1" in advice and "pveceph mds destroy pve1" in advice
    assert refused.status == 78 and "no other node has a standby metadata server" in refused.stderr, refused


def test_interrupted_cephfs_and_mds_creation_is_finished_or_reported(nodes: CephLab) -> None:
    # This scenario comes last: it does not restore the cluster.
    nodes.rebuild(DESCRIPTION.replace('["pve1", "pve2"]', '["pve1", "pve2", "pve3"]') + '[[ceph.fs]]\nname = "more"\n')
    # pveceph was stopped after its first step. The node also lacks the link that only other services create.
    nodes.ceph("osd", "pool", "create", "more_data", "8")
    nodes["pve3"].run("mkdir -p /var/lib/ceph/mds/ceph-pve3; rm /etc/ceph/ceph.conf").check()
    done = run_step(nodes, "apply", "pve3").expect(0)
    assert "incomplete metadata server" in done.stdout and "name: more," in nodes.ceph("fs", "ls")
    run_advice(nodes, "pve3", done)
    run_step(nodes, "apply", "pve3").expect(0)
    nodes.wait_until_healthy()
    run_step(nodes, "apply").expect(0)  # verify requires that the first node has this build
    run_step(nodes, "verify", "pve3").expect(0)
    # The pools of a removed file system hold its data.
    nodes.ceph("fs", "fail", "more")
    nodes.ceph("fs", "rm", "more", "--yes-i-really-mean-it")
    done = run_step(nodes, "apply").expect(0)
    assert done.changes == 0 and "is or was in use" in done.stdout
