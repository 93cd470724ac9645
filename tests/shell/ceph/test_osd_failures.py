"""OSDs: each refusal of a disk, and each command that can fail before an OSD is created or started."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.ceph_cases import CEPH, SILENT, UNJOINED
from helpers.messages import has_script_message
from helpers.storage_cases import DISK, STOPPED, StorageNode, for_each_case

pytestmark = pytest.mark.not_quick

# The disk has the volume of osd.1, unless $role is empty.
OSD = r"""
role=block volume_cluster=our-fsid encrypted=0 effect=role=block
lvs() {
    case $* in
        *lv_host*) echo "$volume_host" ;;
        *)
            tags=ceph.cluster_fsid=$volume_cluster,ceph.osd_fsid=u-1,ceph.osd_id=1,ceph.type=$role
            [ -z "$role" ] || echo "/dev/disk/a(0);osd-$role-u-1;/dev/ceph/volume;$tags,ceph.encrypted=$encrypted"
            ;;
    esac
}
look_at_unit() { unit_state=idle; }
"""
WANT_OSD = f"want_ceph_disk {DISK}"
CREATE = f"pveceph osd create {DISK}"
START = "ceph-volume lvm activate 1 u-1"
EMPTY_GROUP = f"role='' unused_group='ceph-{'0' * 36} 0'"


@for_each_case(
    {
        "running OSD": ("", []),
        "empty": ("role=''", []),
        "missing": (f"role=''; rm {DISK}", ["ceph.disk"]),
        "data": ("role='' signature=xfs", ["ceph.empty"]),
        "partition of ceph-disk": ("role='' signature=gpt label='ceph data'", []),
        "partition of another Ceph": ("role='' signature=gpt label='ceph data' fsid=''", ["ceph.empty"]),
        "DB device": ("role=db", ["ceph.shared_device"]),
        "empty volume group": (EMPTY_GROUP, ["ceph.unfinished"]),
        "run by another node": ("osd_host=pve2", ["ceph.other_node"]),
        "created by another node": (f"{SILENT} volume_host=pve2 active=false", ["ceph.other_node"]),
        "moved to this node": (f"{SILENT} volume_host=pve2", []),
        "untagged and new": ("volume_cluster='' osd='down out new'", ["ceph.unfinished"]),
        "untagged and unknown": ("volume_cluster='' osd=''", ["ceph.unfinished"]),
        "untagged but started": ("volume_cluster=''", []),
        "untagged while Ceph is silent": (f"volume_cluster='' {SILENT}", []),
        "formatted": ("osd='down out new'", []),
        "unformatted": ("osd='down out new' failing=ceph-bluestore-tool", ["ceph.unfinished"]),
        "unreadable label of a started OSD": ("failing=ceph-bluestore-tool", []),
        "other Ceph": ("volume_cluster=other-fsid", ["ceph.old_osd"]),
        "removed OSD": ("osd=''", ["ceph.old_osd"]),
    }
)
def test_a_disk_must_be_empty_or_hold_a_usable_osd(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, OSD, "phase=need", change, WANT_OSD) == events


@pytest.mark.parametrize(
    ("change", "advice"),
    [
        ("", "ceph.old_osd_do"),
        (UNJOINED, "ceph.old_osd_unjoined_do"),
        ("claimed=/dev/ceph/volume", "disks.in_use_do"),
        ("role='' signature=xfs", "ceph.empty_do"),
    ],
)
def test_the_advice_for_a_used_disk_depends_on_its_possible_users(tmp_path: Path, change: str, advice: str) -> None:
    result = StorageNode(tmp_path).run_case(CEPH, OSD, "phase=need osd=''", change, WANT_OSD)
    assert has_script_message(result.stdout, advice)


@for_each_case(
    {
        "running": ("signature=LVM2", []),
        "new": ("role=''", [CREATE]),
        "partition of ceph-disk": ("role='' label='ceph data'", []),
        "Ceph is silent": (f"role='' {SILENT}", ["ceph.silent"]),
        "no quorum": ("role=''; rm /etc/pve/local", [STOPPED]),
        "lvs fails": ("signature=LVM2; lvs() { false; }", [STOPPED]),
        "removed meanwhile": ("signature=LVM2 osd=''", [STOPPED]),
        "pveceph fails": ("role='' failing=pveceph", [CREATE, "thing.unchanged"]),
        "stopped": ("active=false", [START]),
        "stopped in verify": ("active=false call=verify osd='down in started'", ["ceph.osd_stopped"]),
        "unknown last host": ("active=false failing=daemons", ["ceph.silent"]),
        "activation fails": ("active=false failing=ceph-volume osd='down out started'", [START, "ceph.osd_down"]),
        "down in check": ("call=check osd='down in started'", []),
        "disabled": ("enabled=false", ["systemctl enable ceph-volume@lvm-1-u-1"]),
        "marked out": ("osd='up out started'", ["ceph.osd_in"]),
    }
)
def test_an_osd_is_created_or_started_only_if_that_is_known_to_be_safe(
    tmp_path: Path, change: str, events: list[str]
) -> None:
    assert StorageNode(tmp_path).list_events(CEPH, OSD, change, WANT_OSD) == events


@for_each_case(
    {
        "as described": ("class=ssd encrypted=0", []),
        "different": ("", ["ceph.osd_class", "ceph.osd_encryption"]),
        "never started": ("hosts='' encrypted=0", []),
        "DB volume": ("role=db", []),
        "requirements": ("phase=need", []),
    }
)
def test_the_settings_of_an_existing_osd_are_only_compared(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(
            CEPH,
            OSD,
            "hosts=pve1 class=hdd encrypted=1; read_osd_map",
            change,
            f"expect_osd_class {DISK} $class; expect_osd_encryption {DISK} 0",
        )
        == events
    )
