"""`pvegen schema`: prints the JSON Schema of a description."""

from __future__ import annotations

import json

import click

from pvegen.commands import options
from pvegen.describe.writing.json_schema import build_json_schema
from pvegen.targets import Targets


@click.command("schema")
@options.targets
def command(targets: str | None) -> int:
    """Print the JSON Schema of a description, for editors."""
    print(format_schema(targets))
    return 0


def format_schema(targets: str | None) -> str:
    """Returns the JSON Schema. Editors use it if the description starts with the line `#:schema FILE`."""
    return json.dumps(build_json_schema(Targets(targets)), indent=2)
