"""`pvegen plan`: combines the planned changes that the nodes have saved into one summary."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import click

from pvegen.commands import options
from pvegen.errors import EXIT_FAILURE, UserError
from pvegen.receipts.built import find_build, get_build_folder, load_build
from pvegen.receipts.summary import Build
from pvegen.review.stale_build import warn_of_stale_build
from pvegen.saved_plans import plan_message
from pvegen.saved_plans.parser import SUFFIX, SavedPlan, load_plan
from pvegen.saved_plans.reports import FORMATTERS
from pvegen.saved_plans.summary import summarize_plans


@click.command("plan")
@click.argument("paths", nargs=-1, type=options.FILE_PATH, metavar="FILE...", required=True)
@click.option(
    "--built",
    type=options.FOLDER_PATH,
    metavar="FOLDER",
    help="The built folder to compare the plans with. Default: dist/<cluster>, if present.",
)
@options.make_format_option(*FORMATTERS)
def command(paths: tuple[Path, ...], built: Path | None, form: str) -> int:
    """Show saved plans as one summary, riskiest changes first.

    A FILE is a plan from `pvegen run plan` or from `sh NODE.sh plan`, or a folder of .plan files. A change that
    several nodes share is shown once. The exit status is 1 if a plan is invalid, or was not made by the built script.
    """
    plans = _load_plans(paths)
    build = load_build(built) if built else _find_usable_build(plans[0].cluster)
    summary = summarize_plans(plans, build)
    if build:
        warn_of_stale_build(built or get_build_folder(build.cluster))
    print(FORMATTERS[form](summary))
    return EXIT_FAILURE if summary.outdated_nodes else 0


def _load_plans(paths: Sequence[Path]) -> list[SavedPlan]:
    """Load all plans. Raises one UserError for all invalid files, since a partial summary would hide changes."""
    plans, problems = [], []
    for path in paths:
        files = sorted(path.glob(f"*{SUFFIX}")) if path.is_dir() else [path]
        if not files:
            problems.append(plan_message("empty_folder", path=path))
        for file in files:
            try:
                plans.append(load_plan(file))
            except UserError as error:
                problems.append(str(error))
    if problems:
        raise UserError("\n".join(problems))
    return plans


def _find_usable_build(cluster: str) -> Build | None:
    """Load the cluster's build from dist/. Return None if it is missing or its scripts are not assembled."""
    try:
        return find_build(cluster)
    except UserError:
        return None
