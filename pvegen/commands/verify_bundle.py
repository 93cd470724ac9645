"""`pvegen verify-bundle`: verifies a bundle's integrity and signature."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import date, file, format_bundle_message, make_bundle_error, signature
from pvegen.bundle.contents import read_manifest
from pvegen.commands import options


@click.command("verify-bundle")
@click.argument("path", type=options.FILE_PATH, metavar="FILE")
@click.option(
    "--key", type=options.FILE_PATH, metavar="FILE", help="Public keys, one per line; one must have signed the bundle."
)
@click.option("--signature", "signed", type=options.FILE_PATH, metavar="FILE", help="The signature. Default: FILE.sig.")
@click.option("--sum", "digest", metavar="SHA256", help="Verify this checksum instead of a signature.")
@click.option("--no-signature", "unsigned", is_flag=True, help="Verify only the checksums inside the bundle.")
def command(**given: Any) -> int:
    """Verify a bundle's integrity and signature."""
    return verify_bundle_file(**given)


def verify_bundle_file(path: Path, *, key: Path | None, signed: Path | None, digest: str | None, unsigned: bool) -> int:
    """Verifies a bundle and its signature or checksum. Raises UserError if verification fails.

    `key` is a file of trusted public keys. `signed` is the signature file, by default FILE.sig. `digest` is a SHA-256
    checksum to verify instead of a signature.
    """
    if [key is not None, digest is not None, unsigned].count(True) != 1:
        raise click.UsageError(format_bundle_message("how"))
    data = file.read_bundle_bytes(path)
    authenticity = format_bundle_message("whole_unsigned")
    if key is not None:
        place = signed or path.with_name(f"{path.name}.sig")
        archive_signature, date_block = signature.split_signature_file(file.read_bundle_bytes(place))
        fingerprint = signature.verify_signature(str(place), data, archive_signature, signature.read_public_keys(key))
        signer = signature.extract_signer_key(str(place), archive_signature)
        authenticity = format_bundle_message("whole_signed", fingerprint=fingerprint)
        authenticity += "\n" + date.verify_date(str(place), data, date_block, signer)
    elif digest is not None:
        _verify_checksum(path, data, digest)
        authenticity = format_bundle_message("whole_sum")
    bundle = file.unpack_and_verify(path, data)
    version = read_manifest(str(path), bundle.files).version
    print(
        format_bundle_message("whole", path=path, count=len(bundle.files), cluster=bundle.cluster, version=version)
        + "; "
        + authenticity
    )
    return 0


def _verify_checksum(path: Path, data: bytes, digest: str) -> None:
    wanted = digest.strip().lower()
    if not re.fullmatch("[0-9a-f]{64}", wanted):
        raise click.UsageError(format_bundle_message("sum_form"))
    found = hashlib.sha256(data).hexdigest()
    if found != wanted:
        raise make_bundle_error("other_sum", path=path, found=found, wanted=wanted)
