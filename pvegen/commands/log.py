"""`pvegen log`: prints the applies that the nodes have recorded."""

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.commands.workflow.records import ClusterRecords
from pvegen.describe.load import DEFAULT
from pvegen.messages import errors
from pvegen.pull.log import format_log_as_json, list_log_lines
from pvegen.remote.login import log_in_to_nodes
from pvegen.remote.nodes import list_unbuilt_nodes
from pvegen.support.wrapping import print_wrapped
from pvegen.targets import Targets


@click.command("log")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@options.hosts
@options.user
@options.targets
@options.make_format_option("text", "json")
def command(file: str, hosts: tuple[str, ...], user: str, targets: str | None, form: str) -> int:
    """Show who has applied which changes, and when.

    It reads the nodes' record of `pvegen apply`, so it also shows your colleagues' changes. The newest comes first.

    Exit status: 0 done; 1 no node could be reached, or a record could not be read.
    """
    view = load_description_or_exit(file, Targets(targets))
    nodes = list_unbuilt_nodes({node.name: node.host for node in view.nodes}, hosts, user)
    logins = log_in_to_nodes(nodes, needs_all=False)
    for node in nodes:
        if logins[node.name].error:
            errors.print_error(logins[node.name].error)

    records = ClusterRecords(view, [node for node in nodes if not logins[node.name].error])
    for problem in sorted(records.problems):
        errors.print_error(problem)
    if form == "json":
        print(format_log_as_json(view.description.cluster.name, records.history))
    else:
        print_wrapped(*list_log_lines(records.history))
    return errors.EXIT_FAILURE if records.problems else 0
