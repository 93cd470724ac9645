"""Reads bundle files, and writes files atomically."""

import contextlib
import os
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path

from pvegen.bundle import archive, make_bundle_error
from pvegen.bundle.contents import Bundle, verify_bundle_contents
from pvegen.bundle.iso import is_iso_image
lazy from pvegen.bundle import iso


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
    _replace_file(path, data, lambda temporary: os.chmod(temporary, mode))


def rewrite_atomically(path: Path, data: bytes) -> None:
    """Replaces the content of a user's file atomically. It keeps its permissions, its ACL and the links that name it.

    It also keeps its owner and its group, as far as this user may assign them.
    """
    path = path.resolve()

    def copy_metadata(temporary: str) -> None:
        if hasattr(os, "chown"):
            status = path.stat()
            with contextlib.suppress(OSError):
                os.chown(temporary, -1, status.st_gid)
            with contextlib.suppress(OSError):
                os.chown(temporary, status.st_uid, -1)
        shutil.copystat(path, temporary)
        os.utime(temporary)

    _replace_file(path, data, copy_metadata)


def _replace_file(path: Path, data: bytes, set_metadata: Callable[[str], None]) -> None:
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        descriptor, name = tempfile.mkstemp(prefix=".pvegen-", dir=path.parent)
        try:
            with open(descriptor, "wb") as stream:
                stream.write(data)
                stream.flush()
                os.fsync(descriptor)
            set_metadata(name)
            os.replace(name, path)
        except BaseException:
            with contextlib.suppress(OSError):
                os.unlink(name)
            raise
    except OSError as error:
        raise make_bundle_error("unwritable", path=path, why=error) from error


def unpack_and_verify(path: Path, data: bytes) -> Bundle:
    """Unpacks a tar archive or ISO image in memory. Raises UserError unless it is an intact bundle."""
    bundle = iso.unpack_iso(str(path), data) if is_iso_image(data) else archive.unpack_tar(str(path), data)
    verify_bundle_contents(str(path), bundle)
    return bundle
