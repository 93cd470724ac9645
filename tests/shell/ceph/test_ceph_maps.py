"""The shared readers turn Ceph's answers and ceph.conf into records."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import read_ceph_answer, run_library, write_files

KEY_TYPE, TICKETS = "AUTH_INSECURE_SERVICE_KEY_TYPE", "AUTH_INSECURE_SERVICE_TICKETS"
OSD_MAP = """\
epoch 41
flags noout,sortbitwise
require_osd_release squid
pool 1 '.mgr' replicated size 3 min_size 2 crush_rule 0 object_hash rjenkins pg_num 1 autoscale_mode on flags hashpspool stripe_width 0 pg_num_max 32 application mgr read_balance_score 3.00
pool 2 'size 7' replicated size 2 min_size 1 crush_rule 1 object_hash rjenkins pg_num 8 max_bytes 9 stripe_width 0
\tremoved_snaps_queue [1~3]
pool 3 'bulk' erasure profile default size 4 min_size 3 crush_rule 2 autoscale_mode warn stripe_width 8192 application rbd,rgw
max_osd 3
osd.0 up   in  weight 1 up_from 5 last_clean_interval [0,0) [v2:10.0.0.11:6800/1,v1:10.0.0.11:6801/1] exists,up uuid-0
osd.1 down out weight 0 up_from 5 autoout,exists uuid-1
osd.2 down in  weight 1 up_from 0   exists,new
"""
READERS = (
    "list_ceph_status", "list_osd_map", "list_osd_tree", "list_crush_rules", "list_pool_usage",
    "list_file_system_pools", "list_mds", "list_ceph_daemons", "list_ceph_monitors",
)  # fmt: skip


def read_json(reader: str, answer: object) -> list[str]:
    return read_ceph_answer(reader, json.dumps(answer))


@pytest.mark.parametrize("awk", AWKS)
def test_the_osd_map_has_flags_pools_and_osds(awk: str) -> None:
    assert read_ceph_answer("list_osd_map", OSD_MAP, awk) == [
        "flags noout,sortbitwise",
        "release squid",
        "pool 1 replicated 3 2 0 on mgr pg_num_max .mgr",
        "pool 2 replicated 2 1 1 off - max_bytes size 7",
        "pool 3 erasure 4 3 2 warn rbd,rgw - bulk",
        "osd 0 up in started uuid-0",
        "osd 1 down out started uuid-1",
        "osd 2 down in new -",
    ]


@pytest.mark.parametrize("awk", AWKS)
def test_a_monitor_has_one_bare_address(awk: str) -> None:
    text = """\
epoch 3
min_mon_release 19 (squid)
0: [v2:10.0.0.11:3300/0,v1:10.0.0.11:6789/0] mon.a
1: [v2:[fd00::2]:3300/0,v1:[fd00::2]:6789/0] mon.b; crush_location {room=b}
2: 10.0.0.13:6789/0 mon.c
3: [fd00::4]:6789/0 mon.d
"""
    assert read_ceph_answer("list_ceph_monitors", text, awk) == ["a 10.0.0.11", "b fd00::2", "c 10.0.0.13", "d fd00::4"]


def test_the_status_classifies_placement_groups() -> None:
    kinds = {
        "active+clean+scrubbing": "clean",
        "active+remapped+backfilling": "unclean",
        "active+undersized": "degraded",
        "stale+active+clean": "inactive",
        "activating": "inactive",
    }
    status = {
        "health": {"status": "HEALTH_WARN", "checks": {"OSD_DOWN": {"summary": {"message": "1 osds down"}}}},
        "pgmap": {"pgs_by_state": [{"state_name": state, "count": 4} for state in kinds]},
        "mgrmap": {"available": False},
    }
    assert read_json("list_ceph_status", status) == [
        "check OSD_DOWN 1 osds down",
        "manager false",
        "health HEALTH_WARN",
        *(f"pgs {kind} 4 {state}" for state, kind in kinds.items()),
    ]


@pytest.mark.parametrize(
    ("errors", "muted", "records"),
    [
        ([KEY_TYPE, TICKETS], [], ["health HEALTH_WARN", "keys old"]),
        ([TICKETS, "OSD_FULL"], ["OSD_FULL"], ["health HEALTH_WARN", "keys old"]),
        ([KEY_TYPE, TICKETS, "OSD_FULL"], [], ["health HEALTH_ERR"]),
        ([KEY_TYPE], [KEY_TYPE], ["health HEALTH_ERR"]),
    ],
)
def test_old_keys_are_a_warning_unless_another_error_counts(
    errors: list[str], muted: list[str], records: list[str]
) -> None:
    checks = {code: {"severity": "HEALTH_ERR", "muted": code in muted} for code in errors}
    checks["AUTH_INSECURE_CLIENT_KEY_TYPE"] = {"severity": "HEALTH_WARN", "muted": False}
    assert read_json("list_ceph_status", {"health": {"status": "HEALTH_ERR", "checks": checks}}) == records


def test_an_osd_has_its_host_and_root_and_is_out_without_a_weight() -> None:
    osd = {"type": "osd", "status": "up", "crush_weight": 0.5, "reweight": 1}
    nodes = [
        {"id": -1, "name": "default", "type": "root", "children": [-2]},
        {"id": -2, "name": "left", "type": "rack", "children": [-3]},
        {"id": -3, "name": "pve1", "type": "host", "children": [1, 0]},
        osd | {"id": 0, "device_class": "ssd", "kb": 9, "kb_used": 2},
        osd | {"id": 1, "crush_weight": 0},
    ]
    assert read_json("list_osd_tree", {"nodes": nodes, "stray": [osd | {"id": 2}]}) == [
        "0 pve1 ssd up in default 9 2",
        "1 pve1 - up out default - -",
    ]


def test_only_a_rule_with_one_copy_on_each_host_is_standard() -> None:
    def select(root: str, domain: str = "host") -> list[dict[str, object]]:
        choose = {"op": "chooseleaf_firstn", "num": 0, "type": domain}
        return [{"op": "take", "item": -1, "item_name": root}, choose, {"op": "emit"}]

    steps = [select("default~ssd"), select("default", "osd"), select("default~ssd") + select("default~hdd")]
    rules = [{"rule_id": 2 * n, "rule_name": f"r{n}", "type": 1, "steps": one} for n, one in enumerate(steps)]
    first, *others = read_json("list_crush_rules", rules)
    assert first == "0 r0 standard ssd take default~ssd chooseleaf_firstn 0 host emit"
    assert [line.split()[:4] for line in others] == [["2", "r1", "custom", "-"], ["4", "r2", "custom", "-"]]


def test_pool_names_keep_their_spaces() -> None:
    pools = [{"name": "cold data", "stats": {"stored": 5, "objects": 1}}, {"name": "old", "stats": {"objects": 0}}]
    assert read_json("list_pool_usage", {"pools": pools}) == ["5 1 cold data", "- 0 old"]
    file_systems = [{"name": "files", "metadata_pool": "meta", "data_pools": ["a", "cold data"]}]
    assert read_json("list_file_system_pools", file_systems) == [
        "files metadata meta",
        "files data a",
        "files data cold data",
    ]


def test_a_laggy_metadata_server_is_not_listed() -> None:
    servers = {"gid_1": {"name": "a", "state": "up:active"}, "gid_2": {"name": "b", "laggy_since": "2026"}}
    fs_map = {
        "standbys": [{"name": "c", "state": "up:standby"}],
        "filesystems": [{"mdsmap": {"info": servers, "fs_name": "files"}}],
    }
    assert read_json("list_mds", fs_map) == ["c up:standby -", "a up:active files"]


def test_daemons_are_listed_with_their_hosts() -> None:
    nodes = {"mon": {"pve1": ["a"]}, "osd": {"pve1": [0, 3]}}
    assert read_json("list_ceph_daemons", nodes) == ["mon pve1 a", "osd pve1 0", "osd pve1 3"]


@pytest.mark.parametrize("reader", READERS)
def test_a_reader_fails_without_an_answer(reader: str) -> None:
    assert run_library(f"ask_ceph() {{ return 1; }}; {reader} || echo failed") == ["failed"]


def test_no_file_system_is_an_answer() -> None:
    assert read_ceph_answer("list_file_system_pools && echo answered", "[]") == ["answered"]


@pytest.mark.parametrize("awk", AWKS)
def test_ceph_conf_has_one_spelling_for_each_key(tmp_path: Path, awk: str) -> None:
    text = (
        "[Global]\n\t public network = 10.0.0.0/24 # ours\n\tmon-host=a b\n#\tfsid = 1\n\n[mds.pve1]\n\thost = pve1\n"
    )
    assert run_library("read_ceph_conf", pve=write_files(tmp_path, {"ceph.conf": text}), awk=awk) == [
        "global",
        "global public_network 10.0.0.0/24",
        "global mon_host a b",
        "mds.pve1",
        "mds.pve1 host pve1",
    ]


@pytest.mark.parametrize(
    ("text", "answer"),
    [("[global]\nmon host = a\n", "0"), ("[mon.pve1]\n", "0"), ("[global]\nmon_host =\n[mon]\n", "1")],
)
def test_ceph_has_a_monitor_once_ceph_conf_names_one(tmp_path: Path, text: str, answer: str) -> None:
    assert run_library('has_ceph_monitor; echo "$?"', pve=write_files(tmp_path, {"ceph.conf": text})) == [answer]
