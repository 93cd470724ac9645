"""Opens a built folder, and finds the description that it was built from.

Scripts and manifests contain no workstation paths. The description is therefore searched for by its checksum, in the
working directory and its direct subfolders.

A built folder is the output of `pvegen build` for one cluster, such as dist/office. Its manifest.toml has the checksum
of each file (`digests`), that of the description (`digest`), and a copy of the description's values (`stated`).
"""

import hashlib
from pathlib import Path
from typing import NamedTuple

from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.load import LoadResult, load_description
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.document.source import Source
from pvegen.messages.catalogue import make_user_error
from pvegen.output.folder import find_manifest, read_built_file
from pvegen.output.manifest import MANIFEST, Manifest, hash_description, parse_folder_manifest
from pvegen.support import textfile
from pvegen.targets import Targets

_MAX_CANDIDATES = 200


class BuiltFolder(NamedTuple):
    """The path of a cluster's built folder, and its parsed manifest."""

    place: Path
    manifest: Manifest

    def get_recorded_checksum(self, file: str) -> str:
        """Returns the checksum that the manifest records for a file, or "" if it does not list the file."""
        return self.manifest.digests.get(file, "")

    def is_unmodified(self, file: str) -> bool:
        """Returns whether a file still has the checksum that the manifest records."""
        return hashlib.sha256(read_built_file(self.place / file)).hexdigest() == self.get_recorded_checksum(file)


def open_built_folder(place: Path) -> BuiltFolder:
    """Reads the manifest of a built folder. Raises UserError if it is missing or invalid."""
    path = find_manifest(place)
    try:
        manifest = parse_folder_manifest(textfile.read_text_file(str(path)), place.as_posix())
    except FileNotFoundError as error:
        raise make_user_error("review", "not_beside", path=path) from error
    except (OSError, ValueError) as error:
        raise make_user_error("review", "no_manifest", path=path, why=error) from error
    if not manifest.has_checksums:
        manifest = manifest._replace(digest=hash_recorded_description(manifest))
    return BuiltFolder(place, manifest)


def hash_recorded_description(manifest: Manifest) -> str:
    """Returns today's checksum of the recorded description, or "". An earlier pvegen may have had other defaults."""
    converted = convert_to_description(Source(MANIFEST, text=""), manifest.stated or {})
    return "" if converted.diagnostics else hash_description(derive_cluster_settings(converted.description))


def load_recorded_description(manifest: Manifest, targets: Targets) -> View | None:
    """Returns the description that a manifest records, or None if it has none that this pvegen can use."""
    if manifest.stated is None:
        return None
    converted = convert_to_description(Source(MANIFEST, text=""), manifest.stated)
    if converted.diagnostics or converted.description.cluster.target not in targets.list_names():
        return None
    return derive_cluster_settings(converted.description)


def find_source_description(folder: BuiltFolder, stated: str | None, targets: Targets) -> LoadResult:
    """Finds and loads the cluster description from which a build folder was generated.

    `stated` is the description's path, if the user gave one. Otherwise the description is searched for by its checksum.
    If no checksum matches, the only description with the same cluster name is returned, and the caller must compare the
    scripts. Raises UserError if there is no unique match.
    """
    if stated is not None:
        return load_description(stated, targets, as_baseline=True)
    same_name = []
    for path in _list_candidate_descriptions():
        loaded = load_description(path, targets, as_baseline=True)
        if loaded.view is None or loaded.view.description.cluster.name != folder.manifest.cluster:
            continue
        if hash_description(loaded.view) == folder.manifest.digest:
            return loaded
        same_name.append(loaded)
    if len(same_name) == 1:
        return same_name[0]
    message = "several_descriptions" if same_name else "no_description"
    raise make_user_error(
        "review",
        message,
        cluster=folder.manifest.cluster,
        files=", ".join(candidate.source.name for candidate in same_name),
    )


def _list_candidate_descriptions() -> list[str]:
    """Returns the TOML files in the working directory and its direct subfolders that may be descriptions."""
    here = Path()
    found = sorted(here.glob("*.toml")) + sorted(here.glob("*/*.toml"))
    return [str(path) for path in found if looks_like_description(path)][:_MAX_CANDIDATES]


def looks_like_description(path: Path) -> bool:
    """Returns whether a TOML file may be a cluster description, using a quick text search instead of parsing it."""
    try:
        text = textfile.normalize_text_bytes(textfile.read_limited(path)) if path.is_file() else b""
    except OSError:
        return False
    has_nodes = b"node" in text or b"include" in text
    return b"cluster" in text and has_nodes and b"format" in text and path.name != MANIFEST
