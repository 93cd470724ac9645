"""Packs a bundle as an ISO image, for virtual media (docs/development/decisions/iso.md)."""

import contextlib
import io
import re
import time
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

from pvegen.bundle import make_bundle_error
from pvegen.bundle.archive import LARGEST, MADE, pack_tar, unpack_tar
from pvegen.bundle.contents import Bundle, read_manifest, sort_bundle_files
from pvegen.bundle.sealed import get_sealed_name
from pvegen.messages.errors import UserError
from pvegen.output.manifest import SUMS, compute_sha256sums

# The ISO 9660 signature follows 16 empty sectors.
_MAGIC = slice(0x8001, 0x8006)
_MAX_JOLIET_NAME = 64


def is_iso_image(data: bytes) -> bool:
    """Returns whether the bytes are an ISO 9660 image."""
    return data[_MAGIC] == b"CD001"


def pack_iso(bundle: Bundle, signature: bytes | None = None, sealed: bytes = b"") -> bytes:
    """Returns a bundle as the bytes of an ISO image. Raises UserError if pycdlib is not installed.

    Each file has three names: the full name (Rock Ridge, for Linux), a possibly shortened name (Joliet), and a number
    (plain ISO 9660). Rock Ridge and Joliet each get a SHA256SUMS with their own names. With the `signature` of the
    bundle's tar archive, the image also has these two files, for `pvegen-bundle`. It also has any `sealed` secrets,
    because a file beside the image would not reach the node. Their key authenticates them, so they have no checksum.
    """
    if signature is not None:
        bundle = _add_signed_archive(bundle, signature)
    if sealed:
        bundle = Bundle(bundle.cluster, bundle.files | {get_sealed_name(bundle.cluster): sealed})
    pycdlib = _import_pycdlib()
    image, stream = pycdlib.PyCdlib(), io.BytesIO()

    joliet_names = {name: _shorten_for_joliet(name, number) for number, name in enumerate(bundle.files)}
    joliet_sums = bundle.files[SUMS]
    for name, shortened in joliet_names.items():
        joliet_sums = joliet_sums.replace(f"  {name}\n".encode(), f"  {shortened}\n".encode())

    with _freeze_pycdlib_clock():
        image.new(interchange_level=3, vol_ident=_make_volume_label(bundle.cluster), rock_ridge="1.09", joliet=3)
        for number, (name, content) in enumerate(bundle.files.items()):
            image.add_fp(
                io.BytesIO(content),
                len(content),
                iso_path=f"/{number:08}.;1",
                rr_name=name,
                joliet_path=None if name == SUMS else f"/{joliet_names[name]}",
                file_mode=0o100444,
            )
        image.add_fp(io.BytesIO(joliet_sums), len(joliet_sums), joliet_path=f"/{SUMS}")
        image.write_fp(stream)
        image.close()
    return stream.getvalue()


def _add_signed_archive(bundle: Bundle, signature: bytes) -> Bundle:
    files = bundle.files | {f"{bundle.cluster}.tar": pack_tar(bundle), f"{bundle.cluster}.tar.sig": signature}
    files.pop(SUMS, None)
    files[SUMS] = compute_sha256sums(files)
    return Bundle(bundle.cluster, sort_bundle_files(files))


def _shorten_for_joliet(name: str, number: int) -> str:
    """Shortens a file name to Joliet's limit of 64 characters, and adds its number to keep it unique."""
    if len(name) <= _MAX_JOLIET_NAME:
        return name
    ending = f"~{number}.{name.rpartition('.')[2]}"
    return name[: _MAX_JOLIET_NAME - len(ending)] + ending


def unpack_iso(where: str, data: bytes) -> Bundle:
    """Reads a bundle from an ISO image in memory. Raises UserError unless `pack_iso` produces the same bytes."""
    pycdlib = _import_pycdlib()
    image = pycdlib.PyCdlib()
    files: dict[str, bytes] = {}
    remaining_size = LARGEST
    try:
        image.open_fp(io.BytesIO(data))
        for child in image.list_children(rr_path="/"):
            if child.is_dot() or child.is_dotdot():
                continue
            name = child.rock_ridge.name().decode()
            if not child.is_file() or "/" in name:
                raise make_bundle_error("member_kind", path=where, member=name)
            remaining_size -= child.get_data_length()
            if remaining_size < 0:
                raise make_bundle_error("too_large", path=where, size=child.get_data_length())
            stream = io.BytesIO()
            image.get_file_from_iso_fp(stream, rr_path=f"/{name}")
            files[name] = stream.getvalue()
        image.close()
    except Exception as error:  # pycdlib raises arbitrary exceptions for damaged images
        if isinstance(error, UserError):
            raise
        raise make_bundle_error("no_iso", path=where, why=error) from error

    # Unlike a tar archive, an image has no folder with the cluster's name.
    cluster = read_manifest(where, files).cluster
    sealed = files.pop(get_sealed_name(cluster), b"")
    bundle = Bundle(cluster, sort_bundle_files(files))
    signature = files.get(f"{bundle.cluster}.tar.sig")
    if signature is not None:
        bundle = unpack_tar(where, files.get(f"{bundle.cluster}.tar", b""))
    if pack_iso(bundle, signature, sealed) != data:
        raise make_bundle_error("not_canonical", path=where)
    return bundle


def _make_volume_label(cluster: str) -> str:
    """Returns the volume label for a cluster's ISO image. Joliet allows at most 16 characters."""
    return re.sub(r"[^A-Z0-9_]", "_", cluster.upper())[:16]


def _import_pycdlib() -> Any:
    try:
        import pycdlib
    except ImportError as error:
        raise make_bundle_error("no_library") from error
    return pycdlib


@contextlib.contextmanager
def _freeze_pycdlib_clock() -> Iterator[None]:
    """Replaces pycdlib's `time` module with a fixed UTC clock, since it has no option for reproducible images."""
    from pycdlib import dates, headervd
    from pycdlib import pycdlib as main

    clock = SimpleNamespace(
        time=lambda: float(MADE),
        localtime=time.gmtime,
        gmtime=time.gmtime,
        strftime=time.strftime,
        strptime=time.strptime,
        struct_time=time.struct_time,
    )
    modules: list[Any] = [dates, headervd, main]
    try:
        for module in modules:
            module.time = clock
        yield
    finally:
        for module in modules:
            module.time = time
