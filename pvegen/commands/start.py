"""`pvegen start`: builds the description, ends a planned stop, and verifies the nodes."""

from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.workflow.command_line import build_and_run, deployment_options
from pvegen.commands.workflow.deployment import Deployment
from pvegen.commands.workflow.power import start_nodes
from pvegen.commands.workflow.request import Request
from pvegen.commands.workflow.verification import verify_nodes
from pvegen.describe.load import DEFAULT
from pvegen.remote.outcome import Outcome


@click.command("start")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@click.option("--force", is_flag=True, help="Finish without the nodes that are off, and despite guests that fail.")
@deployment_options
@click.option("--verbose", "-v", is_flag=True, help="Show the complete output of update.sh and of verify.")
def command(force: bool, **given: Any) -> int:
    """Bring the guests back after a stop and power-on.

    It waits for the nodes, starts the guests in order, restores HA and Ceph's flags, and verifies. It also cancels an
    unfinished stop, and can be repeated.

    Exit status: 0 the cluster is complete; 4 it was refused, or verify has found a fault; 1 it has failed.
    """

    def start_and_verify(deployment: Deployment) -> Outcome:
        failure = start_nodes(deployment.cluster, deployment.advice, force=force)
        return failure or verify_nodes(deployment)

    return build_and_run(Request(**given), start_and_verify)
