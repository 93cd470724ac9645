"""Ceph options and erasure-coded pools, on one real Proxmox VE node with real Ceph.

Two further OSDs run on files, and claim to be on other hosts.
"""

from __future__ import annotations

import json

import pytest
from scripts.import_cluster_support import PROBE

from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.tables.ceph.settings import SETTINGS
from pvegen.targets import get_builtin_targets

from .ceph import CephLab, get_disk_path
from .descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE)]

CONFIG = {
    "global": {"osd_deep_scrub_interval": 1209600},
    "osd": {
        "osd_max_backfills": 2,
        "osd_mclock_override_recovery_settings": True,
        "osd_mclock_profile": "high_client_ops",
        "osd_memory_target": "2GiB",
        "osd_scrub_load_threshold": 0.25,
    },
}
TABLES = f"""\
[[node.osd]]
dev = "{get_disk_path("pve1")}"
crush_device_class = "nvme"

[ceph]
network = "10.0.0.0/24"
monitors = ["pve1"]

{commented_toml.dump_commented_toml({"ceph": {"config": CONFIG}}, {})}
[[ceph.pool]]
name = "archive"
erasure_coding = {{ k = 2, m = 1, device_class = "nvme" }}
pg_autoscale_mode = "off"
pg_num = 8

[[storage]]
id = "archive"
type = "rbd"
pool = "archive-metadata"
data_pool = "archive-data"
"""
POOL = '[[ceph.pool]]\nname = "{}"\nerasure_coding = {{ k = 2, m = 1 }}\n'
ADD_OSDS = """
set -e
. /etc/default/ceph
export CEPH_ARGS
for host in second third; do
    uuid=$(cat /proc/sys/kernel/random/uuid)
    id=$(ceph osd new "$uuid")
    mkdir "/srv/$host"
    ceph auth get-or-create "osd.$id" mon 'profile osd' mgr 'profile osd' osd 'allow *' -o "/srv/$host/keyring"
    echo nvme >"/srv/$host/crush_device_class"
    set -- ceph-osd -i "$id" --osd-data "/srv/$host" --keyring "/srv/$host/keyring"
    "$@" --mkfs --osd-uuid "$uuid" --bluestore-block-size 2G
    systemd-run -E CEPH_ARGS "$@" -f --crush-location "root=default host=$host"
done
timeout 120 sh -c 'until ceph osd stat | grep -q "3 up"; do sleep 1; done'
"""


def test_options_and_erasure_coded_pools_are_applied_completed_and_imported() -> None:
    head = description(PVE, 1)
    with CephLab(head + TABLES) as nodes:
        node = nodes["pve1"]

        def apply_by_plan() -> str:
            nodes.call("pve1", "plan", "/root/plan", timeout=300)
            return nodes.call("pve1", "apply", "--plan", "/root/plan", timeout=600).expect(0).stdout

        assert "Ceph pool archive-data cannot be created yet" in apply_by_plan()
        node.run(ADD_OSDS, timeout=300).check()

        # pveceph has finished `made`, and was interrupted after two steps of `half`. `stale` has another profile.
        node.run("pveceph pool create made --erasure-coding k=2,m=1 --pg_num 8 --add_storages 0", timeout=120).check()
        nodes.ceph("osd", "erasure-code-profile", "set", "pve_ec_half", "crush-failure-domain=host", "k=2", "m=1")
        nodes.ceph("osd", "pool", "create", "half-data", "8", "8", "erasure", "pve_ec_half")
        nodes.ceph("osd", "erasure-code-profile", "set", "pve_ec_stale", "crush-failure-domain=osd", "k=2", "m=1")
        complete = head + TABLES + POOL.format("made") + POOL.format("half")
        nodes.rebuild(complete)
        assert "Ceph pool made-" not in "".join(line for line in apply_by_plan().splitlines() if "changed" in line)
        nodes.wait_until_healthy()
        assert nodes.call("pve1", "apply", "--only", "ceph", timeout=300).expect(0).changes == 0
        nodes.call("pve1", "verify", "--only", "ceph", timeout=300).expect(0)
        assert nodes.ceph("config", "show", "osd.0", "osd_max_backfills").strip() == "2"
        for name in SETTINGS:
            assert json.loads(nodes.ceph("config", "help", name, "--format", "json"))["can_update_at_runtime"], name

        node.run("pvesm alloc archive 100 vm-100-disk-0 4M", timeout=120).check()
        node.run("rbd create half-metadata/image --size 4M --data-pool half-data", timeout=120).check()
        for pool, image in (("archive", "vm-100-disk-0"), ("half", "image")):
            node.run(f"rbd bench --io-type write --io-total 64K {pool}-metadata/{image}", timeout=120).check()
            assert "rbd_data." in node.run(f"rados -p {pool}-data ls", timeout=120).check().stdout

        nodes.ceph("config", "set", "mgr", "mgr/dashboard/RGW_API_SECRET_KEY", "314159", "--force")
        output = node.run(PROBE, timeout=120).check().stdout
        assert "RGW_API_SECRET_KEY\n" in output
        data, notes = import_cluster([parse_facts("pve1", output.encode())], get_builtin_targets())
        assert data["ceph"]["config"] == CONFIG and "pools" not in data["ceph"]
        assert {pool["name"]: pool["erasure_coding"] for pool in data["ceph"]["pool"]} == {
            "archive": {"k": 2, "m": 1, "device_class": "nvme"},
            "half": {"k": 2, "m": 1},
            "made": {"k": 2, "m": 1},
        }
        nodes.rebuild(commented_toml.dump_commented_toml(data, notes))
        nodes.call("pve1", "check", "--only", "ceph", timeout=300).expect(0)

        node.run("printf '[osd]\\nosd memory target = 3G\\n' >>/etc/pve/ceph.conf").check()
        nodes.rebuild(complete.replace("k = 2", "k = 3", 1) + POOL.format("stale"))
        failures = nodes.call("pve1", "verify", "--only", "ceph", timeout=300).expect(1).stdout
        for name in ("setting_overridden", "erasure_differs", "erasure_leftover"):
            assert f"# id: ceph.{name}" in failures, failures
