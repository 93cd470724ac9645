"""`pvegen schema`: prints the JSON Schema of a description."""

import click

from pvegen.commands import options
from pvegen.commands.schema_file import format_schema
from pvegen.targets import Targets


@click.command("schema")
@options.targets
def command(targets: str | None) -> int:
    """Print the JSON Schema of a description, for editors."""
    print(format_schema(Targets(targets)), end="")
    return 0
