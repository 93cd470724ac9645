"""`pvegen build`: compiles descriptions to node scripts."""

import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import refuse_windows_device_names, report_diagnostics
from pvegen.commands.schema_file import refresh_schema_file
from pvegen.describe import load as description
from pvegen.targets import Targets
lazy from pvegen.build import build_clusters
lazy from pvegen.output.check import CheckOptions


@click.command("build")
@options.files
@click.option(
    "-o",
    "--output",
    type=options.FOLDER_PATH,
    default="dist",
    show_default=True,
    metavar="DIR",
    help="The output folder; each cluster gets a subfolder.",
)
@click.option("--check", is_flag=True, help="Write nothing; list the files in DIR that are out of date or modified.")
@click.option("--diff", is_flag=True, help="With --check: show the differences.")
@click.option("--no-others", is_flag=True, help="With --check: fail if DIR has a cluster that no FILE describes.")
@click.option("--tracked", is_flag=True, help="With --check: fail if git does not track a file that belongs in it.")
@options.no_lint
@click.option(
    "--parts-only",
    is_flag=True,
    help="Commit only the scripts' parts: add a .gitignore for the assembled scripts, which --check does not require.",
)
@options.snippets
@options.targets
@options.strict
@options.report_format
def command(no_lint: bool, **given: Any) -> int:
    """Compile descriptions to DIR/<cluster>/<node>.sh."""
    if given["diff"] and not given["check"]:
        raise click.UsageError("--diff requires --check. To compare descriptions, use `pvegen diff`.")
    if (given["no_others"] or given["tracked"]) and not given["check"]:
        raise click.UsageError("--no-others and --tracked require --check.")
    return build_descriptions(lint=not no_lint, **given)


def build_descriptions(
    files: Sequence[str],
    output: Path,
    *,
    check: bool,
    diff: bool,
    no_others: bool,
    tracked: bool,
    lint: bool,
    parts_only: bool,
    snippets: Path | None,
    targets: str | None,
    strict: bool,
    form: str,
) -> int:
    """Reports the diagnostics of the descriptions, builds them if there are no errors, and returns the exit status.

    A text report goes to standard error. A machine-readable report is always written, and is the only thing on standard
    output.
    """
    all_targets = Targets(targets)
    loaded = description.load_descriptions(files, all_targets)
    report_stream, summary_stream = (sys.stderr, sys.stdout) if form == "text" else (sys.stdout, sys.stderr)
    status = report_diagnostics(loaded, form, strict=strict, stream=report_stream, always=form != "text")
    if status:
        return status
    refuse_windows_device_names(loaded)
    if not check:
        for result in loaded:
            refresh_schema_file(result.source, all_targets)

    views = [result.view for result in loaded if result.view]
    return build_clusters(
        views,
        output,
        check=check,
        check_options=CheckOptions(diff=diff, no_others=no_others, tracked=tracked),
        lint=lint,
        snippets=snippets,
        stream=summary_stream,
        parts_only=parts_only,
        targets=all_targets,
    )
