"""Builds a folder of node scripts for each description: plans, renders, lints and writes them.

A `View` is a checked description with its derived values. `site` and `snippets` are the user's folder of custom script
templates. For code review, each script is also written in parts: see output/parts.py and output/collapsed.py.

A part holds either one node's own code or shared code, such as an optional shell module (a chapter). An object is
dropped if the previous build's description had it, and the new one does not.
"""

from __future__ import annotations

import hashlib
import shlex
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import TextIO

from pvegen import __version__, output
from pvegen.comparison.built_folder import load_recorded_description, open_built_folder
from pvegen.compose import plan_node_scripts
from pvegen.compose.all_nodes import plan_all_nodes_script
from pvegen.compose.auxiliary import plan_auxiliary_scripts
from pvegen.compose.installation import plan_installation_script
from pvegen.compose.update import plan_update_script
from pvegen.describe.derivation.views import View
from pvegen.messages import catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.messages.errors import EXIT_CHANGES, InternalError, UserError
from pvegen.output import collapsed, manifest, ownership, parts, staleness, uncommitted
from pvegen.output.folder import Folder
from pvegen.output.manifest import MANIFEST, SUMS
from pvegen.output.staleness import Difference
from pvegen.script import site_steps
from pvegen.shell import layout
from pvegen.shell.render import RenderedScript, Renderer
from pvegen.shell.snippets import list_snippet_files
from pvegen.tables.dropped_object import DroppedObject
from pvegen.targets import Targets, get_builtin_targets

_format = partial(catalogue.format_message, "build")
_make_error = partial(catalogue.make_user_error, "build")
# How many ShellCheck findings are traced back to the description. Each takes a few seconds.
_MAX_TRACED_FINDINGS = 3


def build_clusters(
    views: list[View],
    place: Path,
    *,
    check: bool,
    lint: bool,
    snippets: Path | None,
    stream: TextIO | None = None,
    targets: Targets | None = None,
    diff: bool = False,
    parts_only: bool = False,
    brief: bool = False,
) -> int:
    """Builds the node scripts of all clusters into the folder `place`, and returns the exit status.

    - `check`: only compare the result with the existing files.
    - `diff`: with `check`, show how each stale file differs.
    - `snippets`: a folder of custom script templates.
    - `stream`: receives the summary; the default is standard output.
    - `parts_only`: keep the assembled scripts out of git, so that only their parts are committed. It takes
      precedence over `commit_scripts`.
    - `brief`: a plan follows, so print only warnings.

    Raises UserError for a problem that the user can fix, and InternalError for a broken built-in snippet.
    """
    if snippets is not None:
        _validate_snippets_folder(snippets)
    targets = targets or get_builtin_targets()

    # Rendering is lazy, so that ShellCheck runs meanwhile. `folders` is complete once `scripts` is exhausted.
    folders: list[Folder] = []
    scripts = _render_clusters(views, snippets, targets, folders, parts_only=parts_only)
    if lint:
        _lint_scripts(views, scripts, snippets, targets)
    else:
        for _ in scripts:
            pass

    for folder in folders:
        _warn_of_dropped_snippets(place / folder.name, _list_custom_snippets(snippets))
    if check:
        return _report_stale_files(place, folders, stream, diff=diff)

    if brief:
        output.write_folders(place, folders)
    else:
        dropped_by_cluster = [list_dropped_since_build(place, view, targets) for view in views]
        output.write_folders(place, folders)
        for view, dropped, folder in zip(views, dropped_by_cluster, folders, strict=True):
            _print_build_summary(place / folder.name, view, dropped, stream)
    _report_wrongly_tracked_files(place, folders)
    return 0


def list_dropped_since_build(place: Path, view: View, targets: Targets) -> list[DroppedObject]:
    """Returns the entries and options that only the cluster's present build in the folder `place` has."""
    try:
        previous = open_built_folder(place / view.description.cluster.name).manifest
    except UserError:
        return []
    if previous.digest == manifest.hash_description(view):
        return []
    old_view = load_recorded_description(previous, targets)
    if not old_view:
        return []

    from pvegen.comparison.deleted_keys import list_deleted_keys
    from pvegen.comparison.leftovers import list_dropped_entries

    return [*list_dropped_entries(old_view, view, targets), *list_deleted_keys(old_view, view)]


def _validate_snippets_folder(snippets: Path) -> None:
    """Raises UserError if the custom snippets folder is missing or contains files that pvegen would not use."""
    if not snippets.is_dir():
        raise _make_error("no_snippets", path=snippets)
    from pvegen.shell.site import find_unused_snippets

    if faults := find_unused_snippets(snippets):
        listing = "\n".join(f"  {fault}" for fault in faults)
        raise _make_error("unused", path=snippets, files=VerbatimText(listing))


def _list_custom_snippets(site: Path | None) -> list[str]:
    return sorted(list_snippet_files(str(site))) if site else []


def _warn_of_dropped_snippets(place: Path, snippets: list[str]) -> None:
    """Prints a warning if the build in a cluster's folder has used custom snippets other than these."""
    try:
        previous = open_built_folder(place).manifest.snippets
    except UserError:
        return
    if dropped := [name for name in previous if name not in snippets]:
        print(_format("dropped_snippets", path=place, files=", ".join(dropped)), file=sys.stderr)


def _render_clusters(
    views: list[View], site: Path | None, targets: Targets, folders: list[Folder], *, parts_only: bool
) -> Iterator[RenderedScript]:
    """Renders all clusters, and yields each node script once it is ready.

    Each cluster's output files are also appended to the list `folders`.
    """
    renderer = Renderer(site)
    for view in views:
        folder, scripts = _render_cluster(view, targets, renderer, _list_custom_snippets(site))
        folder = _add_parts(folder, scripts)
        customized = _list_customized_files(folder, view, targets) if site else []
        folders.append(_add_git_files(folder, view, customized, parts_only=parts_only))
        yield from scripts


def _render_cluster(
    view: View, targets: Targets, renderer: Renderer, snippets: list[str]
) -> tuple[Folder, list[RenderedScript]]:
    """Renders all output files of one cluster in memory, and returns (the output folder, the node scripts)."""
    from pvegen.runbook import render_runbook

    target = targets.load(view.description.cluster.target)
    scripts = plan_node_scripts(view, target)
    rendered = [renderer.render_script(script) for script in scripts]
    files = {f"{script.node}.sh": script.text.encode() for script in rendered}
    digests = _compute_checksums(files)

    texts = render_runbook(view, target, scripts, rendered, digests, renderer)
    texts |= _render_helper_scripts(view, targets, renderer)
    other_files = {name: text.encode() for name, text in texts.items()}
    files |= other_files
    digests |= _compute_checksums(other_files)

    files[MANIFEST] = manifest.render_manifest(view, digests, list(other_files), snippets).encode()
    files[SUMS] = manifest.format_sha256sums(digests)
    return Folder(view.description.cluster.name, files), rendered


def _render_helper_scripts(view: View, targets: Targets, renderer: Renderer) -> dict[str, str]:
    helpers = plan_all_nodes_script(view) | plan_auxiliary_scripts(view) | plan_update_script(view, targets)
    helpers |= plan_installation_script(view, targets.load(view.description.cluster.target))
    return {name: renderer.render_auxiliary_script(name, values) for name, values in helpers.items()}


def _add_parts(folder: Folder, scripts: list[RenderedScript]) -> Folder:
    """Adds the parts of the node scripts to a cluster's output, and the version and checksum of the shared ones."""
    files = folder.files | parts.split_scripts_into_part_files(scripts)
    for script in scripts:
        if parts.assemble_script(files, script.node) != files[f"{script.node}.sh"]:
            raise InternalError(f"{script.node}.sh is not the concatenation of its parts")
    return folder._replace(files=files | {collapsed.VERSION: collapsed.render_version_file(__version__, files)})


def _list_customized_files(folder: Folder, view: View, targets: Targets) -> list[str]:
    """Returns the shared parts and helper scripts that pvegen would not build without the custom snippets."""
    renderer, target = Renderer(), targets.load(view.description.cluster.target)
    scripts = [renderer.render_script(script) for script in plan_node_scripts(view, target)]
    helpers = _render_helper_scripts(view, targets, renderer)

    builtin_contents = set(parts.split_scripts_into_part_files(scripts).values())
    builtin_contents |= {text.encode() for text in helpers.values()}
    # A custom step can call a chapter that no built-in step of these scripts needs.
    builtin_contents |= {chapter.text.encode() for script in scripts for chapter in script.runtime.chapters}

    shared_files = [*collapsed.list_shared_parts(folder.files), *helpers]
    return [name for name in shared_files if folder.files[name] not in builtin_contents]


def _add_git_files(folder: Folder, view: View, customized: list[str], *, parts_only: bool) -> Folder:
    """Adds .gitattributes to a cluster's output, and .gitignore unless all files are committed."""
    nodes = [node.name for node in view.nodes]
    if view.description.cluster.commit_scripts is False and not parts_only:
        hidden = {name: folder.files[name] for name in collapsed.list_hidden_files(folder.files, nodes, customized)}
        git_files = {parts.GITATTRIBUTES: collapsed.SHOW_EVERYTHING, parts.GITIGNORE: uncommitted.render_record(hidden)}
        return Folder(folder.name, folder.files | git_files, ignored=(*hidden, parts.GITIGNORE))

    files = folder.files | {parts.GITATTRIBUTES: collapsed.render_gitattributes(nodes, customized)}
    if not parts_only:
        return Folder(folder.name, files)
    files[parts.GITIGNORE] = collapsed.render_gitignore(nodes)
    return Folder(folder.name, files, ignored=tuple(collapsed.list_repeating_files(nodes)))


def _compute_checksums(files: dict[str, bytes]) -> dict[str, str]:
    """Returns the SHA-256 of each file."""
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


def _lint_scripts(views: list[View], scripts: Iterator[RenderedScript], site: Path | None, targets: Targets) -> None:
    """Runs ShellCheck. Findings raise UserError if a custom snippet is involved, and InternalError otherwise."""
    from pvegen.shell.lint import LintError, lint_scripts

    try:
        findings = lint_scripts(scripts)
    except LintError as error:
        raise UserError(str(error)) from error
    if not findings:
        return

    # A syntax error in a step's script also causes findings in the lines around it.
    step_findings = [str(finding) for finding in findings if layout.get_stem(finding.snippet) == site_steps.SNIPPET]
    if step_findings:
        raise _make_error("step_findings", findings=VerbatimText("\n".join(dict.fromkeys(step_findings))))

    from pvegen.comparison.trace import format_settings_behind_lint_finding

    lines = [str(finding) for finding in findings]
    for index, finding in enumerate(findings[:_MAX_TRACED_FINDINGS]):
        lines[index] += format_settings_behind_lint_finding(views, finding.node, finding.line, site, targets)
    listed = "\n".join(lines)

    if site is not None and any((site / finding.snippet).exists() for finding in findings):
        raise _make_error("findings", findings=VerbatimText(listed))
    raise InternalError(f"ShellCheck found errors in the built scripts:\n{listed}")


def _report_stale_files(place: Path, folders: list[Folder], stream: TextIO | None, *, diff: bool) -> int:
    """Prints which output files differ from a fresh build, and returns the exit status.

    If several cluster descriptions are given, the output of any other cluster counts as stale. If only one is given,
    other clusters are compared only with their own manifests and parts.
    """
    with output.lock_for_reading(place):
        output.reject_files_not_from_build(place, folders)
        stale_files = list(staleness.find_stale_files(place, folders))
        other_clusters = ownership.find_other_cluster_folders(place, folders)
        edited = [path for other in other_clusters for path in ownership.find_edited_files(Path(other))]

    differences = [stale for stale in stale_files if not stale.is_local]
    for stale in differences:
        lines = stale.format_unified_diff() if diff else [_format(_classify_stale_file(stale), path=stale.path)]
        print(*lines, sep="\n", file=stream, flush=True)
    for path in edited:
        print(_format("edited", path=path), file=stream, flush=True)
    has_all_descriptions = len(folders) > 1
    if other_clusters:
        print(_format("left" if has_all_descriptions else "others", folders=", ".join(other_clusters)), file=sys.stderr)
    if any(map(_is_left_from_parts_only, differences)):
        print(_format("built_parts_only"), file=sys.stderr)

    if differences or (other_clusters and has_all_descriptions):
        print(_format("stale" if diff else "stale_named", path=place), file=sys.stderr)
        return EXIT_CHANGES
    if edited:
        print(_format("edited_do"), file=sys.stderr)
        return EXIT_CHANGES
    has_wrongly_tracked_files = _report_wrongly_tracked_files(place, folders)
    if has_wrongly_tracked_files:
        return EXIT_CHANGES

    needs_build = any(stale.path.name != parts.GITIGNORE for stale in stale_files)
    print(_format("current_in_git" if needs_build else "current", path=place), file=stream)
    return 0


def _is_left_from_parts_only(stale: Difference) -> bool:
    """Returns whether a stale file is the .gitignore of --parts-only, and this build lacks that option."""
    had_option = (stale.old or b"").startswith(parts.GIT_FILE_HEADER.rstrip())
    has_option = (stale.new or b"").startswith(parts.GIT_FILE_HEADER)
    return stale.path.name == parts.GITIGNORE and had_option and not has_option


def _report_wrongly_tracked_files(place: Path, folders: list[Folder]) -> bool:
    """Prints how to remove the files from git that `commit_scripts = false` excludes. Returns whether there are any."""
    has_any = False
    for folder in folders:
        if tracked := ownership.find_wrongly_tracked_files(place, folder):
            path = shlex.quote((place / folder.name).as_posix())
            print(_format("wrongly_tracked", path=path, file=tracked[0]), file=sys.stderr)
            has_any = True
    return has_any


def _classify_stale_file(stale: Difference) -> str:
    """Returns the key of the message that says whether a stale file is missing, obsolete or different."""
    if stale.old is None:
        return "missing"
    if stale.new is None:
        return "left_over"
    return "differs"


def _print_build_summary(place: Path, view: View, dropped: list[DroppedObject], stream: TextIO | None) -> None:
    """Prints what was built for a cluster, the next step, and the objects that its description no longer has."""
    print(_format("made" if len(view.nodes) > 1 else "made_local", path=place, count=len(view.nodes)), file=stream)
    print(_format("next", runbook=place / "RUNBOOK.md"), file=stream)
    if dropped:
        from pvegen.comparison.dropped_report import format_dropped_objects_as_text

        print("", format_dropped_objects_as_text(dropped), sep="\n", file=stream)
