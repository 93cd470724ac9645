"""Writes a medium, without links or file modes, so that FAT and exFAT work. Its source files are written last."""

from __future__ import annotations

import hashlib
import shutil
import subprocess
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path

from pvegen.medium import medium_error, medium_message
from pvegen.medium.apt import Apt
from pvegen.medium.indexes import SIGNED_FILES
from pvegen.medium.resolver import Package

SOURCE_FILE = "update.list"
# Only a release's folder with this file is ours, so that nothing else is deleted.
_MARKER = "pvegen-medium"
_PARTIAL = ".partial"
_BATCH_SIZE, _BATCH_COUNT = 25_000_000, 100
# FAT rounds each file up to a cluster.
_CLUSTER_SIZE = 32 << 10


def require_own_folders(medium: Path, suites: Collection[str]) -> None:
    """Raises UserError if the medium has other files in the place of a release, such as a full mirror."""
    for folder in (medium / suite for suite in suites):
        paths = list(folder.rglob("*"))
        has_links = any(path.is_symlink() for path in (folder, *paths))
        if has_links or (paths and folder / _MARKER not in paths):
            raise medium_error("foreign_folder", path=folder)


def write_medium(
    medium: Path, copy: Path, packages: Collection[Package], source_files: Mapping[str, str], apt: Apt
) -> None:
    """Gives the medium the packages, the indexes in `copy`, and then the source files, by their paths and in order."""
    releases = [medium / folder.name for folder in copy.iterdir()]
    indexes = _list_files(copy)
    missing = sorted(package for package in packages if not _is_intact(medium / package.path, package))
    index_size = sum(path.stat().st_size for path in indexes)
    size = index_size + sum(package.size for package in packages)
    download_size = sum(package.size for package in missing)
    print(medium_message("size", count=len(packages), size=_format_size(size), rest=_format_size(download_size)))
    present = [path for release in releases for path in _list_files(release)]
    free = shutil.disk_usage(medium).free + sum(path.stat().st_size for path in present)
    needed = size + len(packages) * _CLUSTER_SIZE
    if needed > free:
        raise medium_error("no_space", path=medium, size=_format_size(needed), free=_format_size(free))

    for release in releases:
        release.mkdir(exist_ok=True)
        (release / _MARKER).touch()
    kept = {medium / package.path for package in packages} - {medium / package.path for package in missing}
    kept |= {medium / (package.path + _PARTIAL) for package in missing} | {release / _MARKER for release in releases}
    # Without these files, neither update.sh nor APT uses the medium.
    entry_points = {path for path in present if path.name in (SOURCE_FILE, *SIGNED_FILES)}
    for paths in (entry_points, set(present) - entry_points - kept):
        for path in sorted(paths, key=lambda path: len(path.parts)):
            path.unlink()
        _sync(medium)
    _download(medium, missing, apt)
    for is_signed in (False, True):
        for path in indexes:
            if (path.name in SIGNED_FILES) == is_signed:
                _write_file(medium / path.relative_to(copy), path.read_bytes())
        _sync(medium)
    for name, text in source_files.items():
        _write_file(medium / name, text.encode())
    _sync(medium)


def _download(medium: Path, packages: Sequence[Package], apt: Apt) -> None:
    done, total = 0, sum(package.size for package in packages)
    for batch in _split_into_batches(packages):
        for package in batch:
            (medium / package.path).parent.mkdir(parents=True, exist_ok=True)
        apt.download([(package.url, medium / (package.path + _PARTIAL), package.checksum) for package in batch])
        for package in batch:
            (medium / (package.path + _PARTIAL)).replace(medium / package.path)
            done += package.size
        print(medium_message("progress", done=_format_size(done), size=_format_size(total)), flush=True)


def _split_into_batches(packages: Sequence[Package]) -> Iterator[list[Package]]:
    batch: list[Package] = []
    for package in packages:
        batch.append(package)
        if len(batch) == _BATCH_COUNT or sum(one.size for one in batch) >= _BATCH_SIZE or package is packages[-1]:
            yield batch
            batch = []


def _is_intact(path: Path, package: Package) -> bool:
    if not path.is_file() or path.stat().st_size != package.size:
        return False
    with path.open("rb") as stream:
        return f"SHA256:{hashlib.file_digest(stream, 'sha256').hexdigest()}" == package.checksum


def _list_files(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*") if not path.is_dir()]


def _write_file(path: Path, data: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(path.name + _PARTIAL)
    partial.write_bytes(data)
    partial.replace(path)


def _sync(medium: Path) -> None:
    if subprocess.run(["sync", "-f", "--", str(medium)], check=False).returncode:
        raise medium_error("not_saved", path=medium)


def _format_size(size: int) -> str:
    return f"{size / 1e6:.1f} MB"
