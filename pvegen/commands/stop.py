"""`pvegen stop`: builds the description, and powers off one node or the whole cluster."""

from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.workflow.command_line import build_and_run, deployment_options
from pvegen.commands.workflow.power import stop_nodes
from pvegen.commands.workflow.request import Request
from pvegen.describe.load import DEFAULT


@click.command("stop")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@click.option("--node", "names", multiple=True, metavar="NODE", help="Migrate this node's guests, and power it off.")
@click.option("--all", "is_all", is_flag=True, help="Shut down all guests in order, and power all nodes off.")
@deployment_options
@click.option("--verbose", "-v", is_flag=True, help="Show the complete output of update.sh and the migrations.")
def command(names: tuple[str, ...], is_all: bool, **given: Any) -> int:
    """Power off one node for a repair, or the whole cluster.

    It shows its plan and asks. After a failure, run it again, or cancel it with `pvegen start`.

    Exit status: 0 the nodes are powering off; 4 it was refused, or continues without this login; 1 it has failed.
    """
    if len(names) + is_all != 1:
        raise click.UsageError("Give either one --node NODE or --all.")
    name = None if is_all else names[0]
    return build_and_run(Request(**given), lambda built: stop_nodes(built.cluster, built.advice, name))
