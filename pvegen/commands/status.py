"""`pvegen status`: builds the description, and compares each node's latest scheduled check with it."""

from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.run import run_on_nodes
from pvegen.commands.workflow.command_line import build_description, deployment_options, node_option
from pvegen.commands.workflow.request import Request
from pvegen.describe.load import DEFAULT


@click.command("status")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@node_option
@deployment_options
def command(only: tuple[str, ...], **given: Any) -> int:
    """Show the result of each node's latest scheduled check.

    It builds the description first, and runs no script. A node without [watch] shows its latest verify.

    Exit status: 0 the cluster is complete; 1 it is not, or a check is overdue.
    """
    deployment = build_description(Request(**given))
    return run_on_nodes(
        "status",
        words=(),
        built=deployment.cluster.folder,
        only=only,
        hosts=deployment.request.hosts,
        user=deployment.request.user,
        receipts=deployment.receipt_folder.parent,
        advice=deployment.advice,
    )
