"""`pvegen check`: reports all errors and warnings in descriptions."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from typing import Any

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import report_diagnostics
from pvegen.describe import load as description
from pvegen.targets import Targets


@click.command("check")
@options.files
@options.targets
@options.strict
@options.report_format
def command(**given: Any) -> int:
    """Report all errors and warnings in descriptions."""
    return check_descriptions(**given)


def check_descriptions(files: Sequence[str], *, targets: str | None, strict: bool, form: str) -> int:
    """Prints the diagnostics of the descriptions. Returns 1 for errors, and with `strict` also for warnings."""
    return report_diagnostics(
        description.load_descriptions(files, Targets(targets)), form, strict=strict, stream=sys.stdout, always=True
    )
