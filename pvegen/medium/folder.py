"""Writes a medium: the USB disk or folder from which air-gapped nodes install their updates.

It uses no links or file modes, so that FAT and exFAT work. The folder of each Debian release has a marker file, which
lists the files that pvegen has written and may delete. The source files point the nodes' APT to the repositories. They
are deleted first and written last, with a sync after each stage, so that no node uses an unfinished medium.
"""

import contextlib
import hashlib
import math
import os
import shutil
import subprocess
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path

from pvegen.medium import medium_error, medium_message
from pvegen.medium.apt import Apt
from pvegen.medium.indexes import SIGNED_FILES
from pvegen.medium.ownership import MARKER, PARTIAL, SOURCE_FILE, format_marker, list_files, list_own_files
from pvegen.medium.resolver import Package

_BATCH_SIZE, _BATCH_COUNT = 25_000_000, 100


def write_medium(
    medium: Path, cluster: str, copy: Path, packages: Collection[Package], source_files: Mapping[str, str], apt: Apt
) -> None:
    """Writes the packages, the indexes from the folder `copy`, and then `source_files` ({path: text}) in order."""
    releases = [medium / folder.name for folder in copy.iterdir()]
    indexes = list_files(copy)
    missing = sorted(package for package in packages if not _is_intact(medium / package.path, package))
    sizes = {medium / package.path: package.size for package in packages}
    sizes |= {medium / path.relative_to(copy): path.stat().st_size for path in indexes}
    sizes |= {medium / name: len(text) for name, text in source_files.items()}
    siblings = _list_sibling_media(medium)
    rest = _format_size(sum(package.size for package in missing if not _list_copies(package, siblings)))
    print(medium_message("size", count=len(packages), size=_format_size(sum(sizes.values())), rest=rest))

    markers = {release / MARKER: format_marker(release, cluster, sizes) for release in releases}
    present = {*list_own_files(release) for release in releases}
    _require_space(medium, sizes | {path: len(data) for path, data in markers.items()}, present)

    kept = {medium / package.path for package in set(packages) - set(missing)}
    kept |= {medium / (package.path + PARTIAL) for package in missing}
    _delete_old_files(medium, present, kept)

    for path, data in markers.items():
        path.parent.mkdir(exist_ok=True)
        path.touch()  # a folder with only the partial marker would count as foreign
        _write_file(path, data)
    _download(medium, [package for package in missing if not _copy_from_sibling(medium, package, siblings)], apt)
    _write_indexes(medium, copy, indexes)
    for name, text in source_files.items():
        _write_file(medium / name, text.encode())
    _sync(medium)


def _delete_old_files(medium: Path, present: set[Path], kept: set[Path]) -> None:
    # Without these files, neither update.sh nor APT uses the medium.
    entry_points = {path for path in present if path.name in (SOURCE_FILE, *SIGNED_FILES)}
    _delete_files(entry_points)
    _sync(medium)
    _delete_files(present - entry_points - kept)
    _sync(medium)


def _write_indexes(medium: Path, copy: Path, indexes: Sequence[Path]) -> None:
    """The signed files follow the indexes that they list."""
    unsigned = [path for path in indexes if path.name not in SIGNED_FILES]
    signed = [path for path in indexes if path.name in SIGNED_FILES]
    for paths in (unsigned, signed):
        for path in paths:
            _write_file(medium / path.relative_to(copy), path.read_bytes())
        _sync(medium)


def _require_space(medium: Path, sizes: Mapping[Path, int], replaced: Collection[Path]) -> None:
    """Each file and each folder takes whole blocks, which have up to 128 KiB on a usual stick."""
    block = os.statvfs(medium).f_frsize
    new_folders = {folder for path in sizes for folder in path.parents if not folder.exists()}
    needed = block * (len(new_folders) + sum(math.ceil(size / block) for size in sizes.values()))
    free = shutil.disk_usage(medium).free + block * sum(math.ceil(path.stat().st_size / block) for path in replaced)
    if needed > free:
        raise medium_error("no_space", path=medium, size=_format_size(needed), free=_format_size(free))


def _delete_files(paths: Collection[Path]) -> None:
    """Also deletes the folders that become empty. A release's folder keeps its marker."""
    for path in sorted(paths, key=lambda path: len(path.parts)):
        path.unlink()
        with contextlib.suppress(OSError):
            os.removedirs(path.parent)


def _list_sibling_media(medium: Path) -> list[Path]:
    """Returns the media beside this one, such as those of the other sites on one stick."""
    if os.path.ismount(medium):  # its neighbours are on other disks, or on servers that may not answer
        return []
    return sorted({marker.parents[1] for marker in medium.parent.glob(f"*/*/{MARKER}")} - {medium})


def _list_copies(package: Package, siblings: Sequence[Path]) -> list[Path]:
    return [sibling / package.path for sibling in siblings if os.path.isfile(sibling / package.path)]


def _copy_from_sibling(medium: Path, package: Package, siblings: Sequence[Path]) -> bool:
    """Copies a package from another medium, and returns whether one of them has had it intact."""
    partial = medium / (package.path + PARTIAL)
    for source in _list_copies(package, siblings):
        partial.parent.mkdir(parents=True, exist_ok=True)
        with contextlib.suppress(OSError):
            shutil.copyfile(source, partial)
        if _is_intact(partial, package):
            partial.replace(medium / package.path)
            return True
        partial.unlink(missing_ok=True)
    return False


def _download(medium: Path, packages: Sequence[Package], apt: Apt) -> None:
    done, total = 0, sum(package.size for package in packages)
    for batch in _split_into_batches(packages):
        for package in batch:
            (medium / package.path).parent.mkdir(parents=True, exist_ok=True)
        apt.download([(package.url, medium / (package.path + PARTIAL), package.checksum) for package in batch])
        for package in batch:
            (medium / (package.path + PARTIAL)).replace(medium / package.path)
            done += package.size
        print(medium_message("progress", done=_format_size(done), size=_format_size(total)), flush=True)


def _split_into_batches(packages: Sequence[Package]) -> Iterator[list[Package]]:
    batch: list[Package] = []
    for package in packages:
        batch.append(package)
        if len(batch) == _BATCH_COUNT or sum(item.size for item in batch) >= _BATCH_SIZE or package is packages[-1]:
            yield batch
            batch = []


def _is_intact(path: Path, package: Package) -> bool:
    if not path.is_file() or path.stat().st_size != package.size:
        return False
    with path.open("rb") as stream:
        return f"SHA256:{hashlib.file_digest(stream, 'sha256').hexdigest()}" == package.checksum


def _write_file(path: Path, data: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(path.name + PARTIAL)
    partial.write_bytes(data)
    partial.replace(path)


def _sync(medium: Path) -> None:
    result = subprocess.run(["sync", "-f", "--", str(medium)], check=False)
    if result.returncode:
        raise medium_error("not_saved", path=medium)


def _format_size(size: int) -> str:
    return f"{size / 1e6:.1f} MB"
