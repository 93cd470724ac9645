"""Builds a folder of node scripts for each description: plans, renders, lints and writes them.

A `View` is a checked description with its derived values. `site` and `snippets` are the user's folder of custom script
templates. For code review, each script is also written in parts: see output/parts.py and output/collapsed.py.

A part holds either one node's own code or shared code, such as an optional shell module (a chapter). An object is
dropped if the previous build's description had it, and the new one does not.
"""

import hashlib
import shlex
import sys
from collections.abc import Callable, Iterator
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
from pvegen.messages.errors import InternalError, UserError
from pvegen.output import collapsed, manifest, parts, reviewed, uncommitted
from pvegen.output.check import CheckOptions, check_folders, explain_wrongly_tracked_files
from pvegen.output.folder import Folder
from pvegen.output.manifest import COMPLETE_MANIFEST, MANIFEST, SUMS
from pvegen.output.previous import PreviousBuild, read_previous_build
from pvegen.script import site_steps
from pvegen.shell import layout
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.shell.snippets import list_snippet_files
from pvegen.tables.dropped_object import DroppedObject
from pvegen.targets import Targets, get_builtin_targets
lazy from pvegen.comparison.deleted_keys import list_deleted_keys
lazy from pvegen.comparison.dropped_report import format_dropped_objects_as_text
lazy from pvegen.comparison.leftovers import list_dropped_entries
lazy from pvegen.comparison.trace import format_settings_behind_lint_finding
lazy from pvegen.runbook import render_runbook
lazy from pvegen.shell.lint import LintError, lint_scripts
lazy from pvegen.shell.site import find_misplaced_snippets, find_unused_snippets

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
    check_options: CheckOptions | None = None,
    parts_only: bool = False,
    brief: bool = False,
) -> int:
    """Builds the node scripts of all clusters into the folder `place`, and returns the exit status.

    - `check`: only compare the result with the existing files, as `check_options` says.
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

    previous_builds = [read_previous_build(place / folder.name) for folder in folders]
    for previous in previous_builds:
        _warn_of_dropped_snippets(previous, _list_custom_snippets(snippets))
    if check:
        return check_folders(place, folders, check_options or CheckOptions(), stream)

    if brief:
        output.write_folders(place, folders)
    else:
        dropped_by_cluster = [list_dropped_since_build(place, view, targets) for view in views]
        output.write_folders(place, folders)
        for view, dropped, folder in zip(views, dropped_by_cluster, folders, strict=True):
            _print_build_summary(place / folder.name, view, dropped, stream)
    for previous in previous_builds:
        _report_replaced_build(previous, brief=brief)
    for message in explain_wrongly_tracked_files(place, folders):
        print(message, file=sys.stderr)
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

    return [*list_dropped_entries(old_view, view, targets), *list_deleted_keys(old_view, view)]


def _validate_snippets_folder(snippets: Path) -> None:
    """Raises UserError if the custom snippets folder is missing or contains files that pvegen would not use.

    A snippet in an unknown subfolder gets a warning.
    """
    if not snippets.is_dir():
        raise _make_error("no_snippets", path=snippets)
    if faults := find_unused_snippets(snippets):
        listing = "\n".join(f"  {fault}" for fault in faults)
        raise _make_error("unused", path=snippets, files=VerbatimText(listing))
    for name, right_name in find_misplaced_snippets(snippets).items():
        print(_format("misplaced_snippet", path=snippets / name, right=snippets / right_name), file=sys.stderr)


def _list_custom_snippets(site: Path | None) -> list[str]:
    return sorted(list_snippet_files(str(site))) if site else []


def _warn_of_dropped_snippets(previous: PreviousBuild, snippets: list[str]) -> None:
    """Prints a warning if the previous build has used custom snippets other than these."""
    if dropped := [name for name in previous.snippets if name not in snippets]:
        print(_format("dropped_snippets", path=previous.place, files=", ".join(dropped)), file=sys.stderr)


def _report_replaced_build(previous: PreviousBuild, *, brief: bool) -> None:
    """Says if the replaced build was made by another pvegen version, or had a merge conflict."""
    if notice := previous.format_version_notice():
        print(notice, file=sys.stderr)
    if previous.has_conflict:
        # A declined `apply` puts the previous build back, with its conflict.
        key = "conflict" if brief else "conflict_resolved"
        print(_format(key, path=shlex.quote(previous.place.as_posix())), file=sys.stderr)


def _render_clusters(
    views: list[View], site: Path | None, targets: Targets, folders: list[Folder], *, parts_only: bool
) -> Iterator[RenderedScript]:
    """Renders all clusters, and yields each node script once it is ready.

    Each cluster's output files are also appended to the list `folders`.
    """
    renderer = Renderer(site)
    for view in views:
        files, scripts = _render_cluster(view, targets, renderer)
        part_files = _split_into_parts(scripts)
        customized = _list_customized_files(files | part_files, view, targets) if site else []

        digests = _compute_checksums(files)
        runbook = [name for name in files if name not in {f"{node.name}.sh" for node in view.nodes}]
        render_manifest = partial(manifest.render_manifest, view, runbook=runbook, snippets=_list_custom_snippets(site))
        files |= part_files | {SUMS: manifest.format_sha256sums(digests), parts.SHELLCHECKRC: parts.SHELLCHECK_SETTINGS}
        if view.description.cluster.commit_scripts is False and not parts_only:
            render_manifest = partial(render_manifest, customized=customized, targets=targets.hash_site_files())
            folders.append(_commit_reviewed_files(view, files, customized, digests, render_manifest))
        else:
            files[MANIFEST] = render_manifest(digests).encode()
            folders.append(_commit_all_parts(view, files, customized, parts_only=parts_only))
        yield from scripts


def _render_cluster(view: View, targets: Targets, renderer: Renderer) -> tuple[dict[str, bytes], list[RenderedScript]]:
    """Renders the scripts and the runbook of one cluster in memory, and returns (the files, the node scripts)."""
    target = targets.load(view.description.cluster.target)
    scripts = plan_node_scripts(view, target)
    rendered = [renderer.render_script(script) for script in scripts]
    files = {f"{script.node}.sh": script.text.encode() for script in rendered}

    texts = render_runbook(view, target, scripts, rendered, _compute_checksums(files), renderer)
    texts |= _render_helper_scripts(view, targets, renderer)
    return files | {name: text.encode() for name, text in texts.items()}, rendered


def _render_helper_scripts(view: View, targets: Targets, renderer: Renderer) -> dict[str, str]:
    helpers = plan_all_nodes_script(view) | plan_auxiliary_scripts(view) | plan_update_script(view, targets)
    helpers |= plan_installation_script(view, targets.load(view.description.cluster.target))
    return {name: renderer.render_auxiliary_script(name, values) for name, values in helpers.items()}


def _split_into_parts(scripts: list[RenderedScript]) -> dict[str, bytes]:
    """Returns the parts of the node scripts."""
    files = parts.split_scripts_into_part_files(scripts)
    for script in scripts:
        if parts.assemble_script(files, script.node) != script.text.encode():
            raise InternalError(f"{script.node}.sh is not the concatenation of its parts")
    return files


def _list_customized_files(files: dict[str, bytes], view: View, targets: Targets) -> list[str]:
    """Returns the shared parts and helper scripts that pvegen would not build without the custom snippets."""
    plans = plan_node_scripts(view, targets.load(view.description.cluster.target))
    helpers = _render_helper_scripts(view, targets, Renderer())
    customized_helpers = [name for name, text in helpers.items() if files[name] != text.encode()]
    return [*reviewed.list_customized_parts(files, plans), *customized_helpers]


def _commit_reviewed_files(
    view: View,
    files: dict[str, bytes],
    customized: list[str],
    digests: dict[str, str],
    render_manifest: Callable[..., str],
) -> Folder:
    """Returns a cluster's output for `commit_scripts = false`."""
    committed = reviewed.select_reviewed_files(files, (node.name for node in view.nodes), customized)
    committed[MANIFEST] = render_manifest(digests=None).encode()

    local = {name: content for name, content in files.items() if name not in committed}
    local[COMPLETE_MANIFEST] = render_manifest(digests, committed=_compute_checksums(committed)).encode()
    local[parts.GITIGNORE] = uncommitted.render_record(local)
    committed[parts.GITATTRIBUTES] = collapsed.ATTRIBUTES_WITHOUT_SCRIPTS
    return Folder(view.description.cluster.name, committed | local, ignored=tuple(local))


def _commit_all_parts(view: View, files: dict[str, bytes], customized: list[str], *, parts_only: bool) -> Folder:
    """Returns a cluster's output for a repository that has the shared code."""
    name, nodes = view.description.cluster.name, [node.name for node in view.nodes]
    files = files | {
        collapsed.VERSION: collapsed.render_version_file(__version__, files),
        parts.GITATTRIBUTES: collapsed.render_gitattributes(nodes, customized),
    }
    if not parts_only:
        return Folder(name, files)
    files[parts.GITIGNORE] = collapsed.render_gitignore(nodes)
    return Folder(name, files, ignored=tuple(collapsed.list_repeating_files(nodes)))


def _compute_checksums(files: dict[str, bytes]) -> dict[str, str]:
    """Returns the SHA-256 of each file."""
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


def _lint_scripts(views: list[View], scripts: Iterator[RenderedScript], site: Path | None, targets: Targets) -> None:
    """Runs ShellCheck. Findings raise UserError if a custom snippet is involved, and InternalError otherwise."""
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

    lines = [str(finding) for finding in findings]
    for index, finding in enumerate(findings[:_MAX_TRACED_FINDINGS]):
        lines[index] += format_settings_behind_lint_finding(views, finding.node, finding.line, site, targets)
    listed = "\n".join(lines)

    if site is not None and any((site / finding.snippet).exists() for finding in findings):
        raise _make_error("findings", findings=VerbatimText(listed))
    raise InternalError(f"ShellCheck found errors in the built scripts:\n{listed}")


def _print_build_summary(place: Path, view: View, dropped: list[DroppedObject], stream: TextIO | None) -> None:
    """Prints what was built for a cluster, the next step, and the objects that its description no longer has."""
    print(_format("made" if len(view.nodes) > 1 else "made_local", path=place, count=len(view.nodes)), file=stream)
    print(_format("next"), file=stream)
    if dropped:
        print("", format_dropped_objects_as_text(dropped), sep="\n", file=stream)
