"""`pvegen import`: creates a cluster description from the settings that `pvegen probe` collected on the nodes."""

from __future__ import annotations

import sys
import tomllib
from collections.abc import Collection, Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.probe import host_option
from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError, print_error
from pvegen.probe import import_message
from pvegen.probe.description import format_description
from pvegen.probe.facts import MAX_SIZE, BrokenFacts, Facts, parse_facts
from pvegen.probe.host import list_collected_tables, require_host_facts
from pvegen.probe.script import build_probe_script
from pvegen.remote.login_errors import diagnose_login
from pvegen.remote.nodes import add_default_user, is_valid_ssh_destination
from pvegen.remote.ssh import LOST, Ssh, is_root_destination
from pvegen.targets import Targets


@click.command("import")
@click.argument("paths", nargs=-1, type=options.FILE_PATH, metavar="[FACTS]...")
@click.option(
    "--ssh",
    "hosts",
    multiple=True,
    metavar="DESTINATION",
    help="Read the facts from this node over ssh; can be repeated.",
)
@options.user
@click.option("-o", "--output", type=options.FILE_PATH, metavar="FILE", help="Write to FILE instead of printing.")
@click.option(
    "--no-network", is_flag=True, help="Describe only the nodes' addresses, and leave their network unmanaged."
)
@click.option(
    "--exclusive", is_flag=True, help="Add [exclusive], so that plans remove undescribed users, permissions and jobs."
)
@host_option
@options.targets
def command(**given: Any) -> int:
    """Create the description of an existing cluster.

    Each FACTS file holds the output of the `pvegen probe` script on one node.
    """
    if not given["paths"] and not given["hosts"]:
        raise click.UsageError("No nodes were given. Pass a FACTS file or --ssh DESTINATION for each node.")
    return import_description(**given)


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
    - `hosts`: ssh destinations on which to run that script. `user` is the account wherever they name none.
    - `exclusive`: add the table [exclusive].
    - `host_tables`: the host settings to collect over ssh, which the files must have too.

    Raises UserError, and writes nothing, if the cluster has a required setting that no description allows.
    """
    if output and output.exists():
        raise UserError(import_message("exists", path=output))
    known = Targets(targets)
    found = _parse_probe_outputs([*_read_probe_output_files(paths), *_run_probe_over_ssh(hosts, user, host_tables)])
    require_host_facts(found, host_tables)
    text, warnings = format_description(found, known, with_network=not no_network, exclusive=exclusive)
    if warnings:
        print_error("\n".join(map(escape_unprintable, warnings)))
    if output is None:
        sys.stdout.write(text)
        return 0
    file.write_atomically(output, text.encode())
    data = tomllib.loads(text)
    print(import_message("written", path=output, count=len(data["node"]), cluster=data["cluster"]["name"]))
    if list_collected_tables(found):
        print(import_message("apply_once"))
    from pvegen.commands.check import check_descriptions

    return check_descriptions([str(output)], targets=targets, strict=False, form="text")


def _read_probe_output_files(paths: Sequence[Path]) -> Iterator[tuple[str, bytes | str]]:
    """Reads files that hold the output of the probe script, and yields (file name, content as bytes) for each.

    For an unreadable file, an error message (a string) takes the place of the content.
    """
    for path in paths:
        try:
            with path.open("rb") as stream:
                yield str(path), stream.read(MAX_SIZE + 1)
        except OSError as error:
            yield str(path), import_message("unreadable", path=path, why=error)


def _run_probe_over_ssh(
    hosts: Sequence[str], user: str, host_tables: Collection[str]
) -> Iterator[tuple[str, bytes | str]]:
    """Collects the settings of each host by running the probe script over ssh.

    Yields the script's output as bytes, or an error message as a string if the host failed.
    """
    for host in hosts:
        if not is_valid_ssh_destination(host):
            yield host, import_message("no_destination", host=host)
            continue
        # The script is too long for a command line.
        ssh, script = Ssh(add_default_user(host, user)), build_probe_script(host_tables).encode()
        done = ssh.run("sh -s", stdin=script)
        if done.status not in (0, LOST) and not is_root_destination(ssh.destination):
            # An account without sudo can still read a part of the settings. The import then warns of that.
            done = Ssh(ssh.destination, as_root=False).run("sh -s", stdin=script)
        if done.status:
            why = done.err.strip().rpartition("\n")[2]
            yield host, diagnose_login(host, ssh, done) or import_message("unreachable", host=ssh.destination, why=why)
        else:
            yield host, done.out.encode("utf-8", "surrogateescape")


def _parse_probe_outputs(texts: Iterable[tuple[str, bytes | str]]) -> list[Facts]:
    """Parses the settings collected from all nodes. Raises one UserError that lists every unusable input."""
    by_node: dict[str, Facts] = {}
    problems = []
    for source, text in texts:
        try:
            if isinstance(text, str):
                problems.append(text)
                continue
            facts = parse_facts(source, text)
        except BrokenFacts as broken:
            problems.append(import_message(broken.reason, path=source))
            continue
        if facts.node in by_node:
            problems.append(import_message("twice", path=source, other=by_node[facts.node].source, node=facts.node))
        elif facts.one.get("user", "0") != "0":
            print_error(import_message("not_root", path=source))
        by_node.setdefault(facts.node, facts)
    if problems:
        raise UserError("\n".join(problems))
    return list(by_node.values())
