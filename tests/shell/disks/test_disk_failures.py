"""Thin pools, directories and their storages: each refusal, and each command that can fail before a disk is written."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.storage_cases import DISK, OTHER_DISK, STOPPED, StorageNode, for_each_case

pytestmark = pytest.mark.not_quick

LVM = """
step=disks segment='' group_disks='' health='' effect='segment=thin-pool group_disks=/dev/disk/a'
lvs() {
    responds lvs "$@" || return
    case $* in *segtype*) echo "$segment" ;; *lv_host*) echo "$volume_host" ;; *) echo "$health:1:1" ;; esac
}
vgs() { print_lines "$group_disks"; }
pvesh() { take_effect pvesh; }
query_disks() { "$@"; }
"""
THIN_POOL = f"want_thin_pool tank {DISK}"
CREATE_THIN_POOL = f"pvesh create /nodes/pve1/disks/lvmthin --name tank --device {DISK}"
EXISTS = 'eval "$effect"'
RECORD = "/var/lib/pvegen/small/creating.lvmthin.tank"
INTERRUPTED = f"echo {DISK} >{RECORD}"


@for_each_case(
    {
        "empty disk": ("", []),
        "no LVM": ("failing=lvcreate", ["disks.no_program"]),
        "missing disk": (f"rm {DISK}", ["disks.missing"]),
        "read-only disk": ("disk_type='disk 1'", ["disks.unsuitable"]),
        "signature": ("signature=xfs group_disks=other", ["disks.used"]),
        "interrupted creation": (f"signature=LVM2_member; {INTERRUPTED}", ["disks.interrupted"]),
        "name of another group": ("group_disks=other", ["disks.group_name"]),
        "own pool": (EXISTS, []),
        "pool of another node": (f"{EXISTS}; volume_host=pve2", ["disks.other_node"]),
        "unknown creator": (f"{EXISTS}; failing='*lv_host*'", ["disks.unknown_owner"]),
    }
)
def test_a_thin_pool_requires_an_empty_disk_or_its_own_pool(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(LVM, "phase=need", change, THIN_POOL) == events


@for_each_case(
    {
        "empty disk": ("", [CREATE_THIN_POOL]),
        "check": ("call=check", ["planned"]),
        "unknown size": ("failing='lsblk*SIZE*'", [STOPPED]),
        "unknown partitions": ("failing='lsblk*MOUNTPOINT*'", [STOPPED]),
        "unreadable start": ("failing='dd*count=1'", [STOPPED]),
        "unreadable end": ("failing='dd*skip=*'", [STOPPED]),
        "wipefs fails": ("failing='wipefs*'", [STOPPED]),
        "unknown data": (f"echo data 1<>{DISK}", [STOPPED]),
        "unknown guests": ("failing=list_guest_disks", [STOPPED]),
        "no pmxcfs yet": ("failing=list_guest_disks; rm /var/lib/pve-cluster/config.db", [CREATE_THIN_POOL]),
        "record cannot be saved": ("mv() { false; }", [STOPPED]),
        "API fails": ("failing=pvesh", [CREATE_THIN_POOL, STOPPED]),
        "API does nothing": ("effect=''", [CREATE_THIN_POOL, STOPPED]),
    }
)
def test_a_disk_is_formatted_only_if_it_is_known_to_be_empty(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(LVM, change, THIN_POOL) == events


@for_each_case(
    {
        "as described": ("call=verify", []),
        "extended group": (f"group_disks='{DISK} {OTHER_DISK}'", []),
        "other disk": (f"call=verify group_disks=other; {INTERRUPTED}", ["disks.property"]),
        "unfinished": (f"call=verify; {INTERRUPTED}", ["disks.unfinished"]),
        "damaged": ("health=failed", ["disks.healthy"]),
        "damaged and not described": ("step=health health=failed", ["disks.healthy"]),
        "healthy and not described": ("step=health", []),
        "unknown health": ("failing='*lv_health*'", ["disks.healthy"]),
    }
)
def test_an_existing_thin_pool_is_only_compared(tmp_path: Path, change: str, events: list[str]) -> None:
    faults = 'fail_or_warn() { note "id: $3"; }'
    assert StorageNode(tmp_path).list_events(LVM, EXISTS, faults, change, THIN_POOL) == events


@pytest.mark.parametrize(("change", "record"), [("", None), ("failing=pvesh", None), ("effect=signature=LVM2", DISK)])
def test_the_record_of_a_creation_stays_only_for_a_half_written_disk(
    tmp_path: Path, change: str, record: str | None
) -> None:
    node = StorageNode(tmp_path)
    assert node.list_events(LVM, change, THIN_POOL)[0] == CREATE_THIN_POOL
    assert node.read(RECORD) == record


@pytest.mark.parametrize(
    ("change", "repair"),
    [
        ("", ["wipefs"]),
        (INTERRUPTED, ["wipefs"]),
        (f"{INTERRUPTED}; group_disks={DISK} logical_volumes='tank lvol0'", ["vgremove", "wipefs"]),
        ("logical_volumes='tank vm-100-disk-0'", []),
        ("devices='a1 part /data'", []),
        (f"claimed={DISK}", []),
        (f"guests='pve1 qemu 100 - scsi0 {DISK}'", []),
        ("failing='dd*'", []),
        ("failing=list_guest_disks", []),
    ],
)
def test_erasing_is_advised_only_for_a_disk_without_users(tmp_path: Path, change: str, repair: list[str]) -> None:
    output = StorageNode(tmp_path).run_case(LVM, "phase=need signature=LVM2", change, THIN_POOL).stdout
    assert "not ok" in output
    assert [program for program in ("vgremove", "wipefs") if program in output] == repair


@for_each_case(
    {
        "two disks": ("", []),
        "one disk": (f"ln -sf a {OTHER_DISK}", ["disks.same"]),
        "after the requirements": (f"phase=want; ln -sf a {OTHER_DISK}", []),
    }
)
def test_two_names_of_one_disk_are_refused(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events("phase=need", change, f"need_distinct_disks {DISK} {OTHER_DISK}") == events


UNIT = "/etc/systemd/system/mnt-pve-tank.mount"
HAS_UNIT = f"echo What={DISK} >{UNIT}"
MOUNTED = f"echo {DISK} /mnt/pve/tank xfs >/proc/mounts"
IN_FSTAB = f"echo {DISK} /mnt/pve/tank xfs >/etc/fstab"
MOUNTS = f"""
mkdir -p /etc/systemd/system /mnt/pve
label=xfs effect='{HAS_UNIT}; {MOUNTED}'
pvesh() {{ take_effect pvesh; }}
"""
DIRECTORY = f"want_disk_directory tank {DISK} xfs"
CREATE_DIRECTORY = f"pvesh create /nodes/pve1/disks/directory --name tank --device {DISK} --filesystem xfs"


@for_each_case(
    {
        "no mount point": ("", []),
        "empty mount point": ("mkdir /mnt/pve/tank", []),
        "files": ("mkdir -p /mnt/pve/tank/images", ["disks.mount_point"]),
        "link": ("mkdir /mnt/pve/other; ln -s other /mnt/pve/tank", ["disks.mount_point"]),
        "other mount": ("mkdir /mnt/pve/tank; echo nas:/a /mnt/pve/tank nfs >/proc/mounts", ["disks.mount_point"]),
        "no mkfs": ("failing=mkfs.xfs", ["disks.no_program"]),
        "empty unit": (f": >{UNIT}", ["disks.bad_unit"]),
        "existing directory": (f"signature=xfs; {HAS_UNIT}", []),
        "in fstab": (f"signature=xfs; {IN_FSTAB}", []),
    }
)
def test_a_new_directory_requires_a_free_mount_point(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(MOUNTS, "phase=need", change, DIRECTORY) == events


@for_each_case(
    {
        "new": ("", [CREATE_DIRECTORY]),
        "check": ("call=check", ["planned"]),
        "API fails": ("failing=pvesh", [CREATE_DIRECTORY, STOPPED]),
        "unmounted": (HAS_UNIT, ["systemctl start mnt-pve-tank.mount"]),
        "disabled": (f"{EXISTS}; enabled=false", ["systemctl enable mnt-pve-tank.mount"]),
        "other file system": (f"{HAS_UNIT}; label=ext4", ["disks.property"]),
        "other disk": (f"echo What={OTHER_DISK} >{UNIT}", ["disks.property"]),
        "missing disk": (f"{HAS_UNIT}; rm {DISK}", ["disks.source"]),
        "mounted manually": (f"{MOUNTED}; get_mount_source() {{ echo {DISK}; }}", ["disks.in_fstab"]),
    }
)
def test_only_the_described_file_system_is_mounted(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(MOUNTS, change, DIRECTORY) == events


STORAGE = """
pool_name=tank pool_id=zfs/tank pool_differs='' effect='stored_type=zfspool stored_pool=tank stored_nodes=pve2,pve1'
pvesm() { take_effect pvesm; }
"""
ADD_STORAGE = "pvesm add zfspool tank --pool tank --sparse 1 --nodes pve1"
ADD_NODE = "pvesm set tank --nodes pve2,pve1"


@for_each_case(
    {
        "new": ("", [ADD_STORAGE]),
        "requirements": ("phase=need", []),
        "pool differs": ("pool_differs=yes", []),
        "before the join": ("maker=pve2 members=''", []),
        "no quorum": ("rm /etc/pve/local", [STOPPED]),
        "pvesm fails": ("failing=pvesm", [ADD_STORAGE, STOPPED]),
        "name taken meanwhile": ("effect='stored_type=dir stored_nodes=pve2'", [ADD_STORAGE, STOPPED]),
        "on this node": (f"{EXISTS}; call=verify", []),
        "on all nodes": (f"{EXISTS}; stored_nodes=''", []),
        "on another node": (f"{EXISTS}; stored_nodes=pve2", [ADD_NODE]),
        "other pool": (f"{EXISTS}; phase=need call=check stored_pool=other", ["disks.storage"]),
        "other pool after the join": (f"{EXISTS}; stored_pool=other", ["disks.storage"]),
        "reported once": (f"{EXISTS}; call=check stored_pool=other", []),
    }
)
def test_a_node_joins_only_the_storage_of_its_pool(tmp_path: Path, change: str, events: list[str]) -> None:
    assert (
        StorageNode(tmp_path).list_events(STORAGE, change, "want_pool_storage zfspool pool=tank -- sparse=1") == events
    )


@pytest.mark.parametrize(("parent", "model"), [("", DISK), ("sdx", "/dev/sdx")])
def test_a_plan_identifies_a_partition_by_its_disk(tmp_path: Path, parent: str, model: str) -> None:
    lsblk = f'lsblk() {{ case $* in *PKNAME*) echo {parent} ;; *MODEL*) echo "$6 S1 " ;; *) echo 512 ;; esac; }}'
    plan = f"is_planning=yes; with_planned_disks {DISK} eval 'echo \"$thing_details\"'"
    result = StorageNode(tmp_path).run_case(lsblk, plan)
    assert result.stdout == f"disk {DISK}: model {model}, serial number S1, size 512 bytes\n"


def test_the_erase_command_begins_with_the_partitions(tmp_path: Path) -> None:
    node = StorageNode(tmp_path)
    assert node.run_case(f"format_erase_command {DISK}").stdout.startswith(f"wipefs -a {DISK} && ")
    node.write(f"{DISK}-part1")
    assert node.run_case(f"format_erase_command {DISK}").stdout.startswith(f"wipefs -a {DISK}-part1 {DISK} && ")
