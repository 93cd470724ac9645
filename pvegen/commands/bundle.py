"""`pvegen bundle`: built folders to one file for each cluster, to be carried to its nodes."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Sequence
from pathlib import Path

from pvegen.bundle import archive, file, refused, told
from pvegen.bundle.contents import Bundle, create_bundle_from_folder
from pvegen.output.manifest import MANIFEST


def write_bundles(folders: Sequence[Path], place: str, *, iso: bool) -> int:
    """Bundle each folder; nothing is written where one is not as it was built.

    place: a folder for all of them, or the name of the only one: what ends in .tar or .iso and is no folder yet.
    """
    named = _is_bundle_filename(place)
    if named and len(folders) > 1:
        raise refused("one_name", path=place, count=len(folders))
    if named and not iso and Path(place).suffix.lower() == ".iso":
        raise refused("without_iso", path=place)
    bundles = [create_bundle_from_folder(folder) for folder in folders or [find_only_built_folder(Path("dist"))]]
    paths = [Path(place) if named else Path(place) / f"{one.cluster}.tar" for one in bundles]
    made = [made for one, path in zip(bundles, paths, strict=True) for made in _pack_bundle_files(one, path, iso=iso)]
    for path, data, count in made:
        file.write_atomically(path, data)
        digest = hashlib.sha256(data).hexdigest()
        print(told("made", path=path, count=count, digest=digest))
    print(told("sign_next", path=" ".join(str(path) for path, _, _ in made)))
    return 0


def _is_bundle_filename(place: str) -> bool:
    """Whether it is to be a file's name."""
    path = Path(place)
    return path.suffix.lower() in (".tar", ".iso") and not place.endswith(("/", os.sep)) and not path.is_dir()


def _pack_bundle_files(one: Bundle, path: Path, *, iso: bool) -> list[tuple[Path, bytes, int]]:
    """The files of a bundle: where each goes, its bytes, and how many files are in it; path: of one of them."""
    tar = path if path.suffix.lower() == ".tar" else path.with_suffix(".tar")
    made = [(tar, archive.pack_tar(one), len(one.files))]
    if iso:
        from pvegen.bundle.iso import pack_iso

        made.append((path.with_suffix(".iso") if path == tar else path, pack_iso(one), len(one.files)))
    return made


def find_only_built_folder(dist: Path) -> Path:
    """The one cluster's folder in dist/; Refused where there is none or there are several."""
    found = sorted(path.parent for path in dist.glob(f"*/{MANIFEST}"))
    if not found:
        raise refused("nothing", path=f"{dist}/")
    if len(found) > 1:
        names = ", ".join(path.name for path in found)
        raise refused("several", path=f"{dist}/", names=names, first=found[0])
    return found[0]
