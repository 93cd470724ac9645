"""ZFS pools, their extra devices and the ARC limit: each refusal, and each command that can fail."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.storage_cases import DISK, OTHER_DISK, STOPPED, StorageNode, for_each_case

pytestmark = pytest.mark.not_quick

ZFS = r"""
step=disks imported=false importable='' health=ONLINE compression=lz4 data_disk=/dev/disk/a more_vdevs=''
errors='No known data errors' effect='imported=true compression=lz4'
zpool() {
    responds zpool "$@" || return
    case $* in
        'list -H -o name tank') "$imported" ;;
        list*health*) echo "$health 10%" ;;
        import) echo "  pool: $importable" ;;
        status*) printf 'config:\n\tNAME\n\ttank\n\t  %s ONLINE\n%b\nerrors: %s\n' "$data_disk" "$more_vdevs" "$errors" ;;
    esac
}
zfs() { if [ "$1" = get ]; then echo "$compression"; else take_effect zfs; fi; }
pvesh() { take_effect pvesh; }
query_disks() { "$@"; }
is_free_mount_point() { :; }
set_kernel_state() { mkdir -p /proc/spl/kstat/zfs/tank; echo "$1" >/proc/spl/kstat/zfs/tank/state; }
"""
POOL = f"want_zfs_pool tank single ashift=12 compression=lz4 {DISK}"
CREATE = (
    f"pvesh create /nodes/pve1/disks/zfs --name tank --raidlevel single --devices {DISK} --ashift 12 --compression lz4"
)
COMPRESS = "zfs set compression=lz4 tank"
ROOT_POOL = "imported=true; echo tank/ROOT / zfs rw >/proc/mounts"
SPARE_IN_USE = r"more_vdevs='\tspares\n\t  /dev/sdx INUSE currently in use'"
INTERRUPTED = f"echo {DISK} >$state_dir/creating.zfs.tank"
IMPORT_UNIT = "mkdir -p /lib/systemd/system; : >/lib/systemd/system/zfs-import@.service"


@for_each_case(
    {
        "new": ("", []),
        "existing": ("imported=true signature=zfs_member compression=off", []),
        "no ZFS": ("failing='zpool*'", ["disks.no_zfs"]),
        "exported from other disks": ("importable=tank", ["disks.zfs_name"]),
        "exported from this disk": (
            "importable=tank signature=zfs_member label='zfs_member tank'",
            ["disks.not_imported"],
        ),
        "root pool": (ROOT_POOL, []),
        "compression of the root pool": (f"{ROOT_POOL}; compression=on", ["disks.root_compression"]),
    }
)
def test_a_new_pool_requires_zfs_and_an_unused_name(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(ZFS, "phase=need", change, POOL) == events


@for_each_case(
    {
        "new": ("imported=false", [CREATE]),
        "check": ("imported=false call=check", ["planned"]),
        "API fails": ("imported=false failing=pvesh", [CREATE, STOPPED]),
        "as described": ("compression=lz4", []),
        "other compression": ("", [COMPRESS]),
        "zfs fails": ("failing=zfs", [COMPRESS, STOPPED]),
        "other disk": ("data_disk=/dev/sdx", ["disks.property"]),
        "other ashift": ("zdb() { echo ashift: 9; }", ["disks.property"]),
        "degraded": ("health=DEGRADED data_disk=/dev/sdx", ["disks.healthy", COMPRESS]),
        "spare in use": (f"{SPARE_IN_USE} data_disk=/dev/sdx", ["disks.zfs_spares", COMPRESS]),
        "data errors": ("errors='1 data errors'", ["disks.zfs_data", COMPRESS]),
        "suspended": ("set_kernel_state SUSPENDED", ["disks.healthy"]),
        "no status": ("failing='zpool status*'", ["disks.healthy"]),
        "zpool fails": ("set_kernel_state ONLINE; failing='zpool*'", ["disks.healthy"]),
        "interrupted": (
            f"{INTERRUPTED}; {IMPORT_UNIT}; enabled=false effect=''",
            ["systemctl enable zfs-import@tank.service", COMPRESS],
        ),
        "interrupted without an import unit": (f"{INTERRUPTED}; enabled=false", [COMPRESS]),
        "import unit disabled manually": (f"{IMPORT_UNIT}; enabled=false", [COMPRESS]),
    }
)
def test_only_a_responding_pool_with_the_described_layout_is_changed(
    tmp_path: Path, change: str, events: list[str]
) -> None:
    faults = 'fail_or_warn() { note "id: $3"; }'
    assert StorageNode(tmp_path).list_events(ZFS, "imported=true compression=off", faults, change, POOL) == events


LOG_DEVICE = f"imported=true pool_name=tank pool_id=zfs/tank pool_kind=zfs pool_differs='' log_disks={OTHER_DISK}"
ADD = "zpool add -o ashift=12 tank log"
HAS_LOG = rf"more_vdevs='\tlogs\n\t  '{OTHER_DISK}' ONLINE'"
HAS_CACHE = HAS_LOG.replace("logs", "cache")


@for_each_case(
    {
        "one disk": ("", [f"{ADD} {OTHER_DISK}"]),
        "mirror": (f"data_disk=/dev/sdx log_disks='{DISK} {OTHER_DISK}'", [f"{ADD} mirror {DISK} {OTHER_DISK}"]),
        "zpool add fails": ("failing='zpool add*'", [f"{ADD} {OTHER_DISK}", STOPPED]),
        "no status": ("failing='zpool status*'", []),
        "degraded": ("health=DEGRADED", []),
        "spare in use": (SPARE_IN_USE, []),
        "pool differs": ("pool_differs=yes", []),
        "root pool": (f"{ROOT_POOL}; phase=need", ["disks.root_vdev"]),
        "root pool after the requirements": (ROOT_POOL, []),
        "former device": ("phase=need signature=zfs_member label='zfs_member tank'", ["disks.used"]),
        "used meanwhile": ("signature=xfs", [STOPPED]),
        "present": (f"{HAS_LOG} call=verify", []),
        "interrupted": (
            f"{HAS_LOG} call=verify; echo {OTHER_DISK} >$state_dir/creating.zfs-log.tank",
            ["disks.unfinished"],
        ),
        "other class": (HAS_CACHE, ["disks.vdev"]),
        "other class in the requirements": (f"{HAS_CACHE} phase=need", []),
    }
)
def test_a_device_is_added_only_to_a_healthy_pool(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(ZFS, LOG_DEVICE, change, "want_zfs_vdev log $log_disks") == events


ARC = r"""
mkdir -p /etc/modprobe.d /proc/spl/kstat/zfs /boot
echo options zfs zfs_arc_max=400 >/etc/modprobe.d/zfs.conf
set_arc() { printf 'c_min 4 %s\nc_max 4 %s\nmemory_all_bytes 4 %s\n' "$1" "$2" "$3" >/proc/spl/kstat/zfs/arcstats; }
set_arc 100 400 1000
effect='set_arc 100 400 1000'
sh() { take_effect sh; }
check_boot_update() { responds boot_guard; }
get_initramfs_command() { echo true initramfs; }
"""
SET_MAXIMUM = "sh -c echo 400 >/sys/module/zfs/parameters/zfs_arc_max"
SET_MINIMUM = "sh -c echo 200 >/sys/module/zfs/parameters/zfs_arc_min"


@for_each_case(
    {
        "valid": ("phase=need; echo options zfs zfs_arc_max=800 >/etc/modprobe.d/zfs.conf", []),
        "no ZFS": ("phase=need; rm /proc/spl/kstat/zfs/arcstats", ["disks.no_arc"]),
        "all memory": ("phase=need; set_arc 100 200 400", ["disks.arc_large"]),
        "other limit elsewhere": (
            "phase=need; echo options zfs zfs_arc_max=4000 >/etc/modprobe.d/a.conf",
            ["disks.arc_elsewhere"],
        ),
        "same limit elsewhere": ("phase=need; cp /etc/modprobe.d/zfs.conf /etc/modprobe.d/a.conf", []),
        "in effect": ("", []),
        "other limit": ("set_arc 100 800 1000", [SET_MAXIMUM]),
        "ignored": ("set_arc 100 800 1000; effect=''", [SET_MAXIMUM, STOPPED]),
        "at the minimum": ("set_arc 400 800 1000", [SET_MINIMUM, SET_MAXIMUM]),
        "minimum cannot be set": ("set_arc 400 800 1000; failing=sh", [SET_MINIMUM, STOPPED]),
        "old initramfs": (ROOT_POOL, ["true initramfs"]),
        "current initramfs": (f"{ROOT_POOL}; touch -d tomorrow /boot/initrd.img-6", []),
        "boot guard refuses": (f"{ROOT_POOL}; failing=boot_guard", []),
    }
)
def test_the_arc_limit_is_set_only_if_zfs_accepts_it(tmp_path: Path, change: str, events: list[str]) -> None:
    assert StorageNode(tmp_path).list_events(ARC, "want_content() { :; }", change, "want_zfs_arc_max 400") == events


def test_a_failed_edit_keeps_the_options_of_zfs(tmp_path: Path) -> None:
    node = StorageNode(tmp_path)
    node.fail("awk", "*option=zfs_arc_max*")
    assert node.list_events(ARC, "want_zfs_arc_max 500") == [STOPPED]
    assert node.read("/etc/modprobe.d/zfs.conf") == "options zfs zfs_arc_max=400\n"


@pytest.mark.parametrize("phase", ["need", "want"])
def test_properties_that_are_not_described_are_not_compared(tmp_path: Path, phase: str) -> None:
    assert StorageNode(tmp_path).list_events(ZFS, ROOT_POOL, f"phase={phase}; want_zfs_pool tank single {DISK}") == []
