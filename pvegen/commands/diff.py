"""`pvegen diff`: what a change of a description means, node by node and step by step, with its risk."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen import catalogue, errors
from pvegen.bundle import file
from pvegen.commands.mistakes import sound
from pvegen.describe.derive import View, order_of_running
from pvegen.describe.load import DEFAULT, load
from pvegen.output.manifest import MANIFEST
from pvegen.plan import plan
from pvegen.report import wants_colour
from pvegen.report.changes import Told, json_text, markdown, text
from pvegen.review import baseline as earlier
from pvegen.review.baseline import Earlier
from pvegen.review.compare import Comparison, compare
from pvegen.review.defaults import unstated
from pvegen.review.reverts import find_reverted_scripts
from pvegen.runbook.change import pages
from pvegen.runbook.change.parts import parts
from pvegen.runbook.change.steps import SCRIPT
from pvegen.shell.render import Renderer, digest_of
from pvegen.targets import Targets


def diff(
    described: str,
    *,
    dist: str | None,
    against: str | None,
    since: str | None,
    exit_code: bool,
    runbook: Path | None,
    replaced: Sequence[str],
    snippets: Path | None,
    targets: str | None,
    form: str,
) -> int:
    """Tell it on standard output; 1 where a description has mistakes, 4 for changes if so asked, else 0.

    runbook: the folder for the change's runbook; replaced: nodes whose place a new machine takes.
    """
    known = Targets(targets)
    new = load(described, known)
    now = sound(new)
    if against is not None or since is not None:
        loaded = load(against, known) if against is not None else (earlier.of_revision(described, since or "", known))
        before = Earlier(loaded.source.name, sound(loaded)) if loaded else Earlier(f"{since}:{described}", None)
    else:
        before = _of_folder(Path(dist or "dist"), now.description.cluster.name, known, snippets)
        if before.view is not None and before.version.startswith(("0.1.", "0.2.")):
            before = before._replace(view=unstated(before.view, now), plans=())
    call = ""
    if runbook is None and before.view is not None and parts(before.view, now, replaced):
        call = _call(described, dist=dist, against=against, since=since, snippets=snippets, targets=targets)
    compared = _compared(before, now, known, snippets)
    # "git revert" also reverts committed scripts, which then match the description.
    is_built = bool(before.version) and not compared.changes
    reverted = find_reverted_scripts(described, now, None if is_built else compared.run, known)
    told = Told(before, catalogue.visible(new.source.name), compared, call, reverted)
    # Whoever has built already has a runbook that says more than this one would.
    if runbook is not None and (told.compared.changes or told.compared.run or replaced or not before.version):
        _write_runbook(runbook, told, now, known, replaced, snippets)
    if form == "json":
        said = json_text(told)
    else:
        said = markdown(told) if form == "markdown" else text(told, colour=wants_colour(sys.stdout))
    print(said, end="")
    return errors.STALE if exit_code and (told.compared.changes or told.new) else 0


def _call(described: str, **stated: str | Path | None) -> str:
    """The call that writes the runbook of the same change, for whoever reads only what is told of it."""
    options = [str(word) for name, value in stated.items() if value is not None for word in (f"--{name}", value)]
    named = [] if described == DEFAULT else [described]
    return shlex.join(["pvegen", "diff", *options, "--runbook", "change", *named])


def _write_runbook(
    folder: Path, told: Told, now: View, known: Targets, replaced: Sequence[str], snippets: Path | None
) -> None:
    """The files that say what is typed for this change."""
    old = told.before.view
    if old is None:
        raise catalogue.refused("review", "no_change", new=told.after)
    if now.description.cluster.name != old.description.cluster.name:
        raise catalogue.refused("review", "keeps_name", old=old.description.cluster.name)
    for name in replaced:
        if old.node(name) is None or now.node(name) is None:
            raise catalogue.refused("review", "no_such_node", node=name)
    target, renderer = known.load(now.description.cluster.target), Renderer(snippets)
    digests = {one.node: digest_of(renderer.script(one).text) for one in plan(now, target)}
    made = pages(old, now, target, told.compared.run, replaced, digests)
    for name, said in made.items():
        file.write(folder / name, said.encode())
    if SCRIPT not in made:
        (folder / SCRIPT).unlink(missing_ok=True)  # that of another change
    print(catalogue.told("review", "runbook", dir=folder, files=", ".join(made)), file=sys.stderr)


def _compared(before: Earlier, now: View, known: Targets, snippets: Path | None) -> Comparison:
    """What differs between the two."""
    if before.view is None:
        nodes = [node.name for node in order_of_running(now.nodes)]
        return Comparison([], nodes, nodes, [])
    old, new = (known.load(view.description.cluster.target) for view in (before.view, now))
    return compare(before.view, old, now, new, Renderer(snippets), before.plans)


def _of_folder(output: Path, cluster: str, known: Targets, snippets: Path | None) -> Earlier:
    """What a folder was built of; under another name of the cluster, where that alone was made there.

    The folder of one cluster does as well as the one above it.
    """
    if (output / MANIFEST).is_file():
        folder = output if output.name else output.absolute()
        output, cluster = folder.parent, folder.name
    if not (output / cluster).is_dir():
        made = [path.parent.name for path in sorted(output.glob(f"*/{MANIFEST}"))]
        if len(made) != 1:
            raise catalogue.refused("review", "not_built", dist=output)
        cluster = made[0]
    return earlier.of_folder(output, cluster, known, snippets)
