"""Each kind of local pool examines its disks in the requirements, and again right before they are formatted."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guard_support import APPLYING
from helpers.runtime_support import read_chapters, run_runtime

CHAPTERS = ("local-pools", "zfs-pools", "thin-pools", "directories", "empty-disks", "ceph")
# The disk is empty, and the pool does not exist. A run ends at its first refusal or command.
NEW_POOL = """
list_disk_data() { :; }
list_disk_devices() { :; }
list_disk_guests() { :; }
is_disk_claimed() { false; }
are_guests_known() { :; }
lsblk() { echo disk 0; }
zpool() { :; }
vgs() { :; }
lvs() { :; }
has_zfs_pool() { false; }
has_thin_pool() { false; }
get_mount_source() { :; }
list_osd_volumes() { :; }
has_unused_ceph_group() { false; }
has_ceph_partition() { false; }
is_root_pool() { false; }
is_in_fstab() { false; }
is_free_mount_point() { :; }
will_have_program() { :; }
format_erase_command() { :; }
advise_on_disk() { :; }
conditionally() { :; }
point() { :; }
save() { :; }
need_failed() { echo "${2%%|*}"; exit; }
leave_to_people() { need_failed "$@"; }
stop() { echo stopped; exit; }
run() { echo formatted; exit; }
"""
ZFS, THIN, DIRECTORY = "want_zfs_pool new single disk", "want_thin_pool new disk", "want_disk_directory new disk"
DATA = "list_disk_data() { echo signature xfs; }"
USED_MOUNT_POINT = "is_free_mount_point() { false; }"


def apply_pool(folder: Path, command: str, fault: str = "", late_fault: str = "") -> str:
    """Runs both phases, with a regular file as the disk. The late fault appears between them."""
    (folder / "disk").touch()
    functions = read_chapters(*CHAPTERS).replace("! -b ", "! -f ").replace("test -b ", "test -f ")
    phases = f"{fault}\nphase=need; {command}\n{late_fault}\nphase=want; {command}"
    return run_runtime(f"{functions}{APPLYING}{NEW_POOL}cd {folder} || exit\nstate_dir=.\n{phases}").strip()


@pytest.mark.parametrize("command", [ZFS, THIN, DIRECTORY])
def test_only_a_disk_that_stays_empty_is_formatted(tmp_path: Path, command: str) -> None:
    assert apply_pool(tmp_path, command) == "formatted"
    assert apply_pool(tmp_path, command, DATA) == "disks.used"
    assert apply_pool(tmp_path, command, late_fault=DATA) == "stopped"


FAULTS = {
    "partition": (ZFS, "list_disk_devices() { echo partition disk1; }", "disks.used"),
    "disk of a guest": (ZFS, "list_disk_guests() { echo VM 100; }", "disks.used"),
    "claimed disk": (ZFS, "is_disk_claimed() { :; }", "disks.used"),
    "no whole disk": (ZFS, "lsblk() { echo part 0; }", "disks.unsuitable"),
    "mount point of a pool": (ZFS, USED_MOUNT_POINT, "disks.mount_point"),
    "mount point of a directory": (DIRECTORY, USED_MOUNT_POINT, "disks.mount_point"),
    "unmounted file system": (DIRECTORY, "is_in_fstab() { :; }", "disks.mounted"),
    "pool of another node": (THIN, "has_thin_pool() { :; }; find_other_node() { echo pve2; }", "disks.other_node"),
    "data on the disk of an OSD": ("want_ceph_disk disk", DATA, "ceph.empty"),
}


@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_is_reported_before_any_disk_is_written(tmp_path: Path, name: str) -> None:
    command, fault, key = FAULTS[name]
    assert apply_pool(tmp_path, command, fault) == key


def test_an_existing_pool_is_not_created_again(tmp_path: Path) -> None:
    existing = "has_zfs_pool() { :; }; read_zfs_pool() { echo compared; exit; }"
    assert apply_pool(tmp_path, ZFS, existing) == "compared"


def test_the_osd_of_another_node_is_refused(tmp_path: Path) -> None:
    shared_disk = "get_osd_state() { :; }; read_other_osd_owner() { osd_owner=pve2; }"
    assert apply_pool(tmp_path, "need_usable_volume", shared_disk) == "ceph.other_node"
