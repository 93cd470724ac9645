"""Calls about a change or a line of a script: what it means and where it comes from."""

from __future__ import annotations

from typing import Any

import click

from pvegen.calls import shared
from pvegen.calls.parameters import FILE, FOLDER, FOLDER_PATH, TARGET

_description = click.option(
    "-d",
    "--description",
    "stated",
    type=FILE,
    metavar="FILE",
    help="The description; by default pvegen searches for it.",
)


@click.command()
@click.argument("where", type=FILE, metavar="SCRIPT:LINE|STEP")
@_description
@shared.snippets
@shared.targets
@click.option("--format", "form", type=click.Choice(("text", "json")), default="text", show_default=True)
def trace(**given: Any) -> int:
    """Show where a line or step of a script comes from.

    It prints the step, the snippet, the keys of the description and the facts of the target.
    In place of LINE, give a step's name, or the line of TAP that a run printed.
    """
    from pvegen.commands.trace import print_trace

    return print_trace(**given)


@click.command()
@click.argument("file", type=FILE, required=False)
@click.option("--target", type=TARGET, metavar="NAME", help="The nodes' system; `pvegen targets` lists them.")
@click.option("--digest", is_flag=True, help="Print only its SHA-256.")
@click.option("--function", metavar="NAME", help="Print only this function, and all that it calls.")
@shared.snippets
@shared.targets
@click.option("--format", "form", type=click.Choice(("text", "json")), default="text", show_default=True)
def runtime(**given: Any) -> int:
    """Print the runtime, the part that all scripts share.

    Read it once for each version of pvegen. FILE does not change it, but states the nodes'
    system: there is one text for each network manager.
    """
    from pvegen.commands.runtime import print_runtime

    if given["function"] is not None and (given["digest"] or given["form"] == "json"):
        raise click.UsageError("--function prints shell: it takes neither --digest nor --format json.")
    return print_runtime(**given)


@click.command()
@click.argument("described", type=FILE, default="cluster.toml", metavar="[FILE]")
@click.option("--dist", type=FOLDER, metavar="DIR", help="Compare with what DIR was built from (dist).")
@click.option("--against", type=FILE, metavar="FILE", help="Compare with another description.")
@click.option("--since", metavar="REV", help="Compare with FILE at this git revision.")
@click.option("--exit-code", is_flag=True, help="Exit with 4 if anything changes.")
@click.option(
    "--runbook",
    type=FOLDER_PATH,
    metavar="DIR",
    help="Write what to type, in order, to bring the running cluster to it: CHANGE.md, change.html, change.sh.",
)
@click.option(
    "--replaced", multiple=True, metavar="NODE", help="With --runbook: a new machine takes this node's place."
)
@shared.snippets
@shared.targets
@click.option("--format", "form", type=click.Choice(("text", "markdown", "json")), default="text", show_default=True)
def diff(**given: Any) -> int:
    """Show what a change to a description does, with its risk.

    FILE is compared with what dist/ was built from, or with what --against or --since names.
    """
    from pvegen.commands.diff import print_diff

    if sum(given[name] is not None for name in ("dist", "against", "since")) > 1:
        raise click.UsageError("--dist, --against and --since say what to compare with: give one of them.")
    if given["replaced"] and given["runbook"] is None:
        raise click.UsageError("--replaced works only with --runbook.")
    return print_diff(**given)
