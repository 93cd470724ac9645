"""The advice for a storage that a join removes is valid for the description, or for pvesm."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.runtime_support import read_chapters, run_runtime
from scripts.join_storages_support import LOCAL, LVM, ZFS

BTRFS = "btrfs: local-btrfs\n\tpath /var/lib/pve/local-btrfs\n\tcontent iso,images\n"
THICK_LVM = "lvm: local-lvm\n\tvgname pve\n\tcontent images\n"


def advise(folder: Path, storage: str) -> list[str]:
    """Returns the notes of pve2, which has this storage and joins a member without it."""
    (folder / "storage.cfg").write_text(LOCAL + storage)
    chapter = read_chapters("join-storages").replace("/etc/pve", str(folder))
    mocks = "note() { printf '%s\\n' \"${1#also: }\"; }; show() { :; }; get_member_value() { :; }"
    return run_runtime(f"{chapter}\n{mocks}\nnode=pve2; warn_of_storage_changes").splitlines()


@pytest.mark.parametrize("storage", [LVM, BTRFS, ZFS], ids=["lvm", "btrfs", "zfs"])
def test_the_suggested_table_describes_the_storage(tmp_path: Path, storage: str) -> None:
    warning, *lines = advise(tmp_path, storage)
    text = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]) + "\n".join(lines)
    [table] = workstation.load_view_from_text(text, tmp_path).description.storage
    assert storage.startswith(f"{table.type}: {table.id}\n") and table.id in warning and table.nodes == ("pve2",)


def test_the_suggested_table_keeps_the_options(tmp_path: Path) -> None:
    assert advise(tmp_path, ZFS)[4:7] == ['pool = "rpool/data"', "sparse = true", 'content = ["images", "rootdir"]']


def test_a_type_that_the_installer_does_not_create_gets_a_command(tmp_path: Path) -> None:
    [warning] = advise(tmp_path, THICK_LVM)
    assert warning.endswith("pvesm add lvm local-lvm --vgname pve --content images --nodes pve2")
