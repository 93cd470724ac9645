"""What several calls take: descriptions, the form of a report, folders of a site's own."""

from __future__ import annotations

from typing import Any

import click

from pvegen.calls.parameters import FILE, FOLDER, FOLDER_PATH
from pvegen.report import FORMATS

files = click.argument("files", nargs=-1, type=FILE, metavar="[FILE]...")
strict = click.option("--strict", is_flag=True, help="Treat warnings as errors.")
targets = click.option(
    "--targets", type=FOLDER, metavar="DIR", help="Your own targets; they replace pvegen's of the same name."
)


def _delegate_legacy_snippets(context: click.Context, _: click.Parameter, folder: Any) -> Any:
    """A folder of snippets; where it fits an earlier version alone, that one does the whole call."""
    if folder is not None and not context.resilient_parsing:
        from pvegen import catalogue, errors
        from pvegen.shell import legacy

        if files := legacy.find_legacy_snippets(str(folder)):
            errors.print_error(catalogue.format_message("build", "released", path=folder, files=", ".join(files)))
            context.exit(legacy.run_legacy_version(context.obj))
    return folder


snippets = click.option(
    "--snippets",
    type=FOLDER_PATH,
    metavar="DIR",
    callback=_delegate_legacy_snippets,
    help="Your own shell snippets; they replace pvegen's of the same name.",
)
report_format = click.option(
    "--format",
    "form",
    type=click.Choice(FORMATS),
    default="text",
    show_default=True,
    help="The format of the report.",
)
