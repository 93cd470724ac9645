"""`pvegen verify-bundle`: verifies a bundle's integrity and signature."""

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
    if key is not None:
        authenticity = _verify_signature(data, signed or path.with_name(f"{path.name}.sig"), key)
    elif digest is not None:
        _verify_checksum(path, data, digest)
        authenticity = format_bundle_message("whole_sum")
    else:
        authenticity = format_bundle_message("whole_unsigned")

    bundle = file.unpack_and_verify(path, data)
    version = read_manifest(str(path), bundle.files).version
    integrity = format_bundle_message(
        "whole", path=path, count=len(bundle.files), cluster=bundle.cluster, version=version
    )
    print(f"{integrity}; {authenticity}")
    return 0


def _verify_signature(data: bytes, signature_file: Path, key_file: Path) -> str:
    """Verifies the signatures of the bundle and of its date, and returns the lines that name the signer and date."""
    where = str(signature_file)
    archive_signature, date_block = signature.split_signature_file(file.read_bundle_bytes(signature_file))
    fingerprint = signature.verify_signature(where, data, archive_signature, signature.read_public_keys(key_file))
    signer = signature.extract_signer_key(where, archive_signature)
    date_line = date.verify_date(where, data, date_block, signer)
    return format_bundle_message("whole_signed", fingerprint=fingerprint) + "\n" + date_line


def _verify_checksum(path: Path, data: bytes, digest: str) -> None:
    wanted = digest.strip().lower()
    if not re.fullmatch("[0-9a-f]{64}", wanted):
        raise click.UsageError(format_bundle_message("sum_form"))
    actual = hashlib.sha256(data).hexdigest()
    if actual != wanted:
        raise make_bundle_error("other_sum", path=path, found=actual, wanted=wanted)
