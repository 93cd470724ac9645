"""`pvegen import` of Ceph's pools: the probe's function on the mock of `ceph`, and the description made of its output."""

from __future__ import annotations

import os
import subprocess
import tomllib
from pathlib import Path

import pytest
from helpers.import_facts_support import extend_facts, import_as_toml
from scripts.ceph_support import MockCeph

from pvegen.probe.script import build_probe_script
from pvegen.shell.call_graph import split_functions
from pvegen.shell.library import link_library

pytestmark = pytest.mark.not_quick


def probe_ceph(ceph: MockCeph, volume: str = "") -> list[str]:
    ceph.conf.write_text("[global]\n\tpublic_network = 10.0.0.0/24\n")
    probe = dict(split_functions(build_probe_script()))
    functions = "".join(probe[name] for name in ("fact", "print_ceph_pools", "print_ceph"))
    script = f"{link_library(functions)}{functions}print_ceph_disks() {{ echo {volume}; }}\nprint_ceph"
    script = script.replace("/etc/pve/ceph.conf", str(ceph.conf))
    script = script.replace("/var/lib/ceph", str(ceph.conf.parent))
    done = subprocess.run(
        ["sh", "-c", script],
        capture_output=True,
        text=True,
        check=True,
        env={"PATH": f"{ceph.conf.parent}:{os.defpath}"},
    )
    return done.stdout.splitlines()


def import_ceph(ceph: MockCeph) -> str:
    return import_as_toml(extend_facts(*probe_ceph(ceph), "ceph mon pve1"))


def test_the_probe_names_the_node_that_runs_an_osd(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    volume = "ceph volume block 1 /dev/sdb ceph-1 0 -"
    assert {volume, "ceph osd-host 1 pve2"} <= set(probe_ceph(ceph, volume))


def test_an_erasure_coded_pool_is_named_in_a_comment_only(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    ceph.run("osd pool create bulk 1 1 erasure").check()
    ceph.run("osd pool application enable bulk rbd").check()
    text = import_ceph(ceph)
    assert tomllib.loads(text)["ceph"]["pools"] == ["guests"]
    assert "# The erasure-coded pool bulk is left unchanged" in text


def test_import_says_that_ceph_does_not_answer(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    ceph.run("mock stop mon.pve2").check()
    ceph.run("mock stop mon.pve3").check()
    assert "# Ceph did not answer, so its pools are missing here." in import_ceph(ceph)


def test_pool_settings_file_systems_and_metadata_servers_are_described(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    (tmp_path / "mds/ceph-files-a").mkdir(parents=True)
    for pool in ("fast", "spread", "files_data", "files_metadata", "other.meta", "other.data"):
        ceph.run(f"osd pool create {pool} 8").check()
    for command in (
        "osd crush rule create-replicated any_name default host hdd",
        "osd pool application enable fast rbd",
        "osd pool application enable spread rbd",
        "osd pool set fast crush_rule any_name",
        "osd pool set fast pg_autoscale_mode warn",
        "osd pool set spread crush_rule by_osd",
        "osd pool set files_metadata size 4",
        "osd pool set other.data size 4",
        "fs new files files_metadata files_data",
        "fs new other other.meta other.data",
    ):
        ceph.run(command).check()
    text = import_ceph(ceph)
    table = tomllib.loads(text)["ceph"]
    assert (table["pools"], table["metadata_servers"]) == (["guests", "spread"], ["pve1"])
    assert table["pool"] == [
        {"name": "fast", "size": 3, "min_size": 2, "pg_autoscale_mode": "warn", "device_class": "hdd", "pg_num": 8},
        {"name": "files_metadata", "size": 4, "min_size": 2, "pg_autoscale_mode": "on"},
    ]
    assert table["fs"] == [{"name": "files"}, {"name": "other"}]
    assert "# The pool spread keeps its custom CRUSH rule by_osd." in text
    assert "# The pool other.data of CephFS other is left unchanged." in text


def test_mgr_pool_is_imported_only_for_its_device_class() -> None:
    def import_pools(rule: int) -> object:
        lines = (
            "ceph public 10.0.0.0/24", "ceph mon pve1", f"ceph pool-settings .mgr 3 1 on {rule}",
            "ceph rule 0 usual take default chooseleaf_firstn 0 host emit",
            "ceph rule 1 fast take default~ssd chooseleaf_firstn 0 host emit",
        )  # fmt: skip
        return tomllib.loads(import_as_toml(extend_facts(*lines)))["ceph"].get("pool")

    assert import_pools(0) is None
    assert import_pools(1) == [{"name": ".mgr", "device_class": "ssd"}]


def test_a_pool_with_one_copy_is_imported_without_its_size(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    ceph.run("osd pool set guests size 1").check()
    text = import_ceph(ceph)
    assert tomllib.loads(text)["ceph"]["pool"] == [{"name": "guests", "min_size": 1, "pg_autoscale_mode": "on"}]
    assert "size must be from 2 to 7" in text


def test_the_facts_of_an_earlier_probe_still_give_the_pool_names() -> None:
    text = import_as_toml(extend_facts("ceph public 10.0.0.0/24", "ceph mon pve1", "ceph pool guests"))
    assert tomllib.loads(text)["ceph"]["pools"] == ["guests"]


def test_the_pools_of_a_file_system_never_become_pools_for_guests(tmp_path: Path) -> None:
    ceph = MockCeph(tmp_path / "ceph")
    (tmp_path / "mds/ceph-pve1").mkdir(parents=True)
    for fs in ("my.fs", "files"):
        for command in (
            f"osd pool create {fs}_data 8",
            f"osd pool create {fs}_metadata 8",
            f"fs new {fs} {fs}_metadata {fs}_data",
        ):
            ceph.run(command).check()
    ceph.run("osd pool set my.fs_data size 4").check()
    ceph.run("osd pool application enable files_data rbd").check()
    table = tomllib.loads(import_ceph(ceph))["ceph"]
    assert (table["pools"], table["fs"], table.get("pool")) == (["guests"], [{"name": "files"}], None)


def import_erasure_pools(coding: str = "4 2 jerasure overwrites", data_class: str = "~hdd") -> str:
    lines = (
        "public 10.0.0.0/24", "mon pve1", "pool cold-metadata", "erasure-pool cold-data", f"erasure-coding cold-data {coding}",
        "pool-settings cold-data 6 5 off 1", "pool-options cold-data pg_num", "pool-tuning cold-data pg_num=64",
        "pool-settings cold-metadata 3 2 on 2", "rule 2 fast take default~ssd chooseleaf_firstn 0 host emit",
        f"rule 1 cold-data set_chooseleaf_tries 5 set_choose_tries 100 take default{data_class} chooseleaf_indep 0 host emit",
    )  # fmt: skip
    return import_as_toml(extend_facts(*(f"ceph {line}" for line in lines)))


def test_a_data_pool_and_its_metadata_pool_become_one_table() -> None:
    pool = {"name": "cold", "size": 3, "min_size": 2, "pg_autoscale_mode": "off", "pg_num": 64}
    assert tomllib.loads(import_erasure_pools())["ceph"]["pool"] == [
        pool | {"device_class": "ssd", "erasure_coding": {"k": 4, "m": 2, "device_class": "hdd"}}
    ]
    table = tomllib.loads(import_erasure_pools(data_class=""))["ceph"]
    assert table["pool"] == [pool | {"erasure_coding": {"k": 4, "m": 2}}] and "pools" not in table


@pytest.mark.parametrize("coding", ["4 2 lrc overwrites", "4 2 jerasure -", "1 2 jerasure overwrites"])
def test_a_data_pool_that_cannot_be_described_is_left_unchanged(coding: str) -> None:
    text = import_erasure_pools(coding)
    assert [pool["name"] for pool in tomllib.loads(text)["ceph"]["pool"]] == ["cold-metadata"]
    assert "# The erasure-coded pool cold-data is left unchanged" in text


def test_only_safe_options_that_are_in_effect_are_imported() -> None:
    lines = (
        "public 10.0.0.0/24", "mon pve1", "setting osd osd_memory_target 8589934592", "option osd_scrub_end_hour",
        "setting global osd_deep_scrub_interval 1209600.000000", "setting osd osd_scrub_auto_repair true",
        "setting osd osd_scrub_end_hour 6", "setting osd/class:ssd osd_max_scrubs 2", "setting mgr mgr/influx/password",
        "setting mon mon_osd_down_out_interval 0", "setting osd.0 osd_mclock_max_capacity_iops_hdd 315.5",
    )  # fmt: skip
    text = import_as_toml(extend_facts(*(f"ceph {line}" for line in lines)))
    assert tomllib.loads(text)["ceph"]["config"] == {
        "global": {"osd_deep_scrub_interval": 1209600},
        "osd": {"osd_memory_target": "8GiB", "osd_scrub_auto_repair": True},
    }
    assert "unchanged: mgr/influx/password, mon_osd_down_out_interval, osd_max_scrubs, osd_scrub_end_hour." in text
