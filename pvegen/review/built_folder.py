"""The description that a folder of scripts was built of, found by the digest that its manifest has.

Scripts and manifest hold no path of the desk that built them, so the description is
looked for: in the folder of the call and in those right below it.
"""

from __future__ import annotations

import hashlib
from pathlib import Path
from typing import NamedTuple

from pvegen import textfile
from pvegen.catalogue import make_user_error
from pvegen.describe.load import LoadResult, load_description
from pvegen.output.manifest import MANIFEST, Manifest, hash_description, parse_manifest
from pvegen.targets import Targets

_MOST = 200


class BuiltFolder(NamedTuple):
    """A folder of scripts: where it is, and what its manifest says."""

    place: Path
    manifest: Manifest

    def get_recorded_checksum(self, file: str) -> str:
        """The digest that a script had when it was built; "" for no script of this folder."""
        return self.manifest.digests.get(file, "")

    def is_unmodified(self, file: str) -> bool:
        """Whether a script has the digest that the manifest says."""
        return hashlib.sha256((self.place / file).read_bytes()).hexdigest() == self.get_recorded_checksum(file)


def open_built_folder(place: Path) -> BuiltFolder:
    """What a folder's manifest says; Refused where there is none that a build made."""
    path = place / MANIFEST
    try:
        return BuiltFolder(place, parse_manifest(textfile.read_text_file(str(path))))
    except FileNotFoundError as error:
        raise make_user_error("review", "not_beside", path=path) from error
    except (OSError, ValueError) as error:
        raise make_user_error("review", "no_manifest", path=path, why=error) from error


def find_source_description(folder: BuiltFolder, stated: str | None, targets: Targets) -> LoadResult:
    """The description that a folder was built of, or one that was named; Refused where none fits.

    One that has the cluster's name and says something else by now is taken where none
    says the same; whoever asks compares the scripts.
    """
    if stated is not None:
        return load_description(stated, targets)
    of_name = []
    for path in _list_candidate_descriptions():
        loaded = load_description(path, targets)
        if loaded.view is None or loaded.view.description.cluster.name != folder.manifest.cluster:
            continue
        if hash_description(loaded.view) == folder.manifest.digest:
            return loaded
        of_name.append(loaded)
    if len(of_name) == 1:
        return of_name[0]
    text = "several_descriptions" if of_name else "no_description"
    raise make_user_error(
        "review", text, cluster=folder.manifest.cluster, files=", ".join(one.source.name for one in of_name)
    )


def _list_candidate_descriptions() -> list[str]:
    """The files here and right below that could be descriptions."""
    here = Path()
    found = sorted(here.glob("*.toml")) + sorted(here.glob("*/*.toml"))
    return [str(path) for path in found if _looks_like_description(path)][:_MOST]


def _looks_like_description(path: Path) -> bool:
    """Whether a file has what every description has; most others need not be read as TOML."""
    try:
        text = textfile.normalize_text_bytes(path.read_bytes()) if path.is_file() else b""
    except OSError:
        return False
    return b"cluster" in text and b"node" in text and b"format" in text and path.name != MANIFEST
