"""`pvegen diff`: shows what a description change does on each node and in each step, with its risk."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.diagnostics import get_valid_description_or_exit
from pvegen.comparison.added_code import find_added_code
from pvegen.comparison.baseline import (
    Baseline,
    compare_scripts_with_git_revision,
    load_built_baseline,
    load_description_at_revision,
)
from pvegen.comparison.change_report import DiffReport, format_diff_json, format_diff_markdown, format_diff_text
from pvegen.comparison.compare import Comparison, compare_clusters
from pvegen.comparison.defaults import drop_legacy_defaults
from pvegen.comparison.deleted_keys import list_deleted_keys
from pvegen.comparison.leftovers import list_dropped_entries
from pvegen.comparison.new_cluster import assess_new_cluster
from pvegen.comparison.reverts import find_reverted_scripts
from pvegen.comparison.table_rules import list_diff_rules
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.describe.load import DEFAULT, load_description
from pvegen.describe.model.spelling import spell_last_key
from pvegen.error_report import supports_colour
from pvegen.messages import catalogue, errors
from pvegen.output.manifest import MANIFEST
from pvegen.output.ownership import is_abandoned_folder
from pvegen.runbook.change import render_change_runbook
from pvegen.runbook.change.parts import list_manual_change_operations
from pvegen.runbook.change.steps import SCRIPT
from pvegen.shell.render import Renderer, read_script_digest
from pvegen.support.wrapping import wrap_for_terminal
from pvegen.targets import Targets


@click.command("diff")
@click.argument("described", type=options.FILE, default="cluster.toml", metavar="[FILE]")
@click.option("--dist", type=options.FOLDER, metavar="DIR", help="The output folder of `pvegen build`. Default: dist.")
@click.option("--against", type=options.FILE, metavar="FILE", help="Compare with another description.")
@click.option("--since", metavar="REV", help="Compare with FILE and the build at this git revision.")
@click.option("--exit-code", is_flag=True, help="Exit with status 4 if the description or the scripts' code changed.")
@click.option(
    "--runbook",
    type=options.FOLDER_PATH,
    metavar="DIR",
    help="Write the procedure for applying the change to DIR: CHANGE.md, change.html, change.sh.",
)
@click.option(
    "--replaced", multiple=True, metavar="NODE", help="With --runbook: this node is replaced by a new machine."
)
@options.snippets
@options.targets
@options.make_format_option("text", "markdown", "json")
def command(**given: Any) -> int:
    """Show the effects and risks of a description change.

    FILE is compared with the description that dist/ was built from, unless you give --against or --since.
    Changes to the shared runtime, such as those from a newer pvegen, are reported too.
    """
    if given["against"] is not None and (given["dist"] is not None or given["since"] is not None):
        raise click.UsageError("--against cannot be combined with --dist or --since: give one of them.")
    if given["replaced"] and given["runbook"] is None:
        raise click.UsageError("--replaced requires --runbook.")
    return print_diff(**given)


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
    """Prints what has changed in a cluster description, and the effect on each node.

    - `runbook`: a folder in which to write instructions for applying the change.
    - `replaced`: the nodes that get a new machine.

    Returns 1 if no runbook can lead to the description, 4 if there are changes and `exit_code` is set, otherwise 0.
    """
    known = Targets(targets)
    new = load_description(described, known)
    now = get_valid_description_or_exit(new)
    if against is not None:
        loaded = load_description(against, known)
        before = Baseline(loaded.source.name, get_valid_description_or_exit(loaded))
    elif since is not None:
        before = _load_revision_baseline(described, since, dist, known, snippets)
    else:
        before = _load_dist_baseline(Path(dist or "dist"), now, known, snippets)
    runbook_command = ""
    parts = list_manual_change_operations(before.view, now, replaced) if before.view else []
    if runbook is None and parts:
        runbook_command = _format_runbook_command(
            described, dist=dist, against=against, since=since, snippets=snippets, targets=targets
        )
    compared = _compare_with_baseline(before, now, known, snippets)
    # "git revert" also reverts committed scripts, which then match the description.
    is_built = before.kind == "folder" and not compared.changes
    reverted = find_reverted_scripts(described, now, None if is_built else compared.run, known)
    old = before.view
    dropped = [*list_dropped_entries(old, now, known), *list_deleted_keys(old, now)] if old else []
    name = catalogue.escape_unprintable(new.source.name)
    added_code = find_added_code(old, now, known, Renderer(snippets)) if old and compared.changes else []
    if replaced:
        # The other nodes create what the new machine has lost in /etc/pve, and must accept its keys.
        compared = compared._replace(run=[node.name for node in sort_nodes_in_run_order(now.nodes)])
    report = DiffReport(before, name, compared, runbook_command, reverted, dropped, added_code, replaced)
    if runbook is not None and parts and parts[0].kind == "first_joins":
        report = report._replace(obstacle=catalogue.format_message("review", "first_joins", **parts[0].facts))
    # After the change is built, the comparison is empty. Keep the runbook that was written before the build.
    if runbook is not None and (not is_built or compared.run):
        _write_runbook(runbook, report, now, known, replaced, snippets)
    if form == "json":
        print(format_diff_json(report), end="")
    elif form == "markdown":
        print(format_diff_markdown(report), end="")
    else:
        print(wrap_for_terminal(format_diff_text(report, colour=supports_colour(sys.stdout))), end="")
    if report.obstacle:
        return errors.EXIT_FAILURE
    return errors.EXIT_CHANGES if exit_code and report.has_changes else 0


def _format_runbook_command(described: str, **stated: str | Path | None) -> str:
    """Returns the `pvegen diff` command to suggest for writing step-by-step instructions for the current change."""
    flags = [str(word) for name, value in stated.items() if value is not None for word in (f"--{name}", value)]
    named = [] if described == DEFAULT else [described]
    return shlex.join(["pvegen", "diff", *flags, "--runbook", "change", *named])


def _write_runbook(
    folder: Path, report: DiffReport, now: View, known: Targets, replaced: Sequence[str], snippets: Path | None
) -> None:
    """Writes the procedure for applying a change to the running cluster."""
    old = report.before.view
    if old is None:
        raise catalogue.make_user_error("review", "no_change", new=report.after)
    if now.description.cluster.name != old.description.cluster.name:
        raise catalogue.make_user_error("review", "keeps_name", old=old.description.cluster.name)
    for name in replaced:
        if old.node(name) is None or now.node(name) is None:
            raise catalogue.make_user_error("review", "no_such_node", node=name)
    target, renderer = known.load(now.description.cluster.target), Renderer(snippets)
    digests = {one.node: read_script_digest(renderer.render_script(one).text) for one in plan_node_scripts(now, target)}
    pool_risks = [
        (spell_last_key(change.key), catalogue.format_message("review", f"risk_{change.risk}"))
        for change in report.compared.changes
        if any(change.risk in rules.data_risks for rules in list_diff_rules())
    ]
    files = render_change_runbook(old, now, target, report.compared.run, replaced, digests, pool_risks)
    for name, text in files.items():
        file.write_atomically(folder / name, text.encode())
    if SCRIPT not in files:
        (folder / SCRIPT).unlink(missing_ok=True)  # left from an earlier change
    print(catalogue.format_message("review", "runbook", dir=folder, files=", ".join(files)), file=sys.stderr)


def _compare_with_baseline(before: Baseline, now: View, known: Targets, snippets: Path | None) -> Comparison:
    """Compares the new cluster description with the earlier one. If there is none, everything counts as added."""
    if before.view is None:
        return assess_new_cluster(now, known.load(now.description.cluster.target), Renderer(snippets))
    old, new = (known.load(view.description.cluster.target) for view in (before.view, now))
    return compare_clusters(before.view, old, now, new, Renderer(snippets), before.plans)


def _load_revision_baseline(
    described: str, revision: str, dist: str | None, known: Targets, snippets: Path | None
) -> Baseline:
    """Loads a cluster description and its built scripts from a git revision, as the old side of `pvegen diff`.

    By default, dist/ is looked for in the working directory and next to the description.
    """
    loaded = load_description_at_revision(described, revision, known)
    if loaded is None:
        return Baseline(f"{revision}:{described}", None, "revision")
    view = get_valid_description_or_exit(loaded)
    outputs = [Path(dist).absolute()] if dist else [Path("dist"), Path(described).with_name("dist")]
    code = compare_scripts_with_git_revision(view, dict.fromkeys(outputs), revision, known, snippets)
    return Baseline(loaded.source.name, view, "revision", code)


def _load_dist_baseline(output: Path, now: View, known: Targets, snippets: Path | None) -> Baseline:
    """Loads the cluster description recorded by the last build, as the old side of `pvegen diff`.

    `output` is the output folder or one cluster's folder. If the output folder has only a cluster of another name, the
    cluster is assumed to have been renamed.
    """
    place = output / now.description.cluster.name
    if (output / MANIFEST).is_file():
        place = output if output.name else output.absolute()
    elif not place.is_dir() or is_abandoned_folder(place):
        clusters = [path.parent for path in output.glob(f"*/{MANIFEST}")]
        if len(clusters) != 1:
            raise catalogue.make_user_error("review", "not_built", dist=output)
        place = clusters[0]
    before = load_built_baseline(place, known, snippets)
    if before.view is not None and before.code is not None and before.code.version.startswith(("0.1.", "0.2.")):
        return before._replace(view=drop_legacy_defaults(before.view, now), plans=())
    return before
