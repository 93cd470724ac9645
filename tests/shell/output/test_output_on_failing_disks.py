"""A build on a full or read-only file system. Mounting one needs root."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers import workstation

from pvegen import output
from pvegen.messages.errors import UserError
from pvegen.output import staleness
from pvegen.output.folder import Folder
from pvegen.output.manifest import MANIFEST, SUMS


def _make_folder(name: str, *files: str, text: str = "new") -> Folder:
    manifest = "".join(f'[[script]]\nfile = "{file}"\n' for file in files)
    content = {file: f"{text} {file}\n".encode() for file in files}
    return Folder(name, content | {SUMS: text.encode(), MANIFEST: manifest.encode()})


NEW = [_make_folder("one", "a.sh", "b.sh"), _make_folder("two", "c.sh")]


def _contains_exactly(place: Path, folders: list[Folder]) -> bool:
    wanted = {f"{folder.name}/{name}": content for folder in folders for name, content in folder.files.items()}
    return workstation.read_tree(place) == wanted and not [p for p in place.iterdir() if p.name.startswith(".")]


@pytest.fixture
def small_disk(tmp_path: Path) -> Iterator[Path]:
    """Mounts a 128 KiB file system, which is too small for two builds."""
    place = tmp_path / "disk"
    place.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=128k", "small", str(place)], check=True)
    yield place
    subprocess.run(["umount", str(place)], check=True)


@pytest.mark.core
@pytest.mark.needs("root")
def test_a_full_disk_leaves_the_old_build_intact(small_disk: Path) -> None:
    fits = [Folder("one", {"a.sh": b"x" * 70_000, MANIFEST: b"", SUMS: b""})]
    output.write_folders(small_disk, fits)
    with pytest.raises(UserError, match="No space left"):
        output.write_folders(small_disk, [fits[0]._replace(files=fits[0].files | {"a.sh": b"y" * 70_000})])
    assert _contains_exactly(small_disk, fits)


@pytest.mark.core
@pytest.mark.needs("root")
def test_an_unchanged_build_succeeds_on_a_read_only_disk(small_disk: Path) -> None:
    folders = [Folder("one", {"a.sh": b"x", MANIFEST: b"", SUMS: b""})]
    output.write_folders(small_disk, folders)
    subprocess.run(["mount", "-o", "remount,ro", str(small_disk)], check=True)
    output.write_folders(small_disk, folders)
    assert list(staleness.find_stale_files(small_disk, folders)) == []
    with pytest.raises(UserError, match="Read-only"):
        output.write_folders(small_disk, NEW)
