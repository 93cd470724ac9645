"""Tests that a file's missing directory is created, and that rollback removes only directories that a script made."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import run_runtime

SETUP = """
state_dir=$T/state only='' overwrite='' call=apply phase=want stage='' log='' touched='' on_change='' blocked=''
sshd_config=/none step=one line_break='
'
point() { :; }
changed() { :; }
differs() { shift 3; "$@"; }
failed() { echo "${2%%|*}"; }
stop() { echo "$1" >&2; exit 1; }
restore() { for_each_line put_back "$(sed -n 's/^one .* //p' "$state_dir/paths" | sort -r -u)"; }
open_store
"""


def run_with_store(folder: Path, commands: str) -> str:
    return run_runtime(f"T={folder}\n{SETUP}\n{commands}")


@pytest.mark.not_quick
@pytest.mark.parametrize("command", ["want_content $T/old/a/b/file textx 644", "want_link $T/old/a/b/file /nowhere"])
def test_missing_directories_are_created_by_every_apply_and_removed_by_rollback(tmp_path: Path, command: str) -> None:
    (tmp_path / "old").mkdir()
    for _ in range(2):
        run_with_store(tmp_path, command)
        assert [path.name for path in (tmp_path / "old/a/b").iterdir()] == ["file"]
        assert run_with_store(tmp_path, "restore") == ""
        assert [*(tmp_path / "old").iterdir()] == []


@pytest.mark.not_quick
def test_rollback_succeeds_if_a_created_directory_is_already_gone(tmp_path: Path) -> None:
    found = run_with_store(tmp_path, "want_content $T/a/file textx; rm -r $T/a; restore; sed 1d $state_dir/paths")
    assert found == ""


@pytest.mark.not_quick
def test_rollback_keeps_a_directory_that_has_replaced_a_file_and_the_backup(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("original\n")
    found = run_with_store(
        tmp_path, "want_content $T/file textx; rm $T/file; mkdir $T/file; restore; cat $state_dir/first$T/file"
    )
    assert found == "rollback.left\noriginal\n" and (tmp_path / "file").is_dir()


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("line", "is_first"),
    [
        ("bridge - 1 /etc/systemd/network/90-vmbr0.link", True),
        ("bridge network 1 /etc/systemd/network/90-vmbr0.link", True),  # as 0.2.0 recorded it
        ("bridge - 1 /etc/net/ifaces/vmbr0/ifup-post", True),
        ("bridge network 1 /etc/net/ifaces/vmbr0/resolv.conf", True),
        ("bridge network 1 /etc/net/ifaces/vmbr0/options", False),
        ("bridge network 1 /etc/network/interfaces", False),
    ],
)
def test_only_interface_files_count_as_an_earlier_network_change(tmp_path: Path, line: str, is_first: bool) -> None:
    found = run_with_store(tmp_path, f"add_line paths '{line}'; is_first_network_change && echo first")
    assert bool(found) == is_first
