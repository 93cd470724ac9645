"""`pvegen schema`: prints the JSON Schema of a description."""

from __future__ import annotations

import json

import click

from pvegen.commands import options
from pvegen.describe.writing.json_schema import build_json_schema as made_from_model
from pvegen.targets import Targets


@click.command("schema")
@options.targets
def command(targets: str | None) -> int:
    """Print the JSON Schema of a description, for editors."""
    return print_schema(targets)


def print_schema(targets: str | None) -> int:
    """Prints the JSON Schema. Editors use it if the description starts with the line `#:schema FILE`."""
    print(json.dumps(made_from_model(Targets(targets)), indent=2))
    return 0
