"""Report the mistakes of descriptions: what all calls that read some have in common."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from typing import TextIO

from click.exceptions import Exit

from pvegen import errors
from pvegen.describe.derivation.views import View
from pvegen.describe.load import DEFAULT, LoadResult, load_descriptions
from pvegen.diagnostic import has_errors
from pvegen.targets import Targets


def load_description_or_exit(file: str, targets: Targets, *, strict: bool = False) -> View:
    """What a call's one description comes to. All that is wrong is told; what would stop a build ends the call."""
    loaded = load_descriptions([] if file == DEFAULT else [file], targets)
    if code := report_diagnostics(loaded, "text", strict=strict, stream=sys.stderr):
        raise Exit(code)
    return get_view_or_exit(loaded[0])


def get_view_or_exit(loaded: LoadResult) -> View:
    """What a description comes to; its errors are told, and end the call."""
    if loaded.view is None:
        raise Exit(report_diagnostics([loaded], "text", strict=False, stream=sys.stderr))
    return loaded.view


def report_diagnostics(
    loaded: Sequence[LoadResult], form: str, *, strict: bool, stream: TextIO, always: bool = False
) -> int:
    """Write the report to a stream; 1 if something stops a build, else 0.

    always: also where there is nothing to report.
    """
    from pvegen import report

    checked = [(one.source, one.mistakes) for one in loaded]
    if always or any(mistakes for _, mistakes in checked):
        stream.write(report.render_report(checked, form, strict=strict, colour=report.supports_colour(stream)))
    return errors.EXIT_FAILURE if any(has_errors(mistakes, strict) for _, mistakes in checked) else 0
