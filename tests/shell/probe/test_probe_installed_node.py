"""The probe's facts about the system disks and the loopback interface."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import mock_output

from pvegen.probe.script import build_probe_script

# One disk without a mount point. Its signature has the type $signature, and $name as its label and UUID.
DISK = """
lsblk() {
    case $* in
        *FSTYPE*) echo "/dev/test disk $signature " ;;
        *KNAME*) echo /dev/test disk ;;
        *LABEL* | *UUID*) echo "$name" ;;
    esac
}
findmnt() { echo root-uuid; }
"""
ADDRESSES = """\
1: lo    inet 127.0.0.1/8 scope host lo
1: lo    inet 10.9.0.1/32 scope global lo:0
1: lo    inet6 fd00:9::1/128 scope global \\ valid_lft forever
1: lo    inet6 ::1/128 scope host noprefixroute
3: vmbr0    inet 10.0.0.11/24 scope global vmbr0
"""


def run_probe(proc: Path, commands: str) -> list[str]:
    script = build_probe_script().removesuffix("main\n").replace("/proc/", f"{proc}/")
    script = script.replace("/dev/zfs", "/dev/null") + commands
    return subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=True).stdout.splitlines()


@pytest.mark.parametrize(
    ("signature", "name", "expected"),
    [
        ("zfs_member", "rpool", "system"),
        ("zfs_member", "rpool-OLD-1", "zfs_member"),
        ("zfs_member", "", "zfs_member"),
        ("ext4", "rpool", "ext4"),
        ("btrfs", "root-uuid", "system"),
        ("btrfs", "other-uuid", "btrfs"),
    ],
)
def test_members_of_the_root_belong_to_the_system(tmp_path: Path, signature: str, name: str, expected: str) -> None:
    cmdline = "root=ZFS=/ROOT/pve-1 root=ZFS=rpool/ROOT/pve-1\n"
    write_files(tmp_path, {"self/mounts": "rpool/ROOT/pve-1 / zfs rw 0 0\n", "cmdline": cmdline})
    [fact] = run_probe(tmp_path, f"{DISK}signature={signature} name={name}\nprint_used_devices")
    assert fact.startswith(f"disk device /dev/test {expected} ")


# The installer's datasets, a guest's volume and rpool/media. Each has its own atime.
ROOT_POOL = r"""
zfs() {
    case $* in
        list*) printf 'rpool%s\n' '' /ROOT /ROOT/pve-1 /data/vm-100-disk-0 /media /var-lib-vz ;;
        *'all rpool/var-lib-vz') echo mountpoint ;;
        *' all '*) echo atime ;;
        *' atime '*) printf 'atime\toff\tlocal\n' ;;
        *' mounted '*) echo yes ;;
        *' mountpoint '*) echo default ;;
    esac
}
list_boot_partitions() { echo AB-CD; }
"""


@pytest.mark.parametrize(
    ("image", "fact"),
    [
        ("/vmlinuz", "dataset rpool/media atime off"),
        ("/ROOT/pve-1@/vmlinuz", "disk zfs-extra rpool/media property atime"),
    ],
)
def test_no_dataset_or_property_that_a_script_would_refuse_is_described(tmp_path: Path, image: str, fact: str) -> None:
    write_files(tmp_path, {"self/mounts": "rpool/ROOT/pve-1 / zfs rw 0 0\n", "cmdline": f"BOOT_IMAGE={image}\n"})
    assert run_probe(tmp_path, f"{ROOT_POOL}print_datasets") == ["dataset rpool/media", fact]


def test_global_addresses_of_the_loopback_interface_come_last(tmp_path: Path) -> None:
    assert run_probe(tmp_path, mock_output("ip", ADDRESSES) + "print_running_network | grep ^address") == [
        "address vmbr0 10.0.0.11/24 static",
        "address lo 10.9.0.1/32 static",
        "address lo fd00:9::1/128 static",
    ]
