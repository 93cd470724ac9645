"""Ceph's pools: each obstacle to a change, and each query or command that can fail."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.ceph_cases import CEPH, SILENT, UNJOINED
from helpers.messages import has_script_message
from helpers.storage_cases import STOPPED, StorageNode, for_each_case

pytestmark = pytest.mark.not_quick

OSD_COMMAND = "timeout 300 ceph -c /etc/pve/ceph.conf osd"
SET = f"{OSD_COMMAND} pool set vm"
RESIZE = [f"{SET} size 3", f"{SET} min_size 2"]
CREATE = "pveceph pool create vm --pg_autoscale_mode on --pg_num 32"
CREATE_RULE = f"{OSD_COMMAND} crush rule create-replicated replicated_ssd default host ssd"
CREATE_ON_SSD = "timeout 300 pveceph pool create vm --crush_rule replicated_ssd --pg_autoscale_mode on --pg_num 32"
WANT_POOL = "want_ceph_pool_settings vm ${kind:-rbd} ${wanted:-}"
DEGRADED = "status_records='pgs degraded 1 undersized'"
SIMILAR_POOL = """list_pool_tuning() {
    printf 'pg_num=%s pg_num_min=0 target_size_bytes=0 target_size_ratio=0 %s\\n' 64 'vm old' "$pg_num" vm
}"""
COMPLETES = "begin_ceph_services; changes=1; made_by_or_completed pve2"


@for_each_case(
    {
        "new": ("", [CREATE]),
        "old Proxmox VE": ("old_pve=true", ["pveceph pool create vm --pg_num 32"]),
        "existing": ("pool=vm", []),
        "check": ("call=check", ["planned"]),
        "Ceph is silent": (SILENT, ["ceph.silent"]),
        "pveceph fails": ("failing=pveceph", [CREATE, "thing.unchanged"]),
    }
)
def test_a_pool_is_created_only_if_it_is_known_to_be_missing(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, "pool='' effect=pool=vm", change, "want_ceph_pool vm") == events


@for_each_case(
    {
        "any class": ("wanted=''", [f"timeout 300 {CREATE}"]),
        "new rule": ("", [CREATE_RULE, CREATE_ON_SSD]),
        "existing rule": ("rules='0 replicated_ssd standard ssd'", [CREATE_ON_SSD]),
        "rule cannot be created": ("failing=ceph", [CREATE_RULE, "thing.unchanged"]),
        "name of another rule": ("rules='0 replicated_ssd custom -'", ["ceph.rule_taken"]),
        "unknown rules": ("failing=rules", ["ceph.silent"]),
        "too few hosts": ("hosts=pve1", ["ceph.pool_waits"]),
        "first node": ("hosts=pve1 members=pve1", [CREATE_RULE, CREATE_ON_SSD]),
        "check": ("call=check", ["planned"]),
        "requirements": ("phase=need", []),
        "before the join": (UNJOINED, []),
        "left to another node": ("makes=''", []),
        "Ceph is silent": (SILENT, ["ceph.silent"]),
        "pool of the managers": ("kind=mgr changes=1", ["ceph.pool_missing"]),
        "pool of a missing file system": ("kind=cephfs", []),
        "file system with other pools": ("kind=cephfs existing_file_systems=vm", ["ceph.other_pools"]),
    }
)
def test_a_new_pool_with_settings_waits_for_its_hosts_and_its_rule(
    tmp_path: Path, change: str, events: list[str]
) -> None:
    assert (
        StorageNode(tmp_path).list_events(
            CEPH, "pool='' wanted=device_class=ssd effect=\"pool=vm rules='0 ssd standard ssd'\"", change, WANT_POOL
        )
        == events
    )


@for_each_case(
    {
        "room": ("", [*RESIZE]),
        "as described": ("size=3", []),
        "check": ("call=check", ["planned"]),
        "ceph fails": ("failing=ceph", [f"{SET} size 3", "thing.unchanged"]),
        "no quorum": ("rm /etc/pve/local", [STOPPED]),
        "erasure-coded": ("type=erasure", ["ceph.erasure"]),
        "unknown rule": ("failing=rules", ["ceph.silent"]),
        "OSD down": ("osd='down in started'", ["ceph.pool_kept"]),
        "too few hosts": ("hosts='pve1 pve2' usage='0 0' call=verify", ["ceph.pool_kept"]),
        "custom rule": ("hosts=pve1 rules='0 own custom -'", [*RESIZE]),
        "no room": ("osd_size=120", ["ceph.pool_kept"]),
        "no data": ("osd_size=0 usage='0 0'", [*RESIZE]),
        "unknown usage": ("failing=usage", ["ceph.pool_kept"]),
        "unknown OSD sizes": ("failing=osd_treedf", ["ceph.pool_kept"]),
        "minimum waits for the copies": ("wanted='size=3 min_size=3'", [*RESIZE, "ceph.min_size_later"]),
        "later node and data": (COMPLETES, []),
        "later node and no data": (f"{COMPLETES}; usage='0 0'", [*RESIZE]),
        "later node without changes": ("begin_ceph_services; made_by_or_completed pve2; usage='0 0'", []),
    }
)
def test_a_pool_gets_more_copies_only_if_they_are_known_to_fit(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, "size=2 wanted=size=3 effect=size=3", change, WANT_POOL) == events


@for_each_case(
    {
        "higher minimum": ("osd_size=0", [f"{SET} min_size 3"]),
        "missing copies": (DEGRADED, ["ceph.pool_kept"]),
        "unknown copies": ("failing=status", ["ceph.pool_kept"]),
        "too few hosts": ("hosts='pve1 pve2'", ["ceph.pool_kept"]),
        "minimum above the size": ("size=2", ["ceph.pool_kept"]),
        "lower minimum": ("wanted=min_size=1 osd='down in started'", [f"{SET} min_size 1"]),
        "fewer copies": (
            "wanted=size=2 min_size=3 osd_size=0 effect='size=2 min_size=2'",
            [f"{SET} size 2", f"{SET} min_size 2"],
        ),
        "class": (
            "wanted=device_class=ssd effect=\"rules='0 ssd standard ssd'\"",
            [CREATE_RULE, f"{SET} crush_rule replicated_ssd"],
        ),
        "class of a custom rule": ("wanted=device_class=ssd rules='0 own custom -'", ["ceph.custom_rule"]),
        "name of another rule": ("wanted=device_class=ssd rules='0 replicated_ssd standard -'", ["ceph.rule_taken"]),
        "no application": (
            "wanted='' application=- effect=application=rbd",
            [f"{OSD_COMMAND} pool application enable vm rbd"],
        ),
        "autoscaler": ("wanted=pg_autoscale_mode=off effect=autoscale=off", [f"{SET} pg_autoscale_mode off"]),
        "placement groups": ("autoscale=off wanted='pg_autoscale_mode=off pg_num=64'", [f"{SET} pg_num 64"]),
        "placement groups of a similar name": (
            f"autoscale=off wanted='pg_autoscale_mode=off pg_num=64'; {SIMILAR_POOL}",
            [f"{SET} pg_num 64"],
        ),
    }
)
def test_other_settings_change_only_if_the_data_stays_available(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(CEPH, "wanted=min_size=3 effect='eval $wanted'", change, WANT_POOL) == events
    )


@pytest.mark.parametrize(
    ("change", "risk"),
    [
        ("wanted=size=2", "fewer_copies"),
        ("size=2 wanted=size=3", "more_copies"),
        ("wanted=min_size=1", "lower_minimum"),
        ("wanted=min_size=3", "higher_minimum"),
        ("autoscale=off wanted=pg_autoscale_mode=on", "autoscale"),
        ("wanted=pg_num_min=16", "autoscale"),
        ("wanted='pg_autoscale_mode=off pg_num=64'", "pg_num"),
    ],
)
def test_check_names_the_risk_of_a_change(tmp_path: Path, change: str, risk: str) -> None:
    result = StorageNode(tmp_path).run_case(CEPH, "call=check", change, WANT_POOL)
    assert has_script_message(result.stdout, f"ceph.risk_{risk}")


SET_PROFILE = f"{OSD_COMMAND} erasure-code-profile set pve_ec_vm k=2 m=1 crush-failure-domain=host"


@for_each_case(
    {
        "profile cannot be set": ("failing=ceph", [SET_PROFILE, "thing.unchanged"]),
        "unknown profiles": ("failing=coding", ["ceph.silent"]),
        "unknown rules": ("failing=rules", ["ceph.silent"]),
        "unknown rule of the pool": ("pool=vm rule=9", ["ceph.silent"]),
        "Ceph is silent": (SILENT, ["ceph.silent"]),
        "requirements": ("phase=need", []),
        "before the join": (UNJOINED, []),
        "left to another node": ("makes=''", []),
        "check": ("call=check", ["planned"]),
    }
)
def test_an_erasure_coded_pool_is_created_only_with_its_profile(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, "pool=''", change, "want_erasure_coded_pool vm 2 1 -") == events


@pytest.mark.parametrize(
    ("change", "commands"),
    [
        ("", ["pveceph pool create vm"]),
        ("kind=mgr wanted=size=2", ["set vm size 2", "set vm min_size <NUMBER>"]),
        ("kind=mgr wanted=device_class=ssd", ["create-replicated", "set vm crush_rule <RULE>"]),
        ("kind=mgr wanted=device_class=ssd rules='0 ssd standard ssd'", ["set vm crush_rule <RULE>"]),
    ],
)
def test_the_plan_of_an_unknown_pool_lists_its_possible_commands(
    tmp_path: Path, change: str, commands: list[str]
) -> None:
    planning = (
        'call=check change_difference=""; conditionally() { "$@"; }; record_change() { describe_change_ceph_pool; }'
    )
    lines = StorageNode(tmp_path).run_case(CEPH, UNJOINED, planning, change, WANT_POOL).stdout.splitlines()
    possible = [line for line in lines if line.startswith("may-run ") and "application enable" not in line]
    assert all(command in line for command, line in zip(commands, possible, strict=True))


@pytest.mark.parametrize("command", ["wait_for_manager_pool", "can_change_pool 2 2 3 2 -"])
@for_each_case(
    {
        "after a change": ("changes=1", ["wait"]),
        "without a change": ("", []),
        "check": ("call=check changes=1", []),
    }
)
def test_only_a_run_that_may_have_added_osds_waits_for_them(
    tmp_path: Path, command: str, change: str, events: list[str]
) -> None:
    pool = "read_osd_map; ceph_pool=vm rule_kind=standard rule_class=- pool_is_unused=''"
    mocks = "wait_for() { echo 'event: wait'; }; has_room_for_pool() { :; }"
    assert StorageNode(tmp_path).list_events(CEPH, pool, mocks, change, command) == events
