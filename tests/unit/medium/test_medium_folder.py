"""Which files `pvegen medium` deletes, which folders it refuses, and how much space it needs."""

from __future__ import annotations

import errno
import os
import signal
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from helpers.library_support import write_files
from helpers.medium_support import write_file
from helpers.messages import has_command_message

from pvegen.medium.creation import _create_work_folder, _explain_full_disk
from pvegen.medium.folder import write_medium
from pvegen.medium.ownership import list_files, require_own_folders
from pvegen.medium.resolver import Package
from pvegen.messages.errors import UserError

FRAME = {"pvegen-medium", "update.list", "system/InRelease"}


@pytest.fixture
def medium(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr("subprocess.run", Mock(return_value=SimpleNamespace(returncode=0)))
    write_files(tmp_path, {"copy/trixie/system/InRelease": "signed"})
    (tmp_path / "usb").mkdir()
    return tmp_path / "usb"


def refresh(medium: Path, package: str) -> set[str]:
    """Writes a medium with one package, and returns the files of its release."""
    apt = Mock(download=lambda files: write_file(files[0][1], b"x"))
    require_own_folders(medium, ["trixie"], "small")
    packages = [Package(f"trixie/{package}", "", 1, "")]
    write_medium(medium, "small", medium.parent / "copy", packages, {"trixie/update.list": "deb"}, apt)
    return {str(path.relative_to(medium / "trixie")) for path in list_files(medium / "trixie")}


def assert_refused(medium: Path, key: str) -> None:
    before = list_files(medium)
    with pytest.raises(UserError) as error:
        refresh(medium, "system/pool/new.deb")
    assert has_command_message(str(error.value), "medium", key) and list_files(medium) == before


def test_a_full_temporary_folder_is_named(tmp_path: Path) -> None:
    with pytest.raises(UserError) as error, _explain_full_disk(tmp_path / "work"):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
    assert has_command_message(str(error.value), "medium", "no_temporary_space")
    assert str(tmp_path) in str(error.value)


def test_only_files_of_an_earlier_run_are_deleted(medium: Path) -> None:
    refresh(medium, "system/old/old.deb")
    foreign = {"notes.txt", "._update.list", "system/own.deb"}
    write_files(medium / "trixie", dict.fromkeys(foreign, ""))
    assert refresh(medium, "system/new.deb") == FRAME | foreign | {"system/new.deb"}
    assert not (medium / "trixie/system/old").exists()


def test_a_medium_with_an_empty_marker_is_taken_over(medium: Path) -> None:
    foreign = {"notes.txt", "ceph-debs/own.deb", "system/notes.txt"}
    outdated = {"system/old.deb", "system/cut.deb.partial", "system/Packages.xz", "nodes/pve9/update.list"}
    write_files(medium / "trixie", dict.fromkeys(FRAME | foreign | outdated, ""))
    assert refresh(medium, "system/new.deb") == FRAME | foreign | {"system/new.deb"}


@pytest.mark.parametrize(
    ("path", "key"),
    [("trixie/pvegen-medium", "other_owner"), ("old.list", "other_sources"), ("trixie/old.sources", "other_sources")],
)
def test_another_cluster_or_source_file_is_refused(medium: Path, path: str, key: str) -> None:
    refresh(medium, "system/old.deb")
    write_files(medium, {path: "large\n"})
    assert_refused(medium, key)


def test_each_file_and_folder_takes_whole_blocks(medium: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    block = 128 << 10
    usage = SimpleNamespace(free=7 * block - 1)
    monkeypatch.setattr("os.statvfs", lambda _: SimpleNamespace(f_frsize=block))
    monkeypatch.setattr("shutil.disk_usage", lambda _: usage)
    assert_refused(medium, "no_space")
    usage.free += 1
    assert refresh(medium, "system/pool/new.deb") == FRAME | {"system/pool/new.deb"}


def test_a_failed_sync_ends_the_run(medium: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("subprocess.run", Mock(return_value=SimpleNamespace(returncode=1)))
    assert_refused(medium, "not_saved")


@pytest.mark.parametrize("number", [signal.SIGHUP, signal.SIGTERM])
def test_a_signal_removes_the_folder_with_the_passwords(number: int) -> None:
    handler = signal.signal(number, signal.SIG_DFL)
    try:
        with pytest.raises(SystemExit), _create_work_folder() as work:
            os.kill(os.getpid(), number)
        assert not work.exists() and signal.getsignal(number) == signal.SIG_DFL
    finally:
        signal.signal(number, handler)
