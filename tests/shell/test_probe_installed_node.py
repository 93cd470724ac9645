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
    script = build_probe_script().removesuffix("main\n").replace("/proc/", f"{proc}/") + commands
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


def test_global_addresses_of_the_loopback_interface_come_last(tmp_path: Path) -> None:
    assert run_probe(tmp_path, mock_output("ip", ADDRESSES) + "print_running_network | grep ^address") == [
        "address vmbr0 10.0.0.11/24 static",
        "address lo 10.9.0.1/32 static",
        "address lo fd00:9::1/128 static",
    ]
