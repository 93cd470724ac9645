"""`pvegen verify-bundle`: whether a bundle is whole, and by whom."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

import click

from pvegen.bundle import file, refused, signature, told
from pvegen.bundle.contents import read_manifest


def verify_bundle_file(path: Path, *, key: Path | None, signed: Path | None, digest: str | None, unsigned: bool) -> int:
    """See who made a bundle and that it is whole; Refused where it is not.

    key: a file of public keys, any of which may have signed; signed: the signature,
    beside the bundle if None; digest: its SHA-256, instead of a signature.
    """
    if [key is not None, digest is not None, unsigned].count(True) != 1:
        raise click.UsageError(told("how"))
    data = file.read_bundle_bytes(path)
    by = told("whole_unsigned")
    if key is not None:
        place = signed or path.with_name(f"{path.name}.sig")
        found = signature.verify_signature(
            str(place), data, file.read_bundle_bytes(place), signature.read_public_keys(key)
        )
        by = told("whole_signed", fingerprint=found)
    elif digest is not None:
        _verify_checksum(path, data, digest)
        by = told("whole_sum")
    bundle = file.unpack_and_verify(path, data)
    version = read_manifest(str(path), bundle.files).version
    print(told("whole", path=path, count=len(bundle.files), cluster=bundle.cluster, version=version) + "; " + by)
    return 0


def _verify_checksum(path: Path, data: bytes, digest: str) -> None:
    wanted = digest.strip().lower()
    if not re.fullmatch("[0-9a-f]{64}", wanted):
        raise click.UsageError(told("sum_form"))
    found = hashlib.sha256(data).hexdigest()
    if found != wanted:
        raise refused("other_sum", path=path, found=found, wanted=wanted)
