"""`pvegen update`: builds the description, and performs a rolling update."""

from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.workflow.command_line import build_description, deployment_options
from pvegen.commands.workflow.request import Request
from pvegen.commands.workflow.updating import update_message
from pvegen.commands.workflow.updating.sequence import update_cluster
from pvegen.describe.load import DEFAULT
from pvegen.remote.package_report import fetch_package_report


@click.command("update")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@click.option("--medium", metavar="DIR", help="For air-gapped nodes: their folder with the APT sources of a medium.")
@click.option(
    "--report", type=options.FILE_PATH, metavar="FILE", help="Update nothing, but write the report for `pvegen medium`."
)
@deployment_options
@click.option("--verbose", "-v", is_flag=True, help="Show the complete output of update.sh, APT and the migrations.")
def command(medium: str | None, report: Path | None, **given: Any) -> int:
    """Install updates and reboot, one node at a time.

    It builds the description first; a new target makes it an upgrade. Guests are migrated, and it asks before it stops
    one. After a failure or Ctrl+C, run the same command again.

    Exit status: 0 all nodes are up to date; 4 a manual step comes first; 1 it has failed.
    """
    if medium is not None and not medium.startswith("/"):
        raise click.UsageError("--medium takes an absolute path on the nodes, such as /mnt/medium.")
    deployment = build_description(Request(medium=medium, **given))
    if report:
        file.write_atomically(report, fetch_package_report(deployment.cluster))
        print(update_message("report_written", path=report))
        return 0
    return update_cluster(deployment.cluster, deployment.advice)
