"""Finds the files that earlier runs have written to a medium. No others are deleted.

A medium is the USB disk or folder from which air-gapped nodes install their updates. It has one folder for each Debian
release (suite), such as "bookworm". A source file tells the nodes' APT which repositories to use.
"""

import re
from collections.abc import Collection
from pathlib import Path

from pvegen.compat.medium import empty_marker
from pvegen.medium import medium_error
from pvegen.support.file_managers import is_file_manager_file

SOURCE_FILE = "update.list"
# Each release's folder has this file. It names the cluster, and then one of our files on each line.
MARKER = "pvegen-medium"
PARTIAL = ".partial"
# The source files in a release's folder, such as "update.list" and "nodes/pve1/update.list".
_SOURCE_PATH = re.compile(r"((nodes|install)/[^/]+/)?update[.]list")


def require_own_folders(medium: Path, suites: Collection[str], cluster: str) -> None:
    """Raises UserError if a release's folder is not this cluster's, or if the nodes would read other source files."""
    possible_sources = list(medium.iterdir())
    for suite in suites:
        folder = medium / suite
        paths = [path for path in folder.rglob("*") if path.is_symlink() or not is_file_manager_file(path)]
        has_links = any(path.is_symlink() for path in (folder, *paths))
        if has_links or (paths and folder / MARKER not in paths):
            raise medium_error("foreign_folder", path=folder)
        marker = _read_marker(folder)
        owner = marker[0] if marker else cluster
        if owner != cluster:
            raise medium_error("other_owner", path=folder, owner=owner[:64])
        possible_sources += [path for path in folder.glob("[!.]*") if path.name != SOURCE_FILE]

    for path in possible_sources:
        if path.suffix in (".list", ".sources"):
            raise medium_error("other_sources", path=path)


def list_own_files(release: Path) -> list[Path]:
    """Returns our files in a release's folder, apart from the marker."""
    names = {path: str(path.relative_to(release)).removesuffix(PARTIAL) for path in list_files(release)}
    listed = set(_read_marker(release)[1:])
    # Earlier versions of pvegen left the marker empty.
    written = listed or empty_marker.select_written_files(names.values())
    return [path for path, name in names.items() if name in written or _SOURCE_PATH.fullmatch(name)]


def format_marker(release: Path, cluster: str, files: Collection[Path]) -> bytes:
    """Returns the marker for those of the files that are in this release's folder."""
    names = sorted(str(path.relative_to(release)) for path in files if release in path.parents)
    return "\n".join([cluster, *names, ""]).encode()


def list_files(folder: Path) -> list[Path]:
    """Returns all files below the folder."""
    return [path for path in folder.rglob("*") if not path.is_dir()]


def _read_marker(release: Path) -> list[str]:
    path = release / MARKER
    return path.read_text("utf-8-sig", errors="replace").strip().splitlines() if path.exists() else []
