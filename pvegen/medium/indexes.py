"""Copies the repositories' signed indexes, as the vendors publish them."""

import hashlib
import re
from collections.abc import Iterable
from pathlib import Path

from pvegen.medium import medium_error, medium_message
from pvegen.medium.apt import Apt, AptFailure
from pvegen.medium.repositories import Repository
from pvegen.messages.errors import UserError
from pvegen.support.wrapping import print_wrapped

SIGNED_FILES = ("InRelease", "Release", "Release.gpg")
_COMPRESSIONS = ("xz", "gz", "bz2", "zst", "uncompressed")


def get_download_url(repository: Repository) -> str:
    """Returns the URL for APT. With file:, it would only link to the files."""
    return repository.url.replace("file://", "copy:", 1)


def copy_indexes(apt: Apt, repositories: Iterable[Repository], copy: Path) -> dict[Repository, Repository]:
    """Downloads the indexes to each repository's folder in `copy`. Raises UserError if one is missing or not signed.

    Returns each copied repository, with the suites and components that it really has.
    """
    copied = {}
    for repository in repositories:
        try:
            present, files = _download_present_parts(apt, repository)
            copied[repository] = _drop_absent_components(present, files, apt.architecture)
        except UserError:
            if not repository.is_optional:
                raise
            print_wrapped(medium_message("without_ceph", url=repository.url))
            continue
        _print_dates(present, files)
        for name, data in files.items():
            path = copy / repository.folder / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
    return copied


def _print_dates(repository: Repository, files: dict[str, bytes]) -> None:
    """Prints each suite with the date of its Release file, which shows an outdated snapshot."""
    for suite in repository.suites:
        own_files = {name: data for name, data in files.items() if f"/{suite}/" in name or suite.endswith("/")}
        found = re.search(rb"(?m)^Date: ([ -~]{1,60})$", _join_signed_files(own_files))
        date = found[1].decode() if found else medium_message("no_date")
        print_wrapped(medium_message("repository", url=repository.url, suite=suite, date=date))


def _download_present_parts(apt: Apt, repository: Repository) -> tuple[Repository, dict[str, bytes]]:
    """Returns the repository without the optional parts that its mirror lacks, and its indexes. Raises UserError.

    For example, a snapshot of proxmox-offline-mirror has one suite and some of its components (create_snapshot in
    mirror.rs). Its Release file lists all components.
    """
    try:
        return repository, _download_signed_indexes(apt, repository)
    except AptFailure as failure:
        part = _find_absent_part(repository, failure.output)
        if part is None:
            raise medium_error("no_indexes", url=repository.url, output=failure.output) from None

    result = _download_present_parts(apt, repository.omit(part))
    message = "without_suite" if part in repository.suites else "without_component"
    print_wrapped(medium_message(message, url=repository.url, name=part))
    return result


def _find_absent_part(repository: Repository, errors: str) -> str | None:
    """Returns Debian's suite of updates, or a component after the first, if APT reports it as not found.

    For any other error of a server, APT does not say that the Release file is missing (pkgAcqMetaClearSig::Failed).
    """
    updates = f"{repository.release}-updates"
    is_optional = repository.folder == f"{repository.release}/system" and updates in repository.suites
    if is_optional and f" {updates} Release' does not have a Release file" in errors:
        return updates
    for component in repository.components[1:]:
        if re.search(rf"Failed to fetch \S+/dists/\S+/{re.escape(component)}/\S+  (404 |Failed to stat)", errors):
            return component
    return None


def _download_signed_indexes(apt: Apt, repository: Repository) -> dict[str, bytes]:
    """Returns the files whose checksums the vendor has signed, because the nodes accept no others. Raises AptFailure.

    APT keeps a download unchanged only if it already has the requested compression (StageDownloadDone in
    acquire-item.cc), so each compression is tried.
    """
    files: dict[str, bytes] = {}
    for compression in _COMPRESSIONS:
        downloaded = _download_indexes(apt, repository, compression)
        signed = _join_signed_files(downloaded)
        for name, data in downloaded.items():
            if name.endswith(SIGNED_FILES) or _has_checksum_of(signed, data):
                files[name] = data

        missing = set(map(_remove_compression, downloaded)) - set(map(_remove_compression, files))
        if not missing:
            break
    return files


def _drop_absent_components(repository: Repository, files: dict[str, bytes], architecture: str) -> Repository:
    """Returns the repository with only the components, such as "main", that its Release file lists.

    Raises UserError if the first component is absent. APT would only warn (pkgAcqMetaClearSig::QueueIndexes).
    """
    signed = _join_signed_files(files).decode(errors="replace")
    offered = sorted(set(re.findall(rf" (\S+)/binary-(?:{architecture}|all)/Packages", signed)))
    for component in repository.components:
        if component in offered:
            continue
        if component == repository.components[0]:
            raise medium_error("no_component", url=repository.url, name=component, offered=", ".join(offered) or "-")
        print_wrapped(medium_message("without_component", url=repository.url, name=component))
    return repository._replace(components=tuple(name for name in repository.components if name in offered))


def _join_signed_files(files: dict[str, bytes]) -> bytes:
    return b"".join(data for name, data in files.items() if name.endswith(SIGNED_FILES))


def _has_checksum_of(release: bytes, index: bytes) -> bool:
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
    indexes = apt.list_downloads("update")
    apt.run("apt-get", "-qq", "-opkgCacheFile::Generate=false", *options, "update")

    files = {}
    for index in indexes:
        # APT announces InRelease, but a repository may have Release and Release.gpg instead.
        endings = SIGNED_FILES if index.name.endswith("InRelease") else ("", f".{compression}")
        name = _remove_compression(index.uri.removeprefix(f"{url}/")).removesuffix("InRelease")
        local_name = index.name.removesuffix("InRelease")
        for ending in endings:
            path = apt.lists / (local_name + ending)
            if path.is_file():
                files[name + ending] = path.read_bytes()
    return files
