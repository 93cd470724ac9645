"""`pvegen pull`: edits the description, so that it keeps what has changed in the cluster."""

from pathlib import Path
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.workflow.command_line import deployment_options
from pvegen.commands.workflow.pulling import Pull
from pvegen.commands.workflow.request import Request
from pvegen.describe.load import DEFAULT
from pvegen.support.wrapping import print_wrapped


@click.command("pull")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@click.option("--yes", "-y", is_flag=True, help="Do not ask.")
@click.option(
    "--add",
    "patterns",
    multiple=True,
    metavar="PATTERN",
    help="Also describe older objects, such as 'user/*'; can be repeated.",
)
@click.option(
    "--facts",
    type=options.FILE_PATH,
    metavar="FILE",
    help="Do not connect, but read the report of all_nodes.sh, or one node's output of probe.sh.",
)
@deployment_options
def command(yes: bool, patterns: tuple[str, ...], facts: Path | None, **given: Any) -> int:
    """Edit the description to keep changes made in the cluster.

    It shows the diff and asks, for all changes or for each one. Your own edits win, and nothing on the nodes is
    changed.

    Exit status: 0 all changes are in the description; 4 some are not, or you have declined; 1 it has failed.
    """
    if given["file"] == "-":
        raise click.UsageError("Standard input cannot be edited. Name the description's file.")
    outcome = Pull(Request(**given), patterns, yes=yes).run(facts)
    print_wrapped(outcome.text)
    return outcome.status
