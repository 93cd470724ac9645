"""`pvegen diff`: shows what a description change does on each node and in each step, with its risk.

A view is a loaded description. The baseline is the old side of the comparison, and its view is None for a new cluster.
`compared.run` names the nodes whose scripts must run. A runbook has the instructions for a change that needs manual
operations, such as removing a node.
"""

import shlex
import sys
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.diagnostics import get_valid_description_or_exit
from pvegen.comparison.baseline import (
    Baseline,
    find_committed_build,
    load_built_baseline,
    load_description_at_revision,
)
from pvegen.comparison.built_folder import open_built_folder
from pvegen.comparison.change_report import format_diff_markdown, format_diff_text
from pvegen.comparison.compare import Comparison, compare_clusters
from pvegen.comparison.deleted_keys import list_deleted_keys
from pvegen.comparison.fleet_report import format_fleet_markdown, format_fleet_text
from pvegen.comparison.json_report import format_diff_json, format_fleet_json
from pvegen.comparison.leftovers import list_dropped_entries
from pvegen.comparison.new_cluster import assess_new_cluster
from pvegen.comparison.new_nodes import describe_new_nodes
from pvegen.comparison.new_warnings import find_new_warnings, list_recorded_warnings
from pvegen.comparison.passwords import mask_baseline
from pvegen.comparison.report import DiffReport
from pvegen.comparison.reverts import find_reverted_scripts
from pvegen.comparison.table_rules import list_diff_rules
from pvegen.compat.commands.old_baseline import adapt_old_baseline
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.describe.load import DEFAULT, LoadResult, load_description
from pvegen.describe.model.spelling import spell_last_key
from pvegen.error_report import supports_colour
from pvegen.messages import catalogue, errors
from pvegen.output.manifest import MANIFEST, convert_to_plain_data
from pvegen.output.ownership import is_abandoned_folder
from pvegen.runbook.change import render_change_runbook
from pvegen.runbook.change.parts import list_manual_change_operations, needs_manual_steps
from pvegen.runbook.change.steps import SCRIPT
from pvegen.shell.digest import read_script_digest
from pvegen.shell.render import Renderer
from pvegen.support.wrapping import wrap_for_terminal
from pvegen.targets import Targets


@click.command("diff")
@click.argument("files", nargs=-1, type=options.FILE, metavar="[FILE]...")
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
def command(files: tuple[str, ...], **given: Any) -> int:
    """Show the effects and risks of a description change.

    FILE is compared with the description that dist/ was built from, unless you give --against or --since.
    Changes to the shared runtime, such as those from a newer pvegen, are reported too.
    With several files, an effect that clusters share is shown once.
    """
    if given["against"] is not None and (given["dist"] is not None or given["since"] is not None):
        raise click.UsageError("--against cannot be combined with --dist or --since: give one of them.")
    if given["replaced"] and given["runbook"] is None:
        raise click.UsageError("--replaced requires --runbook.")
    files = tuple(dict.fromkeys(files)) or (DEFAULT,)
    if len(files) == 1:
        return print_diff(files[0], **given)
    for option in ("against", "runbook", "replaced"):
        if given.pop(option):
            raise click.UsageError(f"--{option} takes one description.")
    return print_fleet_diff(files, **given)


def print_fleet_diff(
    files: Sequence[str],
    *,
    dist: str | None,
    since: str | None,
    exit_code: bool,
    snippets: Path | None,
    targets: str | None,
    form: str,
) -> int:
    """Prints the changes of several descriptions as one report. Returns 4 if there are any and `exit_code` is set."""
    all_targets, renderer = Targets(targets), Renderer(snippets)
    loaded = _load_fleet(files, all_targets)
    reports: dict[str, DiffReport] = {}
    for name, (described, new_file) in loaded.items():
        now = get_valid_description_or_exit(new_file)
        output = Path(dist or "dist")
        if since is not None:
            before = _load_revision_baseline(described, now, since, dist, all_targets, renderer)
        elif folder := _find_built_folder(output, now, loaded):
            before = _load_dist_baseline(folder, now, all_targets, renderer)
        else:
            before = Baseline((output / name).as_posix(), view=None, kind="revision")
        before = mask_baseline(before, now)

        report = _compare_descriptions(before, described, new_file, all_targets, renderer)
        if before.view and list_manual_change_operations(before.view, now, ()):
            runbook = _format_runbook_command(described, dist=dist, since=since, snippets=snippets, targets=targets)
            report = report._replace(runbook=runbook)
        reports[name] = report

    if form == "json":
        print(format_fleet_json(reports), end="")
    elif form == "markdown":
        print(format_fleet_markdown(reports), end="")
    else:
        print(wrap_for_terminal(format_fleet_text(reports, colour=supports_colour(sys.stdout))), end="")
    return errors.EXIT_CHANGES if exit_code and any(report.has_changes for report in reports.values()) else 0


def _load_fleet(files: Sequence[str], all_targets: Targets) -> dict[str, tuple[str, LoadResult]]:
    """Returns each file with its valid description, by the name of its cluster."""
    loaded: dict[str, tuple[str, LoadResult]] = {}
    for described in files:
        new_file = load_description(described, all_targets)
        name = get_valid_description_or_exit(new_file).description.cluster.name
        if name in loaded:
            facts = {"first": loaded[name][0], "second": described, "cluster": name}
            raise catalogue.make_user_error("review", "fleet_same_name", **facts)
        loaded[name] = described, new_file
    return loaded


def _find_built_folder(output: Path, now: View, described: Collection[str]) -> Path | None:
    """Returns a cluster's folder, or None if it is new. A renamed one has the nodes of an undescribed folder."""
    own_folder = output / now.description.cluster.name
    if (own_folder / MANIFEST).is_file():
        return own_folder
    folders = [path.parent for path in sorted(output.glob(f"*/{MANIFEST}"))]
    if not folders:
        raise catalogue.make_user_error("review", "not_built", dist=output)
    nodes = convert_to_plain_data(now.description.node)
    for folder in folders:
        if folder.name not in described and (open_built_folder(folder).manifest.stated or {}).get("node") == nodes:
            return folder
    return None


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
    all_targets = Targets(targets)
    new_file = load_description(described, all_targets)
    now = get_valid_description_or_exit(new_file)
    renderer = Renderer(snippets)
    if against is not None:
        loaded = load_description(against, all_targets, as_baseline=True)
        before = Baseline(loaded.source.name, get_valid_description_or_exit(loaded), warnings=loaded.diagnostics)
    elif since is not None:
        before = _load_revision_baseline(described, now, since, dist, all_targets, renderer)
    else:
        before = _load_dist_baseline(Path(dist or "dist"), now, all_targets, renderer)
    before = mask_baseline(before, now)

    runbook_command = ""
    manual_operations = list_manual_change_operations(before.view, now, replaced) if before.view else []
    if runbook is None and needs_manual_steps(manual_operations, now):
        runbook_command = _format_runbook_command(
            described, dist=dist, against=against, since=since, snippets=snippets, targets=targets
        )

    report = _compare_descriptions(before, described, new_file, all_targets, renderer)
    report = report._replace(runbook=runbook_command, replaced=replaced)
    if replaced:
        # The other nodes create what the new machine has lost in /etc/pve, and must accept its keys.
        all_nodes = [node.name for node in sort_nodes_in_run_order(now.nodes)]
        report = report._replace(compared=report.compared._replace(run=all_nodes))

    if runbook is not None and manual_operations and manual_operations[0].kind == "first_joins":
        report = report._replace(
            obstacle=catalogue.format_message("review", "first_joins", **manual_operations[0].facts)
        )
    # After the change is built, the comparison is empty. Keep the runbook that was written before the build.
    if runbook is not None and (not report.is_built or report.compared.run):
        _write_runbook(runbook, report, now, all_targets, replaced, snippets)

    print(_format_report(report, form), end="")
    if report.obstacle:
        return errors.EXIT_FAILURE
    return errors.EXIT_CHANGES if exit_code and report.has_changes else 0


def _compare_descriptions(
    before: Baseline, described: str, new_file: LoadResult, all_targets: Targets, renderer: Renderer
) -> DiffReport:
    """Returns the report without its runbook. `new_file` is the valid description at the path `described`."""
    old, now = before.view, get_valid_description_or_exit(new_file)
    compared = _compare_with_baseline(before, now, all_targets, renderer)
    report = DiffReport(before, catalogue.escape_unprintable(new_file.source.name), compared)
    if not report.is_built:
        report = report._replace(warnings=find_new_warnings(old, before.warnings, now, new_file.diagnostics))
    return report._replace(
        # "git revert" also reverts committed scripts, which then match the description.
        reverted=find_reverted_scripts(described, now, None if report.is_built else compared.run, all_targets),
        dropped=[*list_dropped_entries(old, now, all_targets), *list_deleted_keys(old, now)] if old else [],
        new_nodes=describe_new_nodes(now, compared.added),
        nodes=[node.name for node in now.nodes],
    )


def _format_report(report: DiffReport, form: str) -> str:
    if form == "json":
        return format_diff_json(report)
    if form == "markdown":
        return format_diff_markdown(report)
    return wrap_for_terminal(format_diff_text(report, colour=supports_colour(sys.stdout)))


def _format_runbook_command(described: str, **stated: str | Path | None) -> str:
    """Returns the `pvegen diff` command to suggest for writing step-by-step instructions for the current change."""
    words = ["pvegen", "diff"]
    for name, value in stated.items():
        if value is not None:
            words += [f"--{name}", str(value)]
    words += ["--runbook", "change"]
    if described != DEFAULT:
        words.append(described)
    return shlex.join(words)


def _write_runbook(
    folder: Path, report: DiffReport, now: View, all_targets: Targets, replaced: Sequence[str], snippets: Path | None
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

    target, renderer = all_targets.load(now.description.cluster.target), Renderer(snippets)
    digests = {
        script.node: read_script_digest(renderer.render_script(script).text)
        for script in plan_node_scripts(now, target)
    }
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


def _compare_with_baseline(before: Baseline, now: View, all_targets: Targets, renderer: Renderer) -> Comparison:
    """Compares the new cluster description with the earlier one. If there is none, everything counts as added."""
    if before.view is None:
        return assess_new_cluster(now, all_targets.load(now.description.cluster.target), renderer)
    old_target, new_target = (all_targets.load(view.description.cluster.target) for view in (before.view, now))
    return compare_clusters(before.view, old_target, now, new_target, renderer, before.plans)


def _load_revision_baseline(
    described: str, now: View, revision: str, dist: str | None, all_targets: Targets, renderer: Renderer
) -> Baseline:
    """Loads a cluster description and its built scripts from a git revision, as the old side of `pvegen diff`.

    By default, dist/ is looked for in the working directory and next to the description.
    """
    loaded = load_description_at_revision(described, revision, all_targets)
    if loaded is None:
        return Baseline(f"{revision}:{described}", view=None, kind="revision")
    outputs = [Path(dist).absolute()] if dist else [Path("dist"), Path(described).with_name("dist")]
    cluster = (loaded.view or now).description.cluster.name
    build = find_committed_build(cluster, dict.fromkeys(outputs), revision, all_targets)

    # A newer pvegen may reject the old description. The change that corrects it is then compared with the old build.
    if loaded.view is None and build and build.view:
        name, view = f"{revision}:{build.place.as_posix()}", build.view
        warnings = list_recorded_warnings(view, all_targets)
    else:
        name, view, warnings = loaded.source.name, get_valid_description_or_exit(loaded), loaded.diagnostics
    plans = plan_node_scripts(view, all_targets.load(view.description.cluster.target))
    code = build.compare_scripts(view, plans, all_targets, renderer) if build else None
    return Baseline(name, view, "revision", code, tuple(plans), warnings)


def _load_dist_baseline(output: Path, now: View, all_targets: Targets, renderer: Renderer) -> Baseline:
    """Loads the cluster description recorded by the last build, as the old side of `pvegen diff`.

    `output` is the output folder or one cluster's folder. If the output folder has only a cluster of another name, the
    cluster is assumed to have been renamed.
    """
    folder = output / now.description.cluster.name
    if (output / MANIFEST).is_file():
        folder = output if output.name else output.absolute()
    elif not folder.is_dir() or is_abandoned_folder(folder):
        clusters = [path.parent for path in output.glob(f"*/{MANIFEST}")]
        if len(clusters) != 1:
            raise catalogue.make_user_error("review", "not_built", dist=output)
        folder = clusters[0]
    return adapt_old_baseline(load_built_baseline(folder, all_targets, renderer), now)
