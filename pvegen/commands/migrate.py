"""`pvegen migrate`: converts a description of format 1 or 2 to format 3."""

import os
from pathlib import Path

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import get_valid_description_or_exit
from pvegen.describe.load import DEFAULT, load_description
from pvegen.describe.model.description import FORMAT
from pvegen.migration import migration_message
from pvegen.migration.differences import list_differences
from pvegen.migration.edits import convert_files
from pvegen.pull.files import DescriptionFiles
from pvegen.support.wrapping import print_wrapped
from pvegen.targets import Targets


@click.command("migrate")
@click.argument("file", type=options.FILE, default=DEFAULT, metavar="[FILE]")
@options.targets
def command(file: str, targets: str | None) -> int:
    """Convert a description of format 1 or 2 to format 3.

    It edits FILE and the files that it includes, and names each line whose meaning changes. It does not connect.
    """
    if file == "-":
        raise click.UsageError("Standard input cannot be edited. Name the description's file.")
    all_targets = Targets(targets)
    # The errors that only stop a build can be fixed afterwards.
    old = get_valid_description_or_exit(load_description(file, all_targets, as_baseline=True)).description
    if old.format == FORMAT:
        print_wrapped(migration_message("current", file=file))
        return 0

    files = DescriptionFiles(Path(file))
    edits = convert_files(files, old)
    converted = files.load(edits.texts, all_targets, as_baseline=True)
    view = get_valid_description_or_exit(converted)

    # A second run cannot find the differences, so they are shown before any file is replaced.
    for path, text in list_differences(view, all_targets.load(old.cluster.target), old.format):
        source, written = converted.source.find_origin(path)
        print_wrapped(f"{os.fspath(files.folder / source.name)}:{source.locate(written).line}: {text}")
    files.write(edits.texts)
    print_wrapped("", migration_message("converted", file=file, format=old.format), *edits.messages)
    print_wrapped("", migration_message("next", file="" if file == DEFAULT else f" {file}"))
    return 0
