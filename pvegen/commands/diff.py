"""`pvegen diff`: what a change of a description means, node by node and step by step, with its risk."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen import catalogue, errors
from pvegen.bundle import file
from pvegen.commands.diagnostics import get_view_or_exit
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.describe.load import DEFAULT, load_description
from pvegen.output.manifest import MANIFEST
from pvegen.plan import plan_scripts
from pvegen.report import supports_colour
from pvegen.report.changes import DiffReport, format_diff_json, format_diff_markdown, format_diff_text
from pvegen.review import baseline as earlier
from pvegen.review.baseline import Baseline
from pvegen.review.compare import Comparison, compare_clusters
from pvegen.review.defaults import drop_legacy_defaults
from pvegen.review.reverts import find_reverted_scripts
from pvegen.runbook.change import render_change_runbook
from pvegen.runbook.change.parts import find_change_parts
from pvegen.runbook.change.steps import SCRIPT
from pvegen.shell.render import Renderer, read_script_digest
from pvegen.targets import Targets


def print_diff(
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
    new = load_description(described, known)
    now = get_view_or_exit(new)
    if against is not None or since is not None:
        loaded = (
            load_description(against, known)
            if against is not None
            else (earlier.load_description_at_revision(described, since or "", known))
        )
        before = (
            Baseline(loaded.source.name, get_view_or_exit(loaded)) if loaded else Baseline(f"{since}:{described}", None)
        )
    else:
        before = _load_dist_baseline(Path(dist or "dist"), now.description.cluster.name, known, snippets)
        if before.view is not None and before.version.startswith(("0.1.", "0.2.")):
            before = before._replace(view=drop_legacy_defaults(before.view, now), plans=())
    call = ""
    if runbook is None and before.view is not None and find_change_parts(before.view, now, replaced):
        call = _format_runbook_command(
            described, dist=dist, against=against, since=since, snippets=snippets, targets=targets
        )
    compared = _compare_with_baseline(before, now, known, snippets)
    # "git revert" also reverts committed scripts, which then match the description.
    is_built = bool(before.version) and not compared.changes
    reverted = find_reverted_scripts(described, now, None if is_built else compared.run, known)
    told = DiffReport(before, catalogue.escape_unprintable(new.source.name), compared, call, reverted)
    # Whoever has built already has a runbook that says more than this one would.
    if runbook is not None and (told.compared.changes or told.compared.run or replaced or not before.version):
        _write_runbook(runbook, told, now, known, replaced, snippets)
    if form == "json":
        said = format_diff_json(told)
    else:
        said = (
            format_diff_markdown(told)
            if form == "markdown"
            else format_diff_text(told, colour=supports_colour(sys.stdout))
        )
    print(said, end="")
    return errors.EXIT_CHANGES if exit_code and (told.compared.changes or told.new) else 0


def _format_runbook_command(described: str, **stated: str | Path | None) -> str:
    """The call that writes the runbook of the same change, for whoever reads only what is told of it."""
    options = [str(word) for name, value in stated.items() if value is not None for word in (f"--{name}", value)]
    named = [] if described == DEFAULT else [described]
    return shlex.join(["pvegen", "diff", *options, "--runbook", "change", *named])


def _write_runbook(
    folder: Path, told: DiffReport, now: View, known: Targets, replaced: Sequence[str], snippets: Path | None
) -> None:
    """The files that say what is typed for this change."""
    old = told.before.view
    if old is None:
        raise catalogue.make_user_error("review", "no_change", new=told.after)
    if now.description.cluster.name != old.description.cluster.name:
        raise catalogue.make_user_error("review", "keeps_name", old=old.description.cluster.name)
    for name in replaced:
        if old.node(name) is None or now.node(name) is None:
            raise catalogue.make_user_error("review", "no_such_node", node=name)
    target, renderer = known.load(now.description.cluster.target), Renderer(snippets)
    digests = {one.node: read_script_digest(renderer.render_script(one).text) for one in plan_scripts(now, target)}
    made = render_change_runbook(old, now, target, told.compared.run, replaced, digests)
    for name, said in made.items():
        file.write_atomically(folder / name, said.encode())
    if SCRIPT not in made:
        (folder / SCRIPT).unlink(missing_ok=True)  # that of another change
    print(catalogue.format_message("review", "runbook", dir=folder, files=", ".join(made)), file=sys.stderr)


def _compare_with_baseline(before: Baseline, now: View, known: Targets, snippets: Path | None) -> Comparison:
    """What differs between the two."""
    if before.view is None:
        nodes = [node.name for node in sort_nodes_in_run_order(now.nodes)]
        return Comparison([], nodes, nodes, [])
    old, new = (known.load(view.description.cluster.target) for view in (before.view, now))
    return compare_clusters(before.view, old, now, new, Renderer(snippets), before.plans)


def _load_dist_baseline(output: Path, cluster: str, known: Targets, snippets: Path | None) -> Baseline:
    """What a folder was built of; under another name of the cluster, where that alone was made there.

    The folder of one cluster does as well as the one above it.
    """
    if (output / MANIFEST).is_file():
        folder = output if output.name else output.absolute()
        output, cluster = folder.parent, folder.name
    if not (output / cluster).is_dir():
        made = [path.parent.name for path in sorted(output.glob(f"*/{MANIFEST}"))]
        if len(made) != 1:
            raise catalogue.make_user_error("review", "not_built", dist=output)
        cluster = made[0]
    return earlier.load_built_baseline(output, cluster, known, snippets)
