"""Packs a bundle as a reproducible tar archive (ustar), and unpacks untrusted archives.

After unpacking, the files are packed again and compared with the input. This detects any change to a header, the order
or the padding.
"""

import io
import tarfile

from pvegen.bundle import make_bundle_error
from pvegen.bundle.contents import Bundle, sort_bundle_files

# All files' time: 1980-01-01. GNU tar warns about times near 1970, and ISO 9660 and zip cannot store earlier ones.
MADE = 315_532_800
# The maximum size in bytes. A bundle for 32 nodes has about 15 MB.
LARGEST = 256 << 20


def pack_tar(bundle: Bundle) -> bytes:
    """Returns a bundle as the bytes of a tar archive."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in bundle.files.items():
            member = tarfile.TarInfo(f"{bundle.cluster}/{name}")
            member.size, member.mtime, member.mode = len(content), MADE, 0o644
            archive.addfile(member, io.BytesIO(content))
    return stream.getvalue()


def unpack_tar(where: str, data: bytes) -> Bundle:
    """Reads a bundle from a tar archive in memory. Raises UserError unless `pack_tar` produces the same bytes.

    `where` is the file name for error messages.
    """
    files: dict[str, bytes] = {}
    clusters: set[str] = set()
    try:
        with tarfile.open(fileobj=io.BytesIO(data), mode="r:") as archive:
            for member in archive:
                cluster, _, name = member.name.partition("/")
                if not member.isreg() or member.issparse() or member.size > len(data):
                    raise make_bundle_error("member_kind", path=where, member=member.name)
                if not name or "/" in name or cluster in ("", ".", "..") or name in (".", ".."):
                    raise make_bundle_error("member_name", path=where, member=member.name)
                if name in files:
                    raise make_bundle_error("member_twice", path=where, member=member.name)
                stream = archive.extractfile(member)
                files[name] = stream.read() if stream else b""
                clusters.add(cluster)
    except (tarfile.TarError, OSError, EOFError, ValueError, OverflowError) as error:
        raise make_bundle_error("no_tar", path=where, why=error) from error
    if len(clusters) != 1:
        raise make_bundle_error("no_tar", path=where, why="it does not contain exactly one folder")

    bundle = Bundle(clusters.pop(), files)
    try:
        same = pack_tar(Bundle(bundle.cluster, sort_bundle_files(files))) == data
    except ValueError:
        same = False
    if not same:
        raise make_bundle_error("not_canonical", path=where)
    return bundle
