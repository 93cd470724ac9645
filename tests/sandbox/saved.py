"""The saved state of a node that is powered off: its disk and its node-specific installation files."""

import subprocess
from collections.abc import Mapping
from dataclasses import dataclass

# The attribute that records the origin of a copied file is valid only in the same overlay.
_TAR = ["tar", "--xattrs", "--xattrs-include=*", "--xattrs-exclude=trusted.overlay.origin", "--acls", "--numeric-owner"]
_PARTS = ["upper", "standin"]
"""The parts of a sandbox's disk that change. The lower layer is written again."""


@dataclass(frozen=True)
class Saved:
    """files is {path: (content, mode)} added to the fresh installation. disk is an archive of all later changes."""

    files: Mapping[str, tuple[bytes, int]]
    disk: bytes


def pack(directory: str) -> bytes:
    """Returns an archive of the disk at DIRECTORY, including removed and replaced directories, attributes and
    owners.
    """
    words = [*_TAR, "--warning=no-file-ignored", "-C", directory, "-cf", "-", *_PARTS]
    return subprocess.run(words, check=True, capture_output=True).stdout


def unpack(directory: str, disk: bytes) -> None:
    """Extracts the result of `pack` onto an unused disk."""
    subprocess.run([*_TAR, "-C", directory, "-xpf", "-"], input=disk, check=True, capture_output=True)
