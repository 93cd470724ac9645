"""`pvegen probe`: prints the script that collects a node's current settings for `pvegen import`."""

import sys
from collections.abc import Collection
from pathlib import Path

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.probe import import_message
from pvegen.probe.host import list_host_tables
from pvegen.probe.script import build_probe_script


def _parse_host_tables(_context: click.Context, _parameter: click.Parameter, values: tuple[str, ...]) -> set[str]:
    """Returns the names that the `--host` options list, separated by commas."""
    tables = list_host_tables()
    names = {name.strip() for value in values for name in value.split(",")}
    if unknown := sorted(names - {*tables, "all"}):
        raise click.BadParameter(import_message("host_unknown", name=unknown[0], known=", ".join(tables)))
    return set(tables) if "all" in names else names


host_option = click.option(
    "--host",
    "host_tables",
    multiple=True,
    metavar="SETTINGS",
    callback=_parse_host_tables,
    help=f"Include these host settings, separated by commas: {', '.join([*list_host_tables(), 'all'])}.",
)


@click.command("probe")
@click.option("-o", "--output", type=options.FILE_PATH, metavar="FILE", help="Write to FILE instead of printing.")
@host_option
def command(output: Path | None, host_tables: Collection[str]) -> int:
    """Print a script that collects a node's facts for import."""
    return write_probe_script(output, host_tables)


def write_probe_script(output: Path | None, host_tables: Collection[str] = ()) -> int:
    """Writes the probe script to a file or to standard output, with Unix line endings on every platform."""
    text = build_probe_script(host_tables).encode()
    if output:
        file.write_atomically(output, text)
    else:
        sys.stdout.flush()
        sys.stdout.buffer.write(text)
    return 0
