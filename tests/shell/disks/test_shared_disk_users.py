"""The users of a disk that only names and LVM's reports show. Shell functions replace lsblk and pvs."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime


def run_disk_functions(root: Path, commands: str) -> list[str]:
    functions = read_chapters("empty-disks")
    script = f"""{functions.replace("/etc/pve", f"{root}/pve").replace("/dev/disk/", f"{root}/")}
        lsblk() {{ echo {root}/lun; }}
        zdb() {{ :; }}
        look_member() {{ member_nodes=''; }}
        node=pve1 other_nodes=''
        {commands}"""
    return run_runtime(script, "none").splitlines()


@pytest.mark.parametrize(
    ("name", "is_shared"),
    [
        ("ip-10.0.0.5:3260-iscsi-iqn.x-lun-1", True),
        ("pci-0000:05:00.0-fc-0x500a098188c4d1a2-lun-1", True),
        ("fc-0x500a098188c4d1a2-lun-1", True),
        ("pci-0000:00:17.0-ata-1", False),
    ],
)
def test_a_guest_of_another_node_uses_a_lun_by_its_path(tmp_path: Path, name: str, is_shared: bool) -> None:
    (link := tmp_path / "by-path" / name).parent.mkdir()
    link.symlink_to(tmp_path / "lun")
    (guest := tmp_path / "pve/nodes/pve2/qemu-server/100.conf").parent.mkdir(parents=True)
    guest.write_text(f"scsi1: {link},size=4G\n")
    users = run_disk_functions(tmp_path, f"list_disk_guests {tmp_path}/lun")
    assert users == (["scsi1 of VM 100 on pve2"] if is_shared else [])


@pytest.mark.parametrize(
    ("signature", "programs", "is_used"),
    [
        ("LVM2_member", "pvs() { echo '  Cannot use PV /dev/sdb in foreign VG guests.' >&2; return 5; }", True),
        ("LVM2_member", "pvs() { echo '   '; }", False),
        ("ext4", "pvs() { echo '  Failed to find physical volume' >&2; return 5; }", False),
        ("zfs_member", "pvs() { :; }; unset -f zdb; PATH=/usr/bin", True),
        ("zfs_member", "pvs() { :; }", False),
    ],
)
def test_volumes_that_cannot_be_listed_count_as_users(
    tmp_path: Path, signature: str, programs: str, is_used: bool
) -> None:
    commands = f"wipefs() {{ echo 0x218,uuid,,{signature}; }}; {programs}; list_volume_users {tmp_path}/lun"
    assert len(run_disk_functions(tmp_path, commands)) == is_used


def test_the_hidden_volumes_of_an_unfinished_thin_pool_are_no_users(tmp_path: Path) -> None:
    commands = f"""
        pvs() {{ printf '  tank %s\\n' '[lvol0_pmspare]' '[tank_tdata]' '[other_tdata]' ''; }}
        is_disk_claimed() {{ false; }}
        list_disk_users {tmp_path}/lun ' tank[-/](lvol|tank)'"""
    assert run_disk_functions(tmp_path, commands) == ["logical volume tank/other_tdata"]
