"""Reads what the previous build has recorded in a cluster's folder, even during a merge conflict.

Two branches that were both built can conflict in manifest.toml and in the nodes' own parts. A new build resolves that,
and must then respect what either branch has recorded: its files, its custom snippets and its pvegen version.
"""

import contextlib
from pathlib import Path
from typing import NamedTuple

from pvegen import __version__
from pvegen.messages import catalogue
from pvegen.output.folder import read_built_file
from pvegen.output.manifest import MANIFEST, Manifest, parse_manifest
from pvegen.output.parts import get_own_part_name
from pvegen.output.uncommitted import is_unmerged
from pvegen.support import textfile
from pvegen.support.conflicts import list_conflict_sides
from pvegen.support.versions import parse_version


class PreviousBuild(NamedTuple):
    """A cluster's folder before a build. It has one manifest, none if that is unreadable, or two in a conflict."""

    place: Path
    manifests: list[Manifest]
    has_conflict: bool

    @property
    def snippets(self) -> list[str]:
        """The custom snippets that it has used."""
        return sorted({*manifest.snippets for manifest in self.manifests})

    @property
    def version(self) -> str:
        """The newest pvegen version that has built it, or the running one if that is unknown."""
        versions = [manifest.version for manifest in self.manifests if parse_version(manifest.version)]
        return max(versions, key=parse_version, default=__version__)

    @property
    def is_newer(self) -> bool:
        """Whether the running pvegen would downgrade its scripts."""
        return parse_version(self.version) > parse_version(__version__)

    def format_version_notice(self) -> str:
        """Returns a message that names both pvegen versions, or "" if they are equal."""
        if self.version == __version__:
            return ""
        key = "built_by_newer" if self.is_newer else "built_by_older"
        return catalogue.format_message("build", key, path=self.place, version=self.version, this=__version__)


def read_previous_build(place: Path) -> PreviousBuild:
    """Reads a cluster's folder, which need not exist."""
    texts = read_manifest_texts(place)
    manifests = []
    for text in texts:
        with contextlib.suppress(ValueError):
            manifests.append(parse_manifest(text))
    return PreviousBuild(place, manifests, has_conflict=len(texts) > 1 or _has_conflict_in_own_parts(place))


def _has_conflict_in_own_parts(place: Path) -> bool:
    """Git must confirm the markers, because a part can also have them in the user's own text."""
    with contextlib.suppress(OSError):
        marked = [path for path in place.glob(get_own_part_name("*")) if b"\n<<<<<<<" in read_built_file(path)]
        return any(map(is_unmerged, marked))
    return False


def read_manifest_texts(place: Path) -> list[str]:
    """Returns the text of a folder's manifest, both texts if it has a merge conflict, or none if it is unreadable."""
    try:
        text = textfile.read_text_file(str(place / MANIFEST))
    except OSError, ValueError:
        return []
    return list_conflict_sides(text) or [text]
