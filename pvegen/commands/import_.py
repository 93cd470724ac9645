"""`pvegen import`: creates a cluster description from the settings of running nodes."""

import sys
import tomllib
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.check import check_descriptions
from pvegen.commands.import_sources import collect_facts, is_address
from pvegen.commands.init import add_schema_line, create_companion_files
from pvegen.commands.probe import host_option
from pvegen.commands.workflow.request import Request
from pvegen.describe.load import DEFAULT
from pvegen.describe.writing.starter import format_file_argument
from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError, print_error
from pvegen.probe import import_message
from pvegen.probe.description import format_description
from pvegen.probe.facts import Facts
from pvegen.probe.host import require_host_facts
from pvegen.probe.node import get_host_address
from pvegen.probe.releases import describe_untested_releases
from pvegen.probe.unsafe_choices import format_unsafe_lines
from pvegen.targets import Targets


@click.command("import")
@click.argument("sources", nargs=-1, type=options.FILE, metavar="[ADDRESS|FACTS]...")
@click.option(
    "--ssh",
    "hosts",
    multiple=True,
    metavar="DESTINATION",
    help="Like ADDRESS, even if a file has that name; can be repeated.",
)
@options.user
@click.option(
    "-o",
    "--output",
    type=options.FILE,
    metavar="FILE",
    help="Write to FILE, or print with -. Default: cluster.toml with an ADDRESS, and otherwise -.",
)
@click.option(
    "--no-network", is_flag=True, help="Describe only the nodes' addresses, and leave their network unmanaged."
)
@click.option(
    "--exclusive", is_flag=True, help="Add [exclusive], so that plans remove undescribed users, permissions and jobs."
)
@host_option
@options.targets
def command(sources: tuple[str, ...], hosts: tuple[str, ...], output: str | None, **given: Any) -> int:
    """Create the description of an existing cluster.

    ADDRESS is any one node, or its ssh destination. The other members are found and read too. Nothing is changed.

    Without ssh, each FACTS file holds the output of the `pvegen probe` script on one node.
    """
    if not sources and not hosts:
        raise click.UsageError("No node was given. Example: pvegen import 10.0.0.11")
    addresses = [source for source in sources if is_address(source)]
    paths = [Path(source) for source in sources if source not in addresses]
    output = output or (DEFAULT if addresses else "-")
    return import_description(paths, [*addresses, *hosts], None if output == "-" else Path(output), **given)


def import_description(
    paths: Sequence[Path],
    hosts: Sequence[str],
    output: Path | None,
    *,
    targets: str | None,
    user: str = "root",
    no_network: bool = False,
    exclusive: bool = False,
    host_tables: Collection[str] = (),
) -> int:
    """Generates a description of an existing cluster, and writes it to `output` or to standard output.

    - `paths`: files with the output of the probe script, which collects a node's settings.
    - `hosts`: ssh destinations on which to run that script. It also runs on the other members of their cluster.
    - `user`: the account wherever a destination names none.
    - `exclusive`: add the table [exclusive].
    - `host_tables`: the host settings to collect over ssh, which the files must have too.

    Raises UserError, and writes nothing, if the cluster has a required setting that no description allows.
    """
    if output and output.exists():
        raise UserError(import_message("exists", path=output))
    all_targets = Targets(targets)
    if len(hosts) == 1:
        # Its account also serves for the other members.
        user = hosts[0].removeprefix("ssh://").rpartition("@")[0] or user
    node_facts = collect_facts(paths, hosts, user, host_tables)
    require_host_facts(node_facts, host_tables)

    text, warnings = format_description(node_facts, all_targets, with_network=not no_network, exclusive=exclusive)
    if warnings:
        print_error("\n".join(map(escape_unprintable, warnings)))
    for line in describe_untested_releases(node_facts, all_targets):
        print(escape_unprintable(line), file=sys.stdout if output else sys.stderr)
    if output is None:
        sys.stdout.write(text)
        for line in format_unsafe_lines(text):
            print(line, file=sys.stderr)
        return 0

    text = add_schema_line(text)
    file.write_atomically(output, text.encode())
    data = tomllib.loads(text)
    print(import_message("written", path=output, count=len(data["node"]), cluster=data["cluster"]["name"]))
    create_companion_files(output)
    status = check_descriptions([str(output)], targets=targets, strict=False, form="text")

    for line in format_unsafe_lines(text):
        print(line)
    print(import_message("takeover"))
    if paths:
        print(import_message("next_build", argument=format_file_argument(str(output))))
    else:
        request = Request(
            str(output), hosts=_list_host_options(node_facts, data["node"], user), user=user, targets=targets
        )
        print(import_message("next_plan", command=request.format_command("plan")))
    return status


def _list_host_options(node_facts: Sequence[Facts], nodes: Sequence[dict[str, Any]], user: str) -> list[str]:
    """Returns NODE=DESTINATION for each node that was not reached simply by its described address."""
    addresses = {node["name"]: get_host_address(node) for node in nodes}
    others = [facts for facts in node_facts if facts.source.removeprefix(f"{user}@") != addresses.get(facts.node)]
    return [f"{facts.node}={facts.source}" for facts in others]
