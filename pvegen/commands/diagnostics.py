"""Loads descriptions and reports their diagnostics, for all commands that read a description."""

import os
import sys
from collections.abc import Sequence
from typing import TextIO

from click.exceptions import Exit

from pvegen.describe.derivation.views import View
from pvegen.describe.load import DEFAULT, LoadResult, load_descriptions
from pvegen.messages import catalogue, errors
from pvegen.messages.diagnostic import has_errors
from pvegen.targets import Targets
lazy from pvegen import error_report


def load_description_or_exit(file: str, targets: Targets, *, strict: bool = False) -> View:
    """Loads one description and prints its errors and warnings. Exits if they would stop a build."""
    loaded = load_descriptions([] if file == DEFAULT else [file], targets)
    status = report_diagnostics(loaded, "text", strict=strict, stream=sys.stderr)
    if status:
        raise Exit(status)
    return get_valid_description_or_exit(loaded[0])


def get_valid_description_or_exit(loaded: LoadResult) -> View:
    """Returns a loaded cluster description with its derived values. If it has errors, prints them and exits."""
    if loaded.view is None:
        raise Exit(report_diagnostics([loaded], "text", strict=False, stream=sys.stderr))
    return loaded.view


def refuse_windows_device_names(loaded: Sequence[LoadResult]) -> None:
    """Raises UserError on Windows if a file of the build would be a device, even if that warning is accepted."""
    error_names = {diagnostic.error_name for result in loaded for diagnostic in (*result.diagnostics, *result.accepted)}
    if os.name == "nt" and "windows_device_name" in error_names:
        raise catalogue.make_user_error("build", "device")


def report_diagnostics(
    loaded: Sequence[LoadResult], form: str, *, strict: bool, stream: TextIO, always: bool = False
) -> int:
    """Writes the diagnostics to a stream, and returns 1 if they stop a build, otherwise 0.

    With `always`, a report is written even if there are no diagnostics.
    """
    checked = [(result.source, result.diagnostics) for result in loaded]
    if always or any(diagnostics for _, diagnostics in checked):
        stream.write(
            error_report.render_report(checked, form, strict=strict, colour=error_report.supports_colour(stream))
        )
    return errors.EXIT_FAILURE if any(has_errors(diagnostics, strict) for _, diagnostics in checked) else 0
