"""`pvegen bundle`: packs each built cluster into one file for copying to its nodes."""

import hashlib
import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

import click

from pvegen.bundle import archive, file, format_bundle_message, make_bundle_error
from pvegen.bundle.commit import find_commit
from pvegen.bundle.contents import Bundle, create_bundle_from_folder, read_manifest
from pvegen.bundle.iso import is_iso_image, pack_iso
from pvegen.bundle.next_steps import format_next_steps
from pvegen.bundle.page import get_page_path, render_page
from pvegen.bundle.sealed import get_sealed_name
from pvegen.bundle.signers import create_signature_files, list_signers
from pvegen.commands import options
from pvegen.commands.sealing import print_keys, seal_bundles
from pvegen.commands.sign import get_signature_path, write_signature
from pvegen.comparison.stale_build import (
    require_current_build,
    require_supported_build,
    warn_of_missing_description,
    warn_of_stale_build,
)
from pvegen.messages.catalogue import format_message
from pvegen.messages.errors import print_error
from pvegen.output.manifest import MANIFEST, Manifest


class _BundleFile(NamedTuple):
    bundle: Bundle
    path: Path
    data: bytes
    signature: bytes | None = None


@click.command("bundle")
@click.argument("folders", nargs=-1, type=options.FOLDER_PATH, metavar="[FOLDER]...")
@click.option(
    "-o",
    "--output",
    "place",
    type=options.FILE,
    default=".",
    metavar="DIR|FILE.tar",
    help="The output folder, or the file name of a single bundle. Default: the current folder.",
)
@click.option("--key", type=options.FILE_PATH, metavar="KEY", help="Also sign it with this key, like `pvegen sign`.")
@click.option("--iso", is_flag=True, help="Also write an ISO image, for virtual media.")
@click.option(
    "--runbook", type=options.FOLDER_PATH, metavar="DIR", help="Include the runbook of `pvegen diff --runbook DIR`."
)
@click.option("--seal", is_flag=True, help="Prompt for the secrets, and encrypt them into CLUSTER.sealed.")
@click.option(
    "--seal-from", type=options.FOLDER_PATH, metavar="DIR", help="Seal the secrets in this folder, one file for each."
)
@options.old_build
def command(**given: Any) -> int:
    """Pack a built folder into one file for air-gapped nodes.

    FOLDER defaults to the only cluster in dist/. Beside the file, it writes the page to print for the visit.
    """
    return write_bundles(**given)


def write_bundles(
    folders: Sequence[Path],
    place: str,
    *,
    iso: bool,
    key: Path | None = None,
    runbook: Path | None = None,
    seal: bool = False,
    seal_from: Path | None = None,
    old_build: bool = False,
) -> int:
    """Writes a bundle for each built folder. Nothing is written if one was modified, or if signing fails.

    `place` is the output folder, or the name of a single bundle if it ends in .tar or .iso and is not an existing
    folder.
    """
    is_file_name = _is_bundle_filename(place)
    if is_file_name and len(folders) > 1:
        raise make_bundle_error("one_name", path=place, count=len(folders))
    if is_file_name and not iso and Path(place).suffix.lower() == ".iso":
        raise make_bundle_error("without_iso", path=place)

    folders = folders or [find_only_built_folder(Path("dist"))]
    bundles = [create_bundle_from_folder(folder, runbook) for folder in folders]
    for folder in folders:
        require_supported_build(folder)
        if old_build:
            warn_of_stale_build(folder)
        else:
            require_current_build(folder)
        warn_of_missing_description(folder)

    paths = [Path(place) if is_file_name else Path(place) / f"{bundle.cluster}.tar" for bundle in bundles]
    manifests = [read_manifest(bundle.cluster, bundle.files) for bundle in bundles]
    for manifest in filter(_lacks_time_servers, manifests):
        print_error(format_bundle_message("no_time_servers", cluster=manifest.cluster, first=manifest.scripts[0].node))
    commits = list(map(find_commit, manifests, folders, strict=True)) if key else []
    seals = seal_bundles(bundles, seal_from, prompts=seal) if seal or seal_from else []
    sealed_files = {one.cluster: one.data for one in seals if one.data}
    outputs = _pack_bundle_files(bundles, paths, key, commits, sealed_files, iso=iso)

    # An earlier sealed file is replaced only after the archives, and the new one is useless without its key.
    for output in outputs:
        file.write_atomically(output.path, output.data)
    written = []
    try:
        for one in seals:
            if one.data:
                sealed_path = paths[0].parent / get_sealed_name(one.cluster)
                file.write_atomically(sealed_path, one.data)
                print(format_message("seal", "written", path=sealed_path))
            written.append(one)
        for output in outputs:
            _write_page_and_signature(output)
        if not key:
            print(format_bundle_message("sign_next", path=" ".join(str(output.path) for output in outputs)))
    finally:
        if written:
            print_keys(written)
    return 0


def _write_page_and_signature(output: _BundleFile) -> None:
    """Writes the files that accompany a bundle file, and prints its checksum and the next steps."""
    bundle, path, data, signature = output
    if not is_iso_image(data):
        file.write_atomically(get_page_path(path), render_page(bundle, path, data).encode())
    digest = hashlib.sha256(data).hexdigest()
    print(format_bundle_message("made", path=path, count=len(bundle.files), digest=digest))
    if signature:
        write_signature(bundle, path, data, signature)
        return
    _delete_stale_signature(path, digest)
    if not list_signers(bundle):  # otherwise the nodes need the signature, and `sign` prints these steps
        print(format_next_steps(bundle, path, data))


def _delete_stale_signature(path: Path, digest: str) -> None:
    """Deletes the signature beside a bundle file, unless its signed date names the file's checksum."""
    signature_path = get_signature_path(path)
    if signature_path.is_file() and digest.encode() not in signature_path.read_bytes():
        signature_path.unlink()
        print(format_bundle_message("stale_signature", path=signature_path))


def _lacks_time_servers(manifest: Manifest) -> bool:
    """Returns whether several nodes would have no time source at a site without internet."""
    return (
        len(manifest.scripts) > 1 and manifest.stated is not None and not manifest.stated.get("time", {}).get("servers")
    )


def _is_bundle_filename(place: str) -> bool:
    """Returns whether the value of --output names a bundle file rather than a folder."""
    path = Path(place)
    return path.suffix.lower() in (".tar", ".iso") and not place.endswith(("/", os.sep)) and not path.is_dir()


def _pack_bundle_files(
    bundles: list[Bundle],
    paths: list[Path],
    key: Path | None,
    commits: list[str],
    sealed_files: dict[str, bytes],
    *,
    iso: bool,
) -> list[_BundleFile]:
    """Returns the bundles' tar archives and optional ISO images, each signed with its commit if there is a key."""

    def make_files(suffix: str, contents: list[bytes]) -> list[_BundleFile]:
        names = [path if path.suffix.lower() == suffix else path.with_suffix(suffix) for path in paths]
        for name, content in zip(names, contents, strict=True):
            if len(content) > archive.LARGEST:
                raise make_bundle_error("too_large_to_write", path=name, size=len(content), limit=archive.LARGEST)
        if not key:
            return list(map(_BundleFile, bundles, names, contents, strict=True))
        signatures = create_signature_files(list(zip(bundles, contents, commits, strict=True)), key)
        return list(map(_BundleFile, bundles, names, contents, signatures, strict=True))

    archives = make_files(".tar", [archive.pack_tar(bundle) for bundle in bundles])
    if not iso:
        return archives
    # An image contains the signed archive, so it is packed and signed afterwards.
    images = [pack_iso(tar.bundle, tar.signature, sealed_files.get(tar.bundle.cluster, b"")) for tar in archives]
    return archives + make_files(".iso", images)


def find_only_built_folder(dist: Path) -> Path:
    """Returns the folder of the only cluster in `dist`. Raises UserError if there is not exactly one."""
    folders = sorted(path.parent for path in dist.glob(f"*/{MANIFEST}"))
    if not folders:
        raise make_bundle_error("nothing", path=f"{dist}/")
    if len(folders) > 1:
        names = ", ".join(path.name for path in folders)
        raise make_bundle_error("several", path=f"{dist}/", names=names, first=folders[0])
    return folders[0]
