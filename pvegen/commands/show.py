"""`pvegen show`: prints an equivalent description with all derived values filled in."""

import json
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.describe.writing.expanded import expand_description
from pvegen.targets import Targets
lazy from pvegen.describe.writing import commented_toml


@click.command("show")
@click.argument("file", type=options.FILE, default="cluster.toml")
@options.targets
@options.make_format_option("toml", "json")
def command(**given: Any) -> int:
    """Print a description with all derived values filled in."""
    return print_expanded_description(**given)


def print_expanded_description(file: str, *, targets: str | None, form: str) -> int:
    """Prints the expanded description as commented TOML or as JSON. Diagnostics go to standard error."""
    all_targets = Targets(targets)
    expanded = expand_description(load_description_or_exit(file, all_targets), all_targets)
    if form == "json":
        print(json.dumps(expanded.data, indent=2))
        return 0
    print(commented_toml.dump_commented_toml(expanded.data, expanded.notes), end="")
    return 0
