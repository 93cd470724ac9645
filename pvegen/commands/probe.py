"""`pvegen probe`: prints the script that collects a node's current settings for `pvegen import`."""

from __future__ import annotations

import sys
from pathlib import Path

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.probe.script import build_probe_script


@click.command("probe")
@click.option("-o", "--output", type=options.FILE_PATH, metavar="FILE", help="Write to FILE instead of printing.")
def command(output: Path | None) -> int:
    """Print a script that collects a node's facts for import."""
    return write_probe_script(output)


def write_probe_script(output: Path | None) -> int:
    """Writes the probe script to a file or to standard output, with Unix line endings on every platform."""
    text = build_probe_script().encode()
    if output:
        file.write_atomically(output, text)
    else:
        sys.stdout.flush()
        sys.stdout.buffer.write(text)
    return 0
