"""Backup schedules, datacenter options and btrfs storages on a real Proxmox VE node."""

from __future__ import annotations

import tomllib

import pytest
from scripts.import_cluster_support import PROBE

from lab import real
from lab.cluster import Lab
from lab.descriptions import description
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real]

SCHEDULES = ["*/2:00", "2,22:30", "monthly", "mon..fri 7..18:00/15", "sat *-1..7 15:00"]
DATACENTER = """\
[datacenter]
crs_ha = "static"
crs_ha_rebalance_on_start = true
crs_ha_auto_rebalance = false
crs_ha_auto_rebalance_threshold = 0
crs_ha_auto_rebalance_method = "topsis"
crs_ha_auto_rebalance_hold_duration = 6
crs_ha_auto_rebalance_margin = 20
"""
TABLES = DATACENTER + "".join(
    f'[[backup]]\nid = "job{number}"\nstorage = "local"\nkeep_last = 1\nschedule = "{schedule}"\n'
    for number, schedule in enumerate(SCHEDULES)
)
WEB_INTERFACE = """\
set -e
address=$(ip -4 -o address show vmbr0 | awk '{ print $4 }')
pvesh set /cluster/options --migration "type=secure,network=$address"
pvesm add btrfs local-btrfs --path /var/lib/pve/local-btrfs --nocow 1 --disable 1
"""


def test_cluster_settings_are_applied_once_and_their_import_needs_no_changes() -> None:
    with Lab(description(real.get_target(), 1) + TABLES) as nodes:
        node = nodes["pve1"]
        for command in ("apply", "check", "verify"):
            run = nodes.call("pve1", command)
            assert run.status == 0, run
        jobs = node.read("/etc/pve/jobs.cfg")
        assert all(f"\tschedule {schedule}\n" in jobs for schedule in SCHEDULES), jobs

        node.run(WEB_INTERFACE).check()
        facts = parse_facts("pve1", node.run(PROBE, timeout=120).check().stdout.encode())
        data, notes = import_cluster([facts], get_builtin_targets())
        assert sorted(job["schedule"] for job in data["backup"]) == sorted(SCHEDULES)
        assert tomllib.loads(DATACENTER)["datacenter"].items() <= data["datacenter"].items()
        assert "migration_network" in data["datacenter"]
        assert [storage["nocow"] for storage in data["storage"] if storage["type"] == "btrfs"] == [True]

        nodes.rebuild(commented_toml.dump_commented_toml(data, notes))
        for command in ("check", "verify"):
            run = nodes.call("pve1", command)
            assert run.status == 0, run
