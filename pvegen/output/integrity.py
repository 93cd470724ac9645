"""Checks a cluster's output folder without its description, such as the folder that a renamed cluster leaves behind.

A script such as pve1.sh is also stored in parts: it is the concatenation of the files that parts/pve1.list names. A
pull request shows the manifest, the nodes' own parts, and the checksum of the shared parts in parts/VERSION. It
collapses the other code, so an edit there could go unnoticed. Each collapsed file must therefore match the visible
ones.
"""

import hashlib
from collections.abc import Mapping

from pvegen.output import collapsed, parts
from pvegen.output.manifest import COMPLETE_MANIFEST, MANIFEST, SUMS, parse_manifest, select_manifest


def list_inconsistent_files(files: Mapping[str, bytes]) -> list[str]:
    """Returns the files that the folder's own manifest and parts do not account for.

    A missing file is not listed, because a build can keep the scripts out of git.
    """
    try:
        manifest = parse_manifest(files.get(select_manifest(files.__getitem__), b"").decode())
    except ValueError:
        return [MANIFEST]
    digests = manifest.digests
    nodes = {script.file: script.node for script in manifest.scripts}
    scripts_by_part_list = {f"{parts.PARTS}/{script.node}.list": script for script in manifest.scripts}
    # Builds before 0.4.0 have no parts, and collapse nothing.
    has_parts = any(name == parts.GITATTRIBUTES or parts.is_script_part_file(name) for name in files)

    def is_consistent(name: str, content: bytes) -> bool:
        if name in nodes and has_parts and content != parts.assemble_script(files, nodes[name]):
            return False
        if name in digests:
            return hashlib.sha256(content).hexdigest() == digests[name]

        script = scripts_by_part_list.get(name)
        if script and script.file not in files:
            # The script is kept out of git, so its parts must add up to its recorded checksum.
            assembled = parts.assemble_script(files, script.node)
            return assembled is not None and hashlib.sha256(assembled).hexdigest() == digests[script.file]

        if name == collapsed.VERSION:
            return content == collapsed.render_version_file(manifest.version, files)
        if name == parts.SHELLCHECKRC:
            return content == parts.SHELLCHECK_SETTINGS
        if name == parts.GITATTRIBUTES:
            return collapsed.is_built_gitattributes(content, nodes.values())
        return name in (MANIFEST, COMPLETE_MANIFEST, SUMS, parts.GITIGNORE) or parts.is_script_part_file(name)

    # A pull request shows these files, and git has no checksum of them.
    exempt = (collapsed.VERSION, *manifest.customized) if collapsed.commits_only_visible_files(files) else ()
    return [name for name, content in files.items() if name not in exempt and not is_consistent(name, content)]
