"""Default pool sizes, placement groups and an OSD's device class, on one real Proxmox VE node with real Ceph."""

from __future__ import annotations

import json

import pytest
from scripts.import_cluster_support import PROBE

from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

from .ceph import CephLab, get_disk_path
from .descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target(PVE)]

TABLES = f"""\
[[node.osd]]
dev = "{get_disk_path("pve1")}"
crush_device_class = "nvme"
encrypted = false

[ceph]
network = "10.0.0.0/24"
size = 2
min_size = 1
monitors = ["pve1"]
pools = ["plain"]

[[ceph.pool]]
name = "tuned"
pg_autoscale_mode = "off"
pg_num = 8
pg_num_min = 4
target_size = "1GiB"
target_size_ratio = 0.25
"""
COPIES = (
    '[[storage]]\nid = "copies"\ntype = "nfs"\nserver = "10.0.0.5"\nexport = "/srv"\n[copies]\nstorage = "copies"\n'
)
"""An encrypted OSD needs scheduled copies, which hold its key."""


def test_ceph_options_are_applied_once_changed_and_imported() -> None:
    head = description(PVE, 1)
    with CephLab(head + TABLES) as nodes:

        def read_pool(name: str, *keys: str) -> list[object]:
            pools = json.loads(nodes.ceph("osd", "pool", "ls", "detail", "--format", "json"))
            pool = next(pool | pool["options"] for pool in pools if pool["pool_name"] == name)
            return [pool.get(key) for key in keys]

        def apply(tables: str) -> None:
            nodes.rebuild(head + tables)
            nodes.call("pve1", "apply", timeout=600).expect(0)
            nodes.call("pve1", "check").expect(0)

        apply(TABLES)
        tuning = ("pg_num_target", "pg_num_min", "target_size_bytes", "target_size_ratio")
        assert read_pool("plain", "size", "min_size") == read_pool("tuned", "size", "min_size") == [2, 1]
        assert read_pool("tuned", *tuning) == [8, 4, 1 << 30, 0.25]
        assert nodes.ceph("osd", "crush", "get-device-class", "osd.0").strip() == "nvme"

        apply(TABLES.replace("pg_num = 8", "pg_num = 16").replace("min = 4", "min = 16").replace('"1GiB"', "0"))
        assert read_pool("tuned", *tuning) == [16, 16, None, 0.25]

        facts = parse_facts("pve1", nodes["pve1"].run(PROBE, timeout=120).check().stdout.encode())
        data, notes = import_cluster([facts], get_builtin_targets())
        assert (data["ceph"]["size"], data["ceph"]["min_size"], data["ceph"]["pools"]) == (2, 1, ["plain"])
        assert {"pg_num": 16, "pg_num_min": 16, "target_size_ratio": "0.25"}.items() <= data["ceph"]["pool"][0].items()
        assert [osd["crush_device_class"] for osd in data["node"][0]["osd"]] == ["nvme"]
        nodes.rebuild(commented_toml.dump_commented_toml(data, notes))
        nodes.call("pve1", "check", "--only", "ceph").expect(0)

        larger = TABLES.replace("size = 2\nmin_size = 1", "size = 3\nmin_size = 2")
        nodes.rebuild(head + larger.replace('"nvme"', '"ssd"').replace("false", "true") + COPIES)
        failures = nodes.call("pve1", "verify", "--only", "ceph").stdout
        assert all(f"# id: ceph.{name}" in failures for name in ("osd_class", "osd_encryption", "default")), failures
