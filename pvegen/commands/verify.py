"""`pvegen verify`: builds the description, and verifies the nodes against it."""

from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.workflow.command_line import build_and_run, shared_options
from pvegen.commands.workflow.request import Request
from pvegen.commands.workflow.verification import verify_nodes
from pvegen.describe.load import DEFAULT


@click.command("verify")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@shared_options
def command(**given: Any) -> int:
    """Test that the nodes are as described, and look for faults.

    It builds the description first, and changes nothing on the nodes.

    Exit status: 0 the cluster is complete; 4 a node is not as described, or has a fault; 1 a node could not be
    verified.
    """
    return build_and_run(Request(**given), verify_nodes)
