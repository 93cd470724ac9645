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
from pvegen.describe.derive import View, order_of_running
from pvegen.errors import STALE, InternalError, Refused
from pvegen.mistakes import Sample
from pvegen.output import Difference, Folder, manifest
from pvegen.output.manifest import MANIFEST, SUMS
from pvegen.plan import plan
from pvegen.plan.apart import apart
from pvegen.plan.update import update
from pvegen.shell.render import Rendered, Renderer
from pvegen.targets import Targets, shipped

told, refused = partial(catalogue.told, "build"), partial(catalogue.refused, "build")
"""The build's own messages."""
# Findings of ShellCheck that are followed back to the description; each takes some seconds.
_TRACED = 3


def build(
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
        _look_at(snippets)
    folders: list[Folder] = []
    scripts = _render(views, snippets, targets or shipped(), folders)
    if lint:
        _lint(views, scripts, snippets, targets or shipped())
    else:
        deque(scripts, maxlen=0)
    if check:
        return _compare(place, folders, said, diff=diff)
    output.write(place, folders)
    for view, folder in zip(views, folders, strict=True):
        _tell(place / folder.name, view, folder, said)
    return 0


def _look_at(snippets: Path) -> None:
    """Whether a site's folder is one of snippets, and pvegen makes use of each; Refused where not."""
    if not snippets.is_dir():
        raise refused("no_snippets", path=snippets)
    from pvegen.shell.site import faults

    if found := "\n".join(f"  {fault}" for fault in faults(snippets)):
        raise refused("unused", path=snippets, files=Sample(found))


def _render(views: list[View], site: Path | None, targets: Targets, folders: list[Folder]) -> Iterator[Rendered]:
    """All scripts, cluster by cluster; folders: where the folder of each goes."""
    renderer = Renderer(site)
    for view in views:
        folder, scripts = _cluster(view, targets, renderer)
        folders.append(folder)
        yield from scripts


def _cluster(view: View, targets: Targets, renderer: Renderer) -> tuple[Folder, list[Rendered]]:
    """The folder of one cluster, and the scripts in it."""
    from pvegen.runbook import pages

    target = targets.load(view.description.cluster.target)
    scripts = plan(view, target)
    rendered = [renderer.script(script) for script in scripts]
    files = {f"{script.node}.sh": script.text.encode() for script in rendered}
    digests = _digests(files)
    texts = pages(view, target, scripts, rendered, digests, renderer)
    others = apart(view) | update(view, targets)
    texts |= {name: renderer.apart(name, values) for name, values in others.items()}
    runbook = {name: text.encode() for name, text in texts.items()}
    digests |= _digests(runbook)
    files |= runbook | {MANIFEST: manifest.text_of(view, digests, list(runbook)).encode()}
    return Folder(view.description.cluster.name, files | {SUMS: manifest.sums(digests)}), rendered


def _digests(files: dict[str, bytes]) -> dict[str, str]:
    """The SHA-256 of each file."""
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


def _lint(views: list[View], scripts: Iterator[Rendered], site: Path | None, targets: Targets) -> None:
    """Raise Refused or InternalError where ShellCheck finds something, with the keys that each finding comes from."""
    from pvegen.shell.lint import LintError, lint

    try:
        findings = lint(scripts)
    except LintError as error:
        raise Refused(str(error)) from error
    if not findings:
        return
    from pvegen.review.trace import sources

    listed = "\n".join(f"{one}{sources(views, one.node, one.line, site, targets)}" for one in findings[:_TRACED])
    listed += "".join(f"\n{one}" for one in findings[_TRACED:])
    if site is not None and any((site / finding.snippet).exists() for finding in findings):
        raise refused("findings", findings=Sample(listed))
    raise InternalError(f"ShellCheck finds faults in what was built:\n{listed}")


def _compare(place: Path, folders: list[Folder], said: TextIO | None, *, diff: bool) -> int:
    """Name what is stale, or show how it differs; the exit status.

    Several descriptions are taken for all that the folder is made of: the folder of
    another cluster is stale then. Of one description's it is only said that it is there.
    """
    stale = False
    with output.reading(place):
        output.refuse_strays(place, folders)
        different = list(output.differences(place, folders))
        others = output.others(place, folders)
    for one in different:
        stale = True
        lines = one.lines() if diff else [told(_kind(one), path=one.path)]
        print(*lines, sep="\n", file=said, flush=True)
    if others:
        whole = len(folders) > 1
        stale = stale or whole
        print(told("left" if whole else "others", folders=", ".join(others)), file=sys.stderr)
    if stale:
        print(told("stale" if diff else "stale_named", path=place), file=sys.stderr)
        return STALE
    print(told("current", path=place), file=said)
    return 0


def _kind(one: Difference) -> str:
    """The message that says how a file is stale."""
    return "missing" if one.old is None else "left_over" if one.new is None else "differs"


def _tell(place: Path, view: View, folder: Folder, said: TextIO | None) -> None:
    """What was made there, and what to do next."""
    print(told("made" if len(view.nodes) > 1 else "made_local", path=place, count=len(view.nodes)), file=said)
    order = order_of_running(view.nodes)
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
