"""Calls about a description: begin, check, build and explain it."""

from __future__ import annotations

from typing import Any

import click

from pvegen.calls import shared
from pvegen.calls.parameters import EXPLAINED, FILE, FILE_PATH, FOLDER_PATH, TARGET


@click.command()
@click.argument("file", type=FILE, default="cluster.toml")
@click.option("--target", type=TARGET, metavar="NAME", help="The nodes' system; `pvegen targets` lists them.")
@click.option("--name", metavar="NAME", help="The cluster's name.")
@click.option(
    "--nodes", metavar="NODES", help="Their number, or their names: pve1,pve2 or pve1=10.0.0.11,pve2=10.0.0.12."
)
@click.option("--network", metavar="NETWORK", help="The network of the nodes' addresses, such as 10.0.0.0/24.")
@click.option("--gateway", metavar="ADDRESS", help="Their gateway; by default the first address of the network.")
@click.option("--nic", metavar="NIC", help="The network card below the bridge.")
@click.option("--domain", metavar="DOMAIN", help="The nodes' DNS domain.")
@click.option("--timezone", metavar="ZONE", help="The nodes' time zone; the desk's by default.")
def init(file: str, **answers: str | None) -> int:
    """Write a first description that builds as it is.

    On a terminal, without options, it asks questions. It never overwrites a file.
    """
    from pvegen.commands.init import create_description

    return create_description(file, answers)


@click.command()
@shared.files
@click.option(
    "-o",
    "--output",
    type=FOLDER_PATH,
    default="dist",
    show_default=True,
    metavar="DIR",
    help="Write the folder of each cluster there.",
)
@click.option("--check", is_flag=True, help="Write nothing; name what is stale in DIR.")
@click.option("--diff", is_flag=True, help="With --check: show how it differs.")
@click.option("--no-lint", is_flag=True, help="Do not run ShellCheck on the scripts.")
@shared.snippets
@shared.targets
@shared.strict
@shared.report_format
def build(no_lint: bool, **given: Any) -> int:
    """Compile descriptions to DIR/<cluster>/<node>.sh."""
    from pvegen.commands.build import build_descriptions

    if given["diff"] and not given["check"]:
        raise click.UsageError("--diff goes with --check. To compare descriptions: pvegen diff")
    return build_descriptions(lint=not no_lint, **given)


@click.command()
@click.argument("file", type=FILE, default="cluster.toml")
@click.option(
    "-o",
    "--output",
    type=FOLDER_PATH,
    default="answers",
    show_default=True,
    metavar="DIR",
    help="Write NODE.toml there for each node.",
)
@click.option(
    "--key",
    "keys",
    type=FILE_PATH,
    multiple=True,
    metavar="FILE",
    help="A public ssh key that may log in as root; can be repeated. By default the desk's own.",
)
@click.option(
    "--password-hash",
    type=FILE_PATH,
    metavar="FILE",
    help="Root's password as a hash, as `openssl passwd -6` prints it. By default pvegen asks for it.",
)
@shared.targets
@shared.strict
def answer(**given: Any) -> int:
    """Write answer files for the installer of empty machines."""
    from pvegen.commands.answer import write_answer_files

    return write_answer_files(**given)


@click.command()
@shared.files
@shared.targets
@shared.strict
@shared.report_format
def check(**given: Any) -> int:
    """Show all mistakes in descriptions."""
    from pvegen.commands.check import check_descriptions

    return check_descriptions(**given)


@click.command()
@click.argument("file", type=FILE, default="cluster.toml")
@shared.targets
@click.option("--format", "form", type=click.Choice(("toml", "json")), default="toml", show_default=True)
def show(**given: Any) -> int:
    """Print a description with all derived values filled in."""
    from pvegen.commands.show import print_expanded_description

    return print_expanded_description(**given)


@click.command()
@shared.targets
def schema(targets: str | None) -> int:
    """Print the JSON Schema of a description, for editors."""
    from pvegen.commands.schema import print_schema

    return print_schema(targets)


@click.command()
@click.argument("name", type=EXPLAINED, metavar="[CODE|KEY]", required=False)
def explain(name: str | None) -> int:
    """Explain a mistake or a key.

    CODE is that of a mistake, such as PVE104. KEY is a key of the description, such as
    node.address, or a table, such as node.vlan, for all its keys. Without either: list all codes.
    """
    from pvegen.commands.explain import explain_topic

    return explain_topic(name)


@click.command()
@click.argument("words", nargs=-1, type=TARGET, metavar="[NAME | diff NAME NAME]")
@shared.targets
@click.option("--format", "form", type=click.Choice(("text", "json")), default="text", show_default=True)
def targets(words: tuple[str, ...], targets: str | None, form: str) -> int:
    """List the systems that nodes can run.

    With a NAME: show its facts, each with its source and how certain it is. With diff and two
    NAMEs: show the facts that differ.
    """
    from pvegen.commands import targets as command

    if not words:
        return command.print_target_table(targets, form=form)
    if len(words) == 1:
        return command.print_target_facts(words[0], targets, form=form)
    if words[0] == "diff" and len(words) == 3:
        return command.print_target_diff(words[1], words[2], targets, form=form)
    raise click.UsageError("Give nothing, one NAME, or diff and two NAMEs.")
