"""Reads bundle files, and writes files atomically."""

from __future__ import annotations

import contextlib
import os
import tempfile
from pathlib import Path

from pvegen.bundle import archive, make_bundle_error
from pvegen.bundle.contents import Bundle, verify_bundle_contents
from pvegen.bundle.iso import is_iso_image


def read_bundle_bytes(path: Path) -> bytes:
    """Reads a bundle or signature file. Raises UserError if it is unreadable or too large."""
    try:
        with path.open("rb") as stream:
            data = stream.read(archive.LARGEST + 1)
    except OSError as error:
        raise make_bundle_error("unreadable", path=path, why=error) from error
    if len(data) > archive.LARGEST:
        raise make_bundle_error("too_large", path=path, size=path.stat().st_size)
    return data


def write_atomically(path: Path, data: bytes, mode: int = 0o644) -> None:
    """Replaces a file atomically: after any failure, it has either its old or its new content."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        descriptor, name = tempfile.mkstemp(prefix=".pvegen-", dir=path.parent)
        try:
            with open(descriptor, "wb") as stream:
                stream.write(data)
            os.chmod(name, mode)
            os.replace(name, path)
        except BaseException:
            with contextlib.suppress(OSError):
                os.unlink(name)
            raise
    except OSError as error:
        raise make_bundle_error("unwritable", path=path, why=error) from error


def unpack_and_verify(path: Path, data: bytes) -> Bundle:
    """Unpacks a tar archive or ISO image in memory. Raises UserError unless it is an intact bundle."""
    if is_iso_image(data):
        from pvegen.bundle import iso

        bundle = iso.unpack_iso(str(path), data)
    else:
        bundle = archive.unpack_tar(str(path), data)
    verify_bundle_contents(str(path), bundle)
    return bundle
