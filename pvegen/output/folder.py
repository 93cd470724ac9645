"""A cluster's output folder: the files that a build has made, and the entries on disk."""

from __future__ import annotations

import os
from pathlib import Path
from typing import NamedTuple

from pvegen.output import parts


class Folder(NamedTuple):
    """The output for one cluster: the folder's name, and the content of each file by its relative path.

    `ignored` lists the files that are kept out of git, and may therefore be missing in a checkout.
    """

    name: str
    files: dict[str, bytes]
    ignored: tuple[str, ...] = ()


def list_folder_entries(place: Path) -> dict[str, Path]:
    """Lists the entries of a cluster's output folder and of its parts/ subfolder, as {relative path: full path}."""
    paths = {name: place / name for name in sorted(os.listdir(place))}
    subfolder = place / parts.PARTS
    if parts.PARTS in paths and subfolder.is_dir() and not subfolder.is_symlink():
        del paths[parts.PARTS]
        paths |= {f"{parts.PARTS}/{name}": subfolder / name for name in sorted(os.listdir(subfolder))}
    return paths
