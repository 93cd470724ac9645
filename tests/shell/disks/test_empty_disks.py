"""The test for empty disks, with the real wipefs, lsblk and dd on loop devices over temporary files."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers import workstation
from lab.disks import make_disk

pytestmark = pytest.mark.needs("root", "losetup", "wipefs")


class LoopDisk(NamedTuple):
    """A loop device, its file, and the folder that replaces /etc/pve."""

    device: str
    file: Path
    pve: Path

    def run(self, commands: str) -> str:
        """Runs shell commands after the functions of node scripts. $disk is the device."""
        runtime = workstation.get_renderer().get_runtime("none")
        chapters = [chapter.text for chapter in runtime.select_required_shell_modules("advise_on_disk")]
        functions = "".join([runtime.text, *chapters]).replace("/etc/pve", str(self.pve))
        functions = functions.replace("/var/lib/pve-cluster/config.db", str(self.file))
        script = (
            f"{functions}\nPATH=/usr/sbin:/usr/bin LC_ALL=C node=pve1 other_nodes='' disk={self.device}\n{commands}\n"
        )
        return subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=True).stdout

    def list_contents(self) -> str:
        return self.run('list_disk_contents "$disk"')

    def is_erasing_advised(self) -> bool:
        return self.run('advise_on_disk "$disk" erase') == "erase\n"

    def erase(self) -> None:
        self.run('sh -c "$(format_erase_command "$disk")"')


@pytest.fixture
def disk(tmp_path: Path) -> Iterator[LoopDisk]:
    (tmp_path / "pve/nodes").mkdir(parents=True)
    with make_disk(tmp_path / "disk") as made:
        yield LoopDisk(made.device, tmp_path / "disk", tmp_path / "pve")


@pytest.mark.parametrize(
    ("command", "found"),
    [
        ('head -c 512 /dev/urandom | dd of="$disk" seek=2047', "data without a known signature"),
        ('mkswap "$disk"', "signature swap"),
        # The wipefs of Proxmox VE 6 prints nothing for BlueStore.
        ("wipefs() { :; }; echo 'bluestore block device' >\"$disk\"", "data without a known signature"),
    ],
    ids=["unknown", "swap", "bluestore"],
)
def test_data_is_found_until_the_advised_command_erases_it(disk: LoopDisk, command: str, found: str) -> None:
    assert disk.list_contents() == ""
    assert disk.run(f'{{ {command}; }} >/dev/null; sync "$disk"; list_disk_contents "$disk"') == found
    assert disk.is_erasing_advised()
    disk.erase()
    assert disk.list_contents() == ""


def test_a_disk_whose_end_cannot_be_read_is_not_empty(disk: LoopDisk) -> None:
    """A loop device has no bad blocks, so dd is made to fail at the last MiB."""
    failing = 'dd() { case $* in *skip=6143*) return 1 ;; *) command dd "$@" ;; esac; }'
    assert disk.run(f'{failing}; list_disk_contents "$disk"') == "read errors"
    assert disk.run(f'{failing}; advise_on_disk "$disk" erase') != "erase\n"


def test_a_claimed_disk_survives_the_erase_command(disk: LoopDisk) -> None:
    disk.run('mkswap "$disk"')
    handle = os.open(disk.device, os.O_RDONLY | os.O_EXCL)
    try:
        assert not disk.is_erasing_advised()
        with pytest.raises(subprocess.CalledProcessError):
            disk.erase()
    finally:
        os.close(handle)
    assert disk.list_contents() == "signature swap"


@pytest.mark.parametrize(
    ("file", "text", "found"),
    [
        ("pve1/qemu-server/100.conf", "scsi1: {link},backup=0", "scsi1 of VM 100 on pve1"),
        ("pve1/qemu-server/100.conf", "[before]\nvirtio0: file={device}", "virtio0 of VM 100 on pve1"),
        ("pve1/lxc/101.conf", "lxc.cgroup2.devices.allow: b {number} rw", "lxc.cgroup2.devices.allow of container 101 on pve1"),
        ("pve2/qemu-server/102.conf", "scsi1: {device}", ""),
        ("pve1/qemu-server/100.conf", "scsi1: {device}0\nscsi2: local:100/a.raw\nhostpci0: mapping=none", ""),
    ],
    ids=["link", "snapshot", "number", "other-node", "other-devices"],
)  # fmt: skip
def test_a_blank_disk_of_a_guest_is_not_empty(disk: LoopDisk, file: str, text: str, found: str) -> None:
    (link := disk.pve / "link").symlink_to(disk.device)
    number = os.stat(disk.device).st_rdev
    (path := disk.pve / "nodes" / file).parent.mkdir(parents=True)
    path.write_text(text.format(link=link, device=disk.device, number=f"{os.major(number)}:{os.minor(number)}"))
    assert (disk.list_contents(), disk.is_erasing_advised()) == (found, not found)


def test_erasing_is_not_advised_while_the_guests_are_unknown(disk: LoopDisk) -> None:
    (disk.pve / "nodes").rmdir()
    assert not disk.is_erasing_advised()
