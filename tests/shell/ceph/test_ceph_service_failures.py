"""Ceph's set-up, daemons, file systems and health: each refusal, and each query or command that can fail."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.ceph_cases import CEPH, NO_MONITOR, SILENT, UNJOINED
from helpers.storage_cases import STOPPED, StorageNode, for_each_case

pytestmark = pytest.mark.not_quick

INITIALIZE = "pveceph init --network 10.0.0.0/24"
DAEMONS = """
add_daemon() { mkdir -p "/var/lib/ceph/$1/ceph-pve1"; }
effect='add_daemon "$ceph_daemon"'
want_units() { echo "event: keep $3"; }
"""


@for_each_case(
    {
        "complete": ("", []),
        "no Ceph": ("failing=ceph-mon", ["ceph.installed"]),
        "no metadata server": ("failing=ceph-mds", ["ceph.mds_installed"]),
        "no address": ("failing=ip", ["ceph.address"]),
    }
)
def test_ceph_requires_its_programs_and_an_address(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(
            CEPH,
            "phase=need; ip() { answer ip vmbr0; }",
            change,
            "need_ceph ceph-mon; need_ceph_mds; need_ceph_address 10.0.0.0/24",
        )
        == events
    )


@for_each_case(
    {
        "initialized": ("osd_pool_default_size=3", []),
        "new": ("fsid='' effect=fsid=new", [INITIALIZE]),
        "pveceph fails": ("fsid='' public_network='' failing=pveceph", [INITIALIZE, "thing.unchanged"]),
        "requirements": ("fsid='' phase=need", []),
        "before the join": (f"fsid='' {UNJOINED}", []),
        "other network": ("public_network=10.0.1.0/24", ["ceph.network"]),
        "no cluster network": ("second=10.0.1.0/24", ["ceph.network"]),
        "other default": ("ceph_size=2 osd_pool_default_size=3", ["ceph.default"]),
    }
)
def test_ceph_is_initialized_only_once(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(
            CEPH, "public_network=10.0.0.1/24 second=''", change, "want_ceph 10.0.0.0/24 $second"
        )
        == events
    )


@for_each_case(
    {
        "new": ("", ["pveceph mon create", "keep ceph-mon@pve1", "pveceph mgr create", "keep ceph-mgr@pve1"]),
        "requirements": ("phase=need", []),
        "check": ("call=check", ["planned", "planned"]),
        "first monitor brings a manager": (f"call=check {NO_MONITOR}", ["planned"]),
        "Ceph is silent": (SILENT, ["ceph.silent"]),
        "Ceph is silent in check": (f"{SILENT} call=check", ["ceph.silent"]),
        "stopped monitor": (f"{SILENT} changes=1; add_daemon mon", ["keep ceph-mon@pve1", "ceph.silent"]),
    }
)
def test_daemons_are_created_only_while_ceph_responds(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(CEPH, DAEMONS, change, "want_ceph_daemon mon; want_ceph_daemon mgr") == events
    )


@for_each_case(
    {
        "monitor": ("", []),
        "no monitor": (NO_MONITOR, ["ceph.no_monitor", STOPPED]),
        "requirements": (f"{NO_MONITOR} phase=need", []),
    }
)
def test_services_wait_for_the_first_monitor(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, change, "can_add_ceph_services || exit") == events


@for_each_case(
    {
        "new": ("effect=''", ["pveceph init", "pveceph mds create", "thing.unchanged"]),
        "local configuration": (
            "mkdir /etc/ceph; : >/etc/ceph/ceph.conf",
            ["pveceph mds create", "keep ceph-mds@pve1"],
        ),
        "initialization fails": ("failing=pveceph", ["pveceph init", STOPPED]),
        "check": ("call=check", ["planned"]),
        "requirements": ("phase=need", []),
        "running": ("add_daemon mds", ["keep ceph-mds@pve1"]),
        "no key": ("add_daemon mds; active=false", ["ceph.mds_unfinished"]),
    }
)
def test_an_unfinished_metadata_server_is_only_reported(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, DAEMONS, change, "want_ceph_mds") == events


CEPHFS = """
effect="file_systems='fs metadata vm'" tags='{}'
ask_ceph() { answer tags "$tags"; }
"""
EXISTS = 'eval "$effect"'
EMPTY_POOL = "pool=fs_data usage='0 0'"
CREATE = "pveceph fs create --name fs --pg_num 32"
FINISH = [
    "pveceph pool create fs_metadata --application cephfs --pg_num 32 --pg_autoscale_mode on",
    "ceph -c /etc/pve/ceph.conf fs new fs fs_metadata fs_data",
]


@for_each_case(
    {
        "new": ("", [CREATE]),
        "existing": (EXISTS, []),
        "requirements": ("phase=need", []),
        "before the join": (UNJOINED, []),
        "Ceph is silent": (SILENT, ["ceph.silent"]),
        "unknown file systems": ("failing=file_systems", ["ceph.silent"]),
        "pveceph fails": ("failing=pveceph", [CREATE, "thing.unchanged"]),
        "no standby": ("mds=''", ["ceph.fs_waits"]),
        "planned standby": ("mds='' call=check has_new_mds=yes", ["planned"]),
        "interrupted": (EMPTY_POOL, [*FINISH]),
        "completion fails": (f"{EMPTY_POOL} failing='*ceph'", [*FINISH, "thing.unchanged"]),
        "objects": ("pool=fs_data", ["ceph.fs_pools_used"]),
        "other application": (f"{EMPTY_POOL} tags=rbd", ["ceph.fs_pools_used"]),
        "unknown application": (f"{EMPTY_POOL} failing=tags", ["ceph.fs_pools_used"]),
        "unknown usage": (f"{EMPTY_POOL} failing=usage", ["ceph.fs_pools_used"]),
    }
)
def test_a_file_system_is_created_only_on_pools_that_are_known_to_be_unused(
    tmp_path: Path, change: str, events: list[str]
) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, CEPHFS, change, "want_cephfs fs") == events


REPLAYING = "call=apply mds='pve1 up:replay fs' other_nodes=pve2=10.0.0.2"


@for_each_case(
    {
        "active": ("mds='pve1 up:active fs'", []),
        "down on a member": ("mds='pve1 up:active fs' members='pve1 pve2'", ["ceph.mds_up"]),
        "stuck": ("", ["ceph.fs_active"]),
        "too few hosts yet": ("hosts=pve1", ["note"]),
        "unknown rule": ("hosts=pve1 failing=rules", ["ceph.fs_active"]),
        "unknown pools": ("hosts=pve1 failing=file_systems", ["ceph.fs_active"]),
        "unknown servers": ("failing=mds", ["ceph.mds_up", "ceph.fs_active"]),
        "left to another node": ("call=apply mds=''", ["note"]),
        "stuck in apply": (f"{REPLAYING}; list_host_osds() {{ :; }}", ["ceph.fs_active"]),
        "OSDs of a node that has yet to join": (f"{REPLAYING}; list_host_osds() {{ echo 2; }}", ["note"]),
        "check": ("call=check", []),
    }
)
def test_a_file_system_needs_an_active_metadata_server(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(
            CEPH,
            CEPHFS,
            EXISTS,
            "call=verify members=pve1 mds='pve1 up:creating fs'; want_cephfs fs; forget_answers",
            change,
            "expect_ceph_mds pve1 pve2; expect_cephfs fs",
        )
        == events
    )


STORAGE = """
want_storage() { echo "event: want $*"; if responds add; then stored_type=cephfs; fi; }
pvesm() { responds pvesm && stored_disable=0; }
stored_disable=1
"""
ADD_DISABLED = "want cephfs shared -- disable=1"
ENABLE = "pvesm set shared --disable 0"


@for_each_case(
    {
        "new": ("", [ADD_DISABLED, ENABLE]),
        "adding fails": ("failing=add", [ADD_DISABLED]),
        "enabling fails": ("failing=pvesm", [ADD_DISABLED, ENABLE, "thing.unchanged"]),
        "before the join": (UNJOINED, []),
        "enabled": ("stored_type=cephfs stored_disable=0", ["want cephfs shared --"]),
        "disabled": ("stored_type=cephfs", ["want cephfs shared --", "ceph.storage_disabled"]),
    }
)
def test_a_cephfs_storage_is_enabled_only_by_the_run_that_adds_it(
    tmp_path: Path, change: str, events: list[str]
) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, STORAGE, change, "want_cephfs_storage fs shared --") == events


@for_each_case(
    {
        "healthy": ("", []),
        "apply": ("call=apply health=HEALTH_ERR", []),
        "warning": ("health=HEALTH_WARN", ["note"]),
        "error": ("health=HEALTH_ERR", ["ceph.healthy"]),
        "no rating": ("health=", ["ceph.healthy"]),
        "silent": ("failing=status; mkdir -p /var/lib/ceph/osd/ceph-1", ["ceph.silent"]),
        "silent, and reported": ("failing=status ceph_is_silent=yes; mkdir -p /var/lib/ceph/osd/ceph-1", []),
        "out of reach of a node without daemons": ("failing=status", []),
        "external": ("health=HEALTH_ERR; rm /etc/pve/priv/ceph.mon.keyring", []),
        "no monitor yet": ("health=HEALTH_ERR monitor=false", []),
        "monitor down": ("status_records='check MON_DOWN 1'", ["ceph.monitors_down"]),
        "OSD down": ("status_records='check OSD_DOWN 1'", ["ceph.osds_down"]),
        "paused": ("status_records='check OSDMAP_FLAGS pauserd'", ["ceph.blocked"]),
        "full": ("status_records='check POOL_FULL 1' health=HEALTH_ERR", ["ceph.pool_full", "ceph.healthy"]),
        "no manager": ("manager=false", ["ceph.no_manager"]),
        "inactive": ("status_records='pgs inactive 1 down'", ["ceph.inactive"]),
        "degraded": ("status_records='pgs degraded 1 undersized'", ["ceph.degraded"]),
        "degraded before all joins": ("status_records='pgs degraded 1 undersized' members=pve1", ["note"]),
        "clean before all joins": ("members=pve1", []),
        "old keys": ("status_records='keys old'", ["warning"]),
    }
)
def test_verify_reports_unavailable_data_and_lost_redundancy(tmp_path: Path, change: str, events: list[str]) -> None:
    own_ceph = "call=verify; mkdir -p /etc/pve/priv; touch /etc/pve/priv/ceph.mon.keyring"
    assert StorageNode(tmp_path).list_events(CEPH, own_ceph, change, "expect_working_ceph") == events


SET_OPTION = "timeout 300 ceph -c /etc/pve/ceph.conf config set osd osd_max_backfills 2"


@for_each_case(
    {
        "set": ("effect=\"options='osd osd_max_backfills 2'\"", [SET_OPTION]),
        "ceph fails": ("failing=ceph", [SET_OPTION, "thing.unchanged"]),
        "check": ("call=check", ["planned"]),
        "requirements": ("phase=need", []),
        "before the join": (UNJOINED, []),
    }
)
def test_an_option_is_read_again_after_it_is_set(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, change, "want_ceph_setting osd osd_max_backfills 2") == events
