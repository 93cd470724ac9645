"""The step `health`: verdicts on the disks below the system and the storages, from the kernel's and programs' texts."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

Files = dict[str, str]

MOUNTS, STORAGES, FSTAB = "proc/self/mountinfo", "etc/pve/storage.cfg", "etc/fstab"
PATHS = (MOUNTS, "proc/cmdline", "proc/mdstat", "proc/spl", "etc/pve", FSTAB, "etc/systemd", "etc/kernel", "dev/disk")
STATE = "proc/spl/kstat/zfs/rpool/state"


def format_mount(path: str, source: str, kind: str = "ext4") -> str:
    return f"30 1 8:1 / {path} rw,relatime shared:1 - {kind} {source} rw\n"


def mock_program(name: str, code: str) -> Files:
    return {f"bin/{name}": f"#!/bin/sh\n{code}\n"}


def mock_df(percent: int) -> Files:
    return mock_program("df", f"printf 'Filesystem Capacity Mounted on\\n/dev/sda 1 1 1 {percent}%% /\\n'")


def mock_zpool(health: str = "ONLINE", capacity: int = 9, vdev: str = "mirror-0", errors: str = "") -> Files:
    """Return a zpool that has only rpool. It is being scrubbed, and has old checksum errors."""
    rows = (
        f"\t  {vdev}  {health}\n\t    /dev/sda3  ONLINE 0 0 7\n\t    /dev/sdb3  {health}" if vdev else "\t  /dev/sda3"
    )
    status = (
        f"  scan: scrub in progress\nconfig:\n\n\tNAME\n\trpool\n{rows}\n\nerrors: {errors or 'No known data errors'}"
    )
    code = f"case $* in list*' rpool') printf '{health}\\t{capacity}%%\\n' ;; *' rpool') echo '{status}' ;; *) exit 1 ;; esac"
    return mock_program("zpool", code)


def mock_zfs(available: int, used: int) -> Files:
    return mock_program("zfs", f"echo {available}; echo {used}")


def mock_lvs(row: str) -> Files:
    return {STORAGES: "lvmthin: thin\n\tthinpool data\n\tvgname pve\n"} | mock_program("lvs", f"echo '  {row}'")


def list_boot_partitions(listed: str, existing: str) -> Files:
    files = {f"dev/disk/by-uuid/{name}": "" for name in existing}
    return files | {"etc/kernel/proxmox-boot-uuids": "".join(f"{name}\n" for name in listed)}


def describe_directory(*options: str, path: str = "/mnt/usb/backups") -> Files:
    return {STORAGES: f"dir: usb\n\tpath {path}\n" + "".join(f"\t{option}\n" for option in options)}


def judge(folder: Path, files: Files, arguments: str = "'' ''", setup: str = "", awk: str = AWKS[0]) -> list[str]:
    """Return the ID of each failure of verify on pve1, and "note" or "warning" for each of those."""
    write_files(folder, {MOUNTS: ROOT} | mock_df(40) | mock_zfs(2**40, 0) | files)
    for program in folder.glob("bin/*"):
        program.chmod(0o755)
    chapters = read_chapters("health", "pool-health")
    for path in PATHS:
        chapters = chapters.replace(f"/{path}", f"{folder}/{path}")
    commands = f"""{chapters}
        failed() {{ echo "$2"; }}
        same() {{ :; }}
        note() {{ echo note; }}
        note_warning() {{ echo warning; }}
        PATH={folder}/bin:$PATH node=pve1 phase=want step=health call=verify line_break='\n'
        {setup}
        set -u
        expect_healthy_disks {arguments}
    """
    return run_runtime(commands, awk=awk, paths={"/etc/pve": folder / "etc/pve"}).splitlines()


ROOT = format_mount("/", "/dev/sda3")
ZFS_ROOT = {MOUNTS: format_mount("/", "rpool/ROOT/pve-1", "zfs") + format_mount("/var/lib/vz", "rpool/vz", "zfs")}
POOL = "zfspool: fast\n\tpool rpool/data\n"
DEGRADED = "disks.healthy|pool=zfs/rpool|state=DEGRADED"
HANGS = {"bin/timeout": "#!/bin/sh\nexit 124\n"}
POOLS = {
    "scrub and old counters": (ZFS_ROOT | mock_zpool(), []),
    "degraded root pool with a storage": (ZFS_ROOT | {STORAGES: POOL} | mock_zpool("DEGRADED"), [DEGRADED]),
    "pool of a storage": ({STORAGES: POOL} | mock_zpool("DEGRADED"), [DEGRADED]),
    "pool of a directory": (
        {MOUNTS: ROOT + format_mount("/mnt/usb", "rpool/usb", "zfs")} | describe_directory() | mock_zpool("DEGRADED"),
        [DEGRADED],
    ),
    "pool without a storage": (mock_zpool("DEGRADED"), []),
    "disabled storage": ({STORAGES: POOL + "\tdisable\n"} | mock_zpool("DEGRADED"), []),
    "storage of another node": ({STORAGES: POOL + "\tnodes pve10\n"} | mock_zpool("DEGRADED"), []),
    "pool not imported": ({STORAGES: POOL.replace("rpool", "tank")} | mock_zpool(), []),
    "data errors": (ZFS_ROOT | mock_zpool(errors="2 data errors"), ["disks.zfs_data|pool=zfs/rpool"]),
    "suspended": (
        {STORAGES: POOL, STATE: "SUSPENDED\n"} | mock_zpool(),
        ["disks.healthy|pool=zfs/rpool|state=SUSPENDED"],
    ),
    "zpool hangs": (
        {STORAGES: POOL, STATE: "ONLINE\n"} | HANGS,
        ["disks.healthy|pool=zfs/rpool|state=unknown, because zpool does not respond"],
    ),
    "pool at the limit": (ZFS_ROOT | mock_zpool(capacity=94), []),
    "full pool": (ZFS_ROOT | mock_zpool(capacity=95), ["health.space|subject=zfs/rpool"]),
    "reserved pool": (ZFS_ROOT | mock_zpool() | mock_zfs(2**30 - 1, 2**40), ["health.reserved|name=rpool"]),
    "one GiB available": (ZFS_ROOT | mock_zpool() | mock_zfs(2**30, 2**40), []),
    "one percent available": (ZFS_ROOT | mock_zpool() | mock_zfs(2**20, 99 * 2**20), []),
    "full and reserved": (ZFS_ROOT | mock_zpool(capacity=97) | mock_zfs(0, 9), ["health.space|subject=zfs/rpool"]),
    "system disk at the limit": (mock_df(95), []),
    "full system disk": (mock_df(100), ["health.space|subject=the system's file system /"]),
    "thin pool at the limit": (mock_lvs(":95.00:9.60"), []),
    "inactive thin pool": (mock_lvs("::"), []),
    "full thin pool": (mock_lvs(":95.01:1.00"), ["health.space|subject=lvmthin/pve/data"]),
    "full metadata": (mock_lvs(":1.00:97.20"), ["health.space|subject=the metadata of lvmthin/pve/data"]),
    "partial thin pool": (mock_lvs("partial::"), ["disks.healthy|pool=lvmthin/pve/data|state=partial"]),
    "lvs hangs": (
        mock_lvs("") | HANGS,
        ["disks.healthy|pool=lvmthin/pve/data|state=unknown, because lvs does not respond"],
    ),
}

ONE_PARTITION = ["health.boot_partitions|pool=rpool|count=1"]
MDSTAT = (
    "md0 : active raid1 sda2[0] sdb2[1]\n   9 blocks [2/2] [UU]\n\nmd1 : active raid1 sda3[0]\n   9 blocks [2/1] [U_]\n"
)
ARRAYS = {"proc/mdstat": MDSTAT} | mock_program("lsblk", "case $* in *sdb3 | */md1) echo md1 ;; *) echo md0 ;; esac")
BTRFS = {MOUNTS: format_mount("/", "/dev/sda3", "btrfs")}
REDUNDANCY = {
    "two boot partitions": (ZFS_ROOT | mock_zpool() | list_boot_partitions("AB", "AB"), []),
    "stale entry": (ZFS_ROOT | mock_zpool() | list_boot_partitions("ABC", "AC"), ["note"]),
    "replaced disk without a partition": (ZFS_ROOT | mock_zpool() | list_boot_partitions("AB", "A"), ONE_PARTITION),
    "one partition listed twice": (ZFS_ROOT | mock_zpool() | list_boot_partitions("AA", "A"), ONE_PARTITION),
    "one disk": (ZFS_ROOT | mock_zpool(vdev="") | list_boot_partitions("A", "A"), []),
    "array below the system": (ARRAYS | {MOUNTS: format_mount("/", "/dev/md1")}, ["health.array|name=md1"]),
    "array below a pool": (ARRAYS | {STORAGES: POOL} | mock_zpool(), ["health.array|name=md1"]),
    "array below a volume group": (
        ARRAYS | {STORAGES: "lvm: thick\n\tvgname big\n"} | mock_program("vgs", "echo '  /dev/md1'"),
        ["health.array|name=md1"],
    ),
    "array of a guest": (ARRAYS, []),
    "complete Btrfs": (BTRFS | mock_program("btrfs", "echo 'devid 1 size 4GiB used 1GiB path /dev/sda3'"), []),
    "Btrfs with a missing disk": (
        BTRFS | mock_program("btrfs", "echo 'devid 2 size 0 used 0 path /dev/sdb3 MISSING'"),
        ["health.btrfs|path=/"],
    ),
}

IN_FSTAB = {FSTAB: "# /dev/sdc1 /mnt ext4\n/dev/sdb1 /mnt/usb/ ext4 nofail 0 2\n/dev/sda2 none swap sw\n"}
UNMOUNTED = ["health.unmounted|id=usb|path=/mnt/usb"]
UNIT = "[Mount]\nWhere=/mnt/usb\n"
DIRECTORIES = {
    "absent disk": (IN_FSTAB | describe_directory(), UNMOUNTED),
    "absent disk, root on ZFS": (ZFS_ROOT | mock_zpool() | IN_FSTAB | describe_directory(), UNMOUNTED),
    "mounted disk": (IN_FSTAB | describe_directory() | {MOUNTS: ROOT + format_mount("/mnt/usb", "/dev/sdb1")}, []),
    "automount": (IN_FSTAB | describe_directory() | {MOUNTS: ROOT + format_mount("/mnt/usb", "a", "autofs")}, []),
    "removable disk": (IN_FSTAB | describe_directory("is_mountpoint /mnt/usb"), []),
    "is_mountpoint off": (IN_FSTAB | describe_directory("is_mountpoint 0"), UNMOUNTED),
    "path is not created": (IN_FSTAB | describe_directory("create-base-path 0"), []),
    "mkdir off": (IN_FSTAB | describe_directory("mkdir 0"), []),
    "mkdir overridden": (IN_FSTAB | describe_directory("mkdir 0", "create-base-path 1"), UNMOUNTED),
    "disabled directory": (IN_FSTAB | describe_directory("disable"), []),
    "similar name": (IN_FSTAB | describe_directory(path="/mnt/usb2"), []),
    "enabled mount unit": ({"etc/systemd/system/a.target.wants/mnt-usb.mount": UNIT} | describe_directory(), UNMOUNTED),
    "disabled mount unit": ({"etc/systemd/system/mnt-usb.mount": UNIT} | describe_directory(), []),
    "mount point of a ZFS storage": (
        {STORAGES: "zfspool: tank\n\tpool tank\n\tmountpoint /mnt/usb\n\n" + describe_directory()[STORAGES]},
        UNMOUNTED,
    ),
    "mount for the backups of local": (
        {FSTAB: "/dev/sdb1 /var/lib/vz/dump ext4\n"},
        ["health.unmounted|id=local|path=/var/lib/vz/dump"],
    ),
    "blank in the path": (
        {FSTAB: "/dev/sdb1 /mnt/my\\040disk ext4\n"} | describe_directory(path="/mnt/my disk"),
        ["health.unmounted|id=usb|path=/mnt/my disk"],
    ),
}
CASES = POOLS | REDUNDANCY | DIRECTORIES


@pytest.mark.not_quick
@pytest.mark.parametrize("name", CASES)
def test_verify_fails_only_on_a_fault_below_the_system_or_an_enabled_storage(name: str, tmp_path: Path) -> None:
    files, expected = CASES[name]
    assert judge(tmp_path, files) == expected


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_each_awk_finds_the_same_faults(awk: str, tmp_path: Path) -> None:
    files = ZFS_ROOT | mock_zpool("DEGRADED") | IN_FSTAB | describe_directory() | ARRAYS
    assert judge(tmp_path, files, awk=awk) == [DEGRADED, *UNMOUNTED, "health.array|name=md1"]


@pytest.mark.parametrize(("options", "expected"), [([], UNMOUNTED), (["is_mountpoint 0"], [])])
def test_a_directory_on_the_pool_of_another_node_fails(options: list[str], expected: list[str], tmp_path: Path) -> None:
    assert judge(tmp_path, describe_directory(*options), "'' '/tank /mnt/usb'") == expected


def test_a_mount_point_behind_a_symbolic_link_is_not_judged(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to("/mnt")
    files = {FSTAB: f"/dev/sdb1 {tmp_path}/link/usb ext4\n"} | describe_directory(path=f"{tmp_path}/link/usb")
    assert judge(tmp_path, files) == []


def test_an_empty_mount_point_fails_although_the_path_is_never_created(tmp_path: Path) -> None:
    files = {FSTAB: f"/dev/sdb1 {tmp_path} ext4\n"} | describe_directory("create-base-path 0", path=str(tmp_path))
    assert judge(tmp_path, files) == [f"health.unmounted|id=usb|path={tmp_path}"]


def test_a_described_pool_is_tested_only_for_its_free_space(tmp_path: Path) -> None:
    files = {STORAGES: POOL} | mock_zpool("DEGRADED", 99)
    assert judge(tmp_path, files, "zfs/rpool ''") == ["health.space|subject=zfs/rpool"]


@pytest.mark.not_quick
@pytest.mark.parametrize("run", ["call=check", "call=apply"])
def test_other_runs_only_warn(run: str, tmp_path: Path) -> None:
    assert judge(tmp_path, ZFS_ROOT | mock_zpool("DEGRADED"), setup=run) == ["warning"]
