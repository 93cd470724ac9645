"""Copies the repositories' signed indexes, as the vendors publish them."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from pathlib import Path

from pvegen.medium import medium_error
from pvegen.medium.apt import Apt, AptFailure
from pvegen.medium.repositories import Repository

SIGNED_FILES = ("InRelease", "Release", "Release.gpg")
_COMPRESSIONS = ("xz", "gz", "bz2", "zst", "uncompressed")


def get_download_url(repository: Repository) -> str:
    """Returns the URL for APT. With file:, it would only link to the files."""
    return repository.url.replace("file://", "copy:", 1)


def copy_indexes(apt: Apt, repositories: Iterable[Repository], copy: Path) -> None:
    """Downloads the indexes to each repository's folder in `copy`. Raises UserError if one is missing or not signed.

    The nodes accept only files whose checksums the vendor has signed. APT keeps a download unchanged only if it already
    has the requested compression (StageDownloadDone in acquire-item.cc), so each compression is tried.
    """
    for repository in repositories:
        files: dict[str, bytes] = {}
        for compression in _COMPRESSIONS:
            found = _download_indexes(apt, repository, compression)
            signed = b"".join(data for name, data in found.items() if name.endswith(SIGNED_FILES))
            files |= {name: data for name, data in found.items() if name.endswith(SIGNED_FILES) or _is_in(signed, data)}
            if set(map(_remove_compression, found)) <= set(map(_remove_compression, files)):
                break
        (copy / repository.folder).mkdir(parents=True)
        for name, data in files.items():
            path = copy / repository.folder / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)


def _is_in(release: bytes, index: bytes) -> bool:
    return hashlib.sha256(index).hexdigest().encode() in release


def _remove_compression(name: str) -> str:
    stem, _, extension = name.rpartition(".")
    return stem if extension in _COMPRESSIONS else name


def _download_indexes(apt: Apt, repository: Repository, compression: str) -> dict[str, bytes]:
    """Returns the files of one `apt-get update`, by their paths in the repository."""
    url = get_download_url(repository)
    apt.write("etc/apt/sources.list", repository.format_entries(url).encode())
    for path in apt.lists.glob("*_*"):
        path.unlink()
    options = [
        f"-oAcquire::IndexTargets::deb::{target}::{setting}"
        for target in ("Packages", "Translations")
        for setting in ("KeepCompressed=true", f"KeepCompressedAs={compression}")
    ]
    try:
        indexes = apt.list_downloads("update")
        apt.run("apt-get", "-qq", "-opkgCacheFile::Generate=false", *options, "update")
    except AptFailure as failure:
        raise medium_error("no_indexes", url=repository.url, output=failure.output) from None
    files = {}
    for index in indexes:
        name = _remove_compression(index.uri.removeprefix(f"{url}/")).removesuffix("InRelease")
        listed_name = index.name.removesuffix("InRelease")
        for ending in SIGNED_FILES if listed_name != index.name else ("", f".{compression}"):
            if (path := apt.lists / (listed_name + ending)).is_file():
                files[name + ending] = path.read_bytes()
    return files
