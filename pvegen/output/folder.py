"""A cluster's output folder: the files that a build has made, and the entries on disk."""

import os
from pathlib import Path
from typing import NamedTuple

from pvegen.output import parts
from pvegen.output.manifest import select_manifest
from pvegen.support.file_managers import is_file_manager_file
from pvegen.support.textfile import MAX_SIZE


class Folder(NamedTuple):
    """The output for one cluster: the folder's name, and the content of each file by its relative path.

    `ignored` lists the files that are kept out of git, and may therefore be missing in a checkout.
    """

    name: str
    files: dict[str, bytes]
    ignored: tuple[str, ...] = ()


def list_folder_entries(place: Path) -> dict[str, Path]:
    """Lists the entries of a cluster's output folder and of its parts/ subfolder, as {relative path: full path}.

    The files of file managers are left out.
    """
    paths = {name: place / name for name in sorted(os.listdir(place))}
    subfolder = place / parts.PARTS
    if parts.PARTS in paths and subfolder.is_dir() and not subfolder.is_symlink():
        del paths[parts.PARTS]
        paths |= {f"{parts.PARTS}/{name}": subfolder / name for name in sorted(os.listdir(subfolder))}
    return {name: path for name, path in paths.items() if not is_file_manager_file(path)}


def read_built_file(path: Path) -> bytes:
    """Reads a file in an output folder. One that is too large for a build counts as empty, so that it matches none."""
    return b"" if path.stat().st_size > MAX_SIZE else path.read_bytes()


def find_manifest(place: Path) -> Path:
    """Returns the manifest of a cluster's output folder: the complete one if it is current (see manifest.py)."""
    return place / select_manifest(lambda name: read_built_file(place / name))


def read_built_files(place: Path) -> dict[str, bytes]:
    """Reads the files below a cluster's output folder, by their relative paths."""
    paths = [path for path in place.rglob("*") if path.is_file() and not is_file_manager_file(path)]
    return {path.relative_to(place).as_posix(): read_built_file(path) for path in paths}
