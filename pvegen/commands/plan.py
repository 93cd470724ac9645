"""`pvegen plan`: builds a description and plans its nodes, or shows plans that were saved earlier."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.guesses import refuse_node_as_file
from pvegen.commands.report_input import read_report_files
from pvegen.commands.workflow.command_line import build_and_run, change_options, shared_options, show_hidden_option
from pvegen.comparison.stale_build import warn_of_stale_build
from pvegen.describe.load import DEFAULT
from pvegen.messages.errors import EXIT_FAILURE, UserError, print_error
from pvegen.node_output.built import NotBuiltError, find_build, get_build_folder, load_build
from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.parser import SUFFIX, SavedPlan, load_plan, parse_plan
from pvegen.node_output.plans.reports import format_plans_as_json, format_plans_as_markdown, format_plans_as_text
from pvegen.node_output.plans.summary import summarize_plans
from pvegen.node_output.receipts.summary import Build
from pvegen.output.previous import read_previous_build
lazy from pvegen.commands.workflow.planning import save_new_plans
lazy from pvegen.commands.workflow.request import Request


@click.command("plan")
@click.argument("paths", nargs=-1, type=options.FILE_PATH, metavar="[FILE]...")
@click.option(
    "--plan",
    "plan_folder",
    type=options.FOLDER_PATH,
    metavar="DIR",
    help="Save the plans in DIR. Default: plans/<cluster>.",
)
@show_hidden_option
@change_options
@shared_options
@click.option(
    "--built",
    type=options.FOLDER_PATH,
    metavar="FOLDER",
    help="For saved plans: the built folder to compare them with. Default: dist/<cluster>, if present.",
)
@options.make_format_option("text", "markdown", "json")
def command(paths: tuple[Path, ...], built: Path | None, form: str, **given: Any) -> int:
    """Show what would change on the nodes, and save that plan.

    FILE is a description: cluster.toml by default, or a name that ends in .toml. It is built, and each node is asked
    over ssh. Exit status: 0 nothing to change; 4 changes are pending; 1 it has failed.

    Any other FILE is a saved plan, a folder of .plan files, or the report of all_nodes.sh. These are shown without a
    connection, also as Markdown or JSON. The exit status is then 1 if a plan is invalid, or was not made by the built
    script.
    """
    is_description = len(paths) == 1 and paths[0].suffix == ".toml" and not paths[0].is_dir()
    if paths and not is_description:
        refuse_node_as_file(str(paths[0]))
        verbose = given.pop("verbose")
        del given["user"]  # it has a default, and can come from the environment
        if any(given.values()):
            raise click.UsageError(
                "Saved plans take only --built, --format and -v. A description's name ends in .toml."
            )
        return _show_saved_plans(paths, built, form, verbose=verbose)

    if built or form != "text":
        raise click.UsageError("--built and --format are for saved plans. Name their folder: pvegen plan plans/CLUSTER")
    return _plan_description(str(paths[0]) if paths else DEFAULT, **given)


def _plan_description(file: str, plan_folder: Path | None, **given: Any) -> int:
    return build_and_run(
        Request(file, **given),
        lambda deployment: save_new_plans(deployment, plan_folder or Path("plans", deployment.cluster.name)),
    )


def _show_saved_plans(paths: Sequence[Path], built: Path | None, form: str, *, verbose: bool) -> int:
    plans = _load_plans(paths, form)
    build = load_build(built) if built else _find_usable_build(plans[0].cluster)
    summary = summarize_plans(plans, build)
    if build:
        warn_of_stale_build(built or get_build_folder(build.cluster))
    if form == "json":
        print(format_plans_as_json(summary))
    elif form == "text":
        print(format_plans_as_text(summary, verbose=verbose))
    else:
        print(format_plans_as_markdown(summary, verbose=verbose))
    return EXIT_FAILURE if summary.outdated_nodes else 0


def _load_plans(paths: Sequence[Path], form: str) -> list[SavedPlan]:
    """Load all plans. Raises one UserError for all invalid files, since a partial summary would hide changes."""
    plans, problems = [], []
    for path in paths:
        files = sorted(path.glob(f"*{SUFFIX}")) if path.is_dir() else [path]
        if not files:
            problems.append(plan_message("empty_folder", path=path))
        for file in files:
            try:
                reported = [parse_plan(source, data) for source, data in read_report_files(file, "plan", form)]
                plans.extend(reported or [load_plan(file)])
            except UserError as error:
                problems.append(str(error))
    if problems:
        raise UserError("\n".join(problems))
    return plans


def _find_usable_build(cluster: str) -> Build | None:
    """Load the cluster's build from dist/. Return None if it is missing or its scripts are not assembled."""
    try:
        return find_build(cluster)
    except NotBuiltError:
        raise  # an outdated plan would pass
    except UserError as error:
        if read_previous_build(get_build_folder(cluster)).has_conflict:
            print_error(str(error))
        return None
