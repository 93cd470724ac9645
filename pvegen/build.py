"""Views to folders of node scripts: plan, render, lint, manifest, write."""

from __future__ import annotations

import hashlib
import sys
from collections import deque
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import TextIO

from pvegen import catalogue, output
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.diagnostic import VerbatimText
from pvegen.errors import EXIT_CHANGES, InternalError, UserError
from pvegen.output import Difference, Folder, manifest
from pvegen.output.manifest import MANIFEST, SUMS
from pvegen.plan import plan_scripts
from pvegen.plan.auxiliary import plan_auxiliary_scripts
from pvegen.plan.update import plan_update_script
from pvegen.shell.render import RenderedScript, Renderer
from pvegen.targets import Targets, get_builtin_targets

told, refused = partial(catalogue.format_message, "build"), partial(catalogue.make_user_error, "build")
"""The build's own messages."""
# Findings of ShellCheck that are followed back to the description; each takes some seconds.
_TRACED = 3


def build_clusters(
    views: list[View],
    place: Path,
    *,
    check: bool,
    lint: bool,
    snippets: Path | None,
    said: TextIO | None = None,
    targets: Targets | None = None,
    diff: bool = False,
) -> int:
    """Build all views into `place`, or with `check` compare it; the exit status.

    snippets: a folder of a site's own snippets, or None; said: where to say what was
    made or is stale, by default standard output; targets: those there are, by default
    pvegen's own; diff: `check` shows how each stale file differs. Raises Refused where
    something stands in the way or a site's snippet is wrong, InternalError where one of
    ours is.
    """
    if snippets is not None:
        _validate_snippets_folder(snippets)
    folders: list[Folder] = []
    scripts = _render_clusters(views, snippets, targets or get_builtin_targets(), folders)
    if lint:
        _lint_scripts(views, scripts, snippets, targets or get_builtin_targets())
    else:
        deque(scripts, maxlen=0)
    if check:
        return _report_stale_files(place, folders, said, diff=diff)
    output.write_folders(place, folders)
    for view, folder in zip(views, folders, strict=True):
        _print_build_summary(place / folder.name, view, folder, said)
    return 0


def _validate_snippets_folder(snippets: Path) -> None:
    """Whether a site's folder is one of snippets, and pvegen makes use of each; Refused where not."""
    if not snippets.is_dir():
        raise refused("no_snippets", path=snippets)
    from pvegen.shell.site import find_unused_snippets

    if found := "\n".join(f"  {fault}" for fault in find_unused_snippets(snippets)):
        raise refused("unused", path=snippets, files=VerbatimText(found))


def _render_clusters(
    views: list[View], site: Path | None, targets: Targets, folders: list[Folder]
) -> Iterator[RenderedScript]:
    """All scripts, cluster by cluster; folders: where the folder of each goes."""
    renderer = Renderer(site)
    for view in views:
        folder, scripts = _render_cluster(view, targets, renderer)
        folders.append(folder)
        yield from scripts


def _render_cluster(view: View, targets: Targets, renderer: Renderer) -> tuple[Folder, list[RenderedScript]]:
    """The folder of one cluster, and the scripts in it."""
    from pvegen.runbook import render_runbook

    target = targets.load(view.description.cluster.target)
    scripts = plan_scripts(view, target)
    rendered = [renderer.render_script(script) for script in scripts]
    files = {f"{script.node}.sh": script.text.encode() for script in rendered}
    digests = _compute_checksums(files)
    texts = render_runbook(view, target, scripts, rendered, digests, renderer)
    others = plan_auxiliary_scripts(view) | plan_update_script(view, targets)
    texts |= {name: renderer.render_auxiliary_script(name, values) for name, values in others.items()}
    runbook = {name: text.encode() for name, text in texts.items()}
    digests |= _compute_checksums(runbook)
    files |= runbook | {MANIFEST: manifest.render_manifest(view, digests, list(runbook)).encode()}
    return Folder(view.description.cluster.name, files | {SUMS: manifest.format_sha256sums(digests)}), rendered


def _compute_checksums(files: dict[str, bytes]) -> dict[str, str]:
    """The SHA-256 of each file."""
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


def _lint_scripts(views: list[View], scripts: Iterator[RenderedScript], site: Path | None, targets: Targets) -> None:
    """Raise Refused or InternalError where ShellCheck finds something, with the keys that each finding comes from."""
    from pvegen.shell.lint import LintError, lint_scripts

    try:
        findings = lint_scripts(scripts)
    except LintError as error:
        raise UserError(str(error)) from error
    if not findings:
        return
    from pvegen.review.trace import format_finding_sources

    listed = "\n".join(
        f"{one}{format_finding_sources(views, one.node, one.line, site, targets)}" for one in findings[:_TRACED]
    )
    listed += "".join(f"\n{one}" for one in findings[_TRACED:])
    if site is not None and any((site / finding.snippet).exists() for finding in findings):
        raise refused("findings", findings=VerbatimText(listed))
    raise InternalError(f"ShellCheck finds faults in what was built:\n{listed}")


def _report_stale_files(place: Path, folders: list[Folder], said: TextIO | None, *, diff: bool) -> int:
    """Name what is stale, or show how it differs; the exit status.

    Several descriptions are taken for all that the folder is made of: the folder of
    another cluster is stale then. Of one description's it is only said that it is there.
    """
    stale = False
    with output.lock_for_reading(place):
        output.reject_foreign_files(place, folders)
        different = list(output.find_stale_files(place, folders))
        others = output.find_other_cluster_folders(place, folders)
    for one in different:
        stale = True
        lines = one.format_unified_diff() if diff else [told(_classify_difference(one), path=one.path)]
        print(*lines, sep="\n", file=said, flush=True)
    if others:
        whole = len(folders) > 1
        stale = stale or whole
        print(told("left" if whole else "others", folders=", ".join(others)), file=sys.stderr)
    if stale:
        print(told("stale" if diff else "stale_named", path=place), file=sys.stderr)
        return EXIT_CHANGES
    print(told("current", path=place), file=said)
    return 0


def _classify_difference(one: Difference) -> str:
    """The message that says how a file is stale."""
    return "missing" if one.old is None else "left_over" if one.new is None else "differs"


def _print_build_summary(place: Path, view: View, folder: Folder, said: TextIO | None) -> None:
    """What was made there, and what to do next."""
    print(told("made" if len(view.nodes) > 1 else "made_local", path=place, count=len(view.nodes)), file=said)
    order = sort_nodes_in_run_order(view.nodes)
    width = max(len(node.name) for node in order) + len(".sh")
    for node in order:
        role = told("joins", member=node.member) if node.member else told("creates" if view.is_cluster else "local")
        print(f"  {node.name + '.sh':<{width}}  {role}", file=said)
    first = f"{order[0].name}.sh"
    lines = folder.files[first].decode().split("\n")
    shared = (number for number, line in enumerate(lines) if line.startswith(("# CHAPTER ", "# RUNTIME ")))
    own = next(shared, len(lines) - 1)
    text = "next" if view.is_cluster else "next_local"
    print(told(text, first=first, own=own, shared=len(lines) - 1 - own), file=said)
