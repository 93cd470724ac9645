"""Loads the baseline that `pvegen diff` compares a description with: a built folder or a git revision.

A built folder, such as dist/office (`place`), has the scripts and a manifest. The manifest stores the description that
they were built from (`stated`) and its checksum (`digest`). Each script is also stored in parts: the node's own code is
in parts/node-NAME.sh, and parts/VERSION identifies the code that all nodes share.
"""

import hashlib
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Literal, NamedTuple

from pvegen import __version__
from pvegen.comparison.built_folder import load_recorded_description, open_built_folder
from pvegen.comparison.committed_folder import CommittedFolder
from pvegen.comparison.new_warnings import list_recorded_warnings
from pvegen.comparison.parts import PartChanges, compare_script_parts
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.messages.catalogue import escape_unprintable, make_user_error
from pvegen.messages.diagnostic import Diagnostic
from pvegen.output import reviewed
from pvegen.output.collapsed import VERSION, commits_only_visible_files, list_shared_parts, render_version_file
from pvegen.output.folder import read_built_files
from pvegen.output.manifest import MANIFEST, Manifest, hash_description, parse_manifest
from pvegen.output.parts import PARTS, assemble_script, split_scripts_into_part_files
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.support import textfile
from pvegen.support.git import read_committed_folder, run_git
from pvegen.targets import Targets


class CodeChanges(NamedTuple):
    """How the scripts of an earlier build differ from what this pvegen builds from the same description.

    `version` is the pvegen version of the earlier build. `scripts` are the files that differ, such as "pve1.sh".
    `parts` says whether their shared code or their node-specific code differs.
    """

    version: str
    scripts: tuple[str, ...]
    parts: PartChanges


class Baseline(NamedTuple):
    """The earlier state of a cluster, with which `pvegen diff` compares the current description.

    - `name`: shown to the user.
    - `view`: the earlier description with its derived values, or None if it did not exist yet.
    - `kind`: where it was loaded from.
    - `code`: how its built scripts differ from a fresh build, or None if there are none to compare.
    - `plans`: the planned steps of each node's script, if known.
    - `warnings`: those of the earlier description.
    """

    name: str
    view: View | None
    kind: Literal["file", "folder", "revision"] = "file"
    code: CodeChanges | None = None
    plans: tuple[Script, ...] = ()
    warnings: Sequence[Diagnostic] = ()


def load_built_baseline(place: Path, targets: Targets, renderer: Renderer) -> Baseline:
    """Loads the description that a cluster's folder was built from. Raises UserError if the manifest lacks it."""
    manifest = open_built_folder(place).manifest
    values = {"path": place, "version": manifest.version}
    if manifest.stated is None:
        raise make_user_error("review", "not_stated", **values)
    view = load_recorded_description(manifest, targets)
    if view is None:
        raise make_user_error("review", "unknown_state", **values)
    if hash_description(view) != manifest.digest and manifest.version == __version__:
        raise make_user_error("review", "edited_manifest", **values)

    plans = plan_node_scripts(view, targets.load(view.description.cluster.target))
    files = read_built_files(place)
    code = _compare_scripts_with_fresh_build(manifest, files, plans, renderer)
    warnings = list_recorded_warnings(view, targets)
    return Baseline(escape_unprintable(str(place)), view, "folder", code, tuple(plans), warnings)


class CommittedBuild(NamedTuple):
    """A cluster's built folder at a git revision. `view` is the description that it records, if that is readable."""

    place: Path
    manifest: Manifest
    files: Mapping[str, bytes]
    view: View | None

    def compare_scripts(
        self, described: View, plans: Sequence[Script], targets: Targets, renderer: Renderer
    ) -> CodeChanges:
        """Compares its scripts with what this pvegen builds. `plans` are those of the description at that revision."""
        # The committed build may be older than the committed description.
        if self.view and hash_description(self.view) != hash_description(described):
            plans = plan_node_scripts(self.view, targets.load(self.view.description.cluster.target))
        return _compare_scripts_with_fresh_build(self.manifest, self.files, plans, renderer)


def find_committed_build(
    cluster: str, outputs: Iterable[Path], revision: str, targets: Targets
) -> CommittedBuild | None:
    """Returns a cluster's build at a git revision, or None if none of the folders `outputs` has one."""
    places = []
    for output in outputs:
        places.append(output / cluster)
        if output.name == cluster:
            places.append(output)

    for place in places:
        try:
            files = read_committed_folder(place, revision)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise make_user_error("review", "unreadable_revision", what=f"{revision}:{place}", why=error) from error
        try:
            manifest = parse_manifest(textfile.decode_text(files[MANIFEST]))
        except KeyError, ValueError:
            continue
        return CommittedBuild(place, manifest, files, load_recorded_description(manifest, targets))
    return None


def _compare_scripts_with_fresh_build(
    manifest: Manifest, files: Mapping[str, bytes], plans: Sequence[Script], renderer: Renderer
) -> CodeChanges:
    """Compares the scripts of an earlier build with what this pvegen version renders from the same description.

    Scripts that are stored only in split form are assembled first.
    """
    scripts = [renderer.render_script(plan) for plan in plans]
    # If git gets only the reviewed files, the complete scripts can be left from another build.
    if commits_only_visible_files(files):
        return _compare_reviewed_files(manifest, files, scripts, plans if renderer.has_custom_snippets else None)
    checksums = manifest.digests

    old_texts, new_texts, differing = {}, {}, []
    for script in scripts:
        name = f"{script.node}.sh"
        new_texts[name] = script.text
        old_content = files.get(name) or assemble_script(files, script.node)
        if old_content:
            old_texts[name] = textfile.normalize_text_bytes(old_content).decode(errors="replace")
        if checksums.get(name) != hashlib.sha256(new_texts[name].encode()).hexdigest():
            differing.append(name)

    if VERSION in files and not old_texts:
        new_files = split_scripts_into_part_files(scripts)
        parts = _compare_visible_parts(files, new_files | {VERSION: render_version_file(__version__, new_files)})
    else:
        parts = compare_script_parts(old_texts, new_texts)
    return CodeChanges(manifest.version, tuple(differing), parts)


def _compare_reviewed_files(
    manifest: Manifest,
    files: Mapping[str, bytes],
    scripts: Sequence[RenderedScript],
    custom_plans: Sequence[Script] | None,
) -> CodeChanges:
    """Compares the files that `commit_scripts = false` commits. `custom_plans` is None without custom snippets."""
    new_files = split_scripts_into_part_files(scripts)
    customized = reviewed.list_customized_parts(new_files, custom_plans) if custom_plans else []
    new_files[VERSION] = reviewed.render_version_file()

    parts = _compare_visible_parts(files, new_files, list_shared_parts(manifest.customized), customized)
    differing = parts.node_parts if parts.old == parts.new else tuple(f"{script.node}.sh" for script in scripts)
    return CodeChanges(manifest.version, differing, parts)


def _compare_visible_parts(
    old_files: Mapping[str, bytes],
    new_files: Mapping[str, bytes],
    old_customized: Iterable[str] = (),
    new_customized: Iterable[str] = (),
) -> PartChanges:
    """Compares two builds by the nodes' own parts, parts/VERSION, and the shared parts with the site's text.

    This is for a repository that lacks the other shared code. A checksum cannot show which functions have changed, so
    the result assumes that those which modify a node are among them.
    """

    def read(files: Mapping[str, bytes], name: str) -> bytes:
        return textfile.normalize_text_bytes(files.get(name, b""))

    def hash_shared_code(files: Mapping[str, bytes], customized: Iterable[str]) -> str:
        return hashlib.sha256(b"".join(read(files, name) for name in (VERSION, *customized))).hexdigest()

    old, new = hash_shared_code(old_files, old_customized), hash_shared_code(new_files, new_customized)
    prefix = f"{PARTS}/node-"
    changed = [name for name in new_files if name.startswith(prefix) and read(old_files, name) != new_files[name]]
    node_parts = tuple(sorted(name.removeprefix(prefix) for name in changed))
    return PartChanges(old, new, is_state_changing_code_changed=old != new, chapters=(), node_parts=node_parts)


def load_description_at_revision(path: str, revision: str, targets: Targets) -> LoadResult | None:
    """Loads a description and its source files from a git revision, or returns None if the file did not exist there.

    Raises UserError if the revision does not exist.
    """
    place = Path(path)
    shown = _run_git_in_parent_folder(place, "show", "--end-of-options", f"{revision}:./{place.name}")
    if shown.returncode == 0:
        read_source = CommittedFolder(place.parent, revision).read_file
        return load_description_text(f"{revision}:{path}", shown.stdout, targets, read_source, as_baseline=True)

    # git also fails if it cannot read the file, so only a listing shows that there is none.
    listing = _run_git_in_parent_folder(place, "ls-tree", "--end-of-options", revision, place.name)
    if listing.returncode == 0 and not listing.stdout:
        return None
    why = shown.stderr.decode(errors="replace").strip().split("\n")[0]
    raise make_user_error("review", "no_revision", what=f"{revision}:{path}", why=why)


def _run_git_in_parent_folder(place: Path, *arguments: str) -> subprocess.CompletedProcess[bytes]:
    """Runs git in the folder that contains a file. Raises UserError if git cannot be run."""
    try:
        return run_git(place.parent, *arguments)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise make_user_error("review", "no_git", why=error) from error
