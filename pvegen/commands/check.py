"""`pvegen check`: every mistake of descriptions."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from pvegen.commands.diagnostics import report_diagnostics
from pvegen.describe import load as description
from pvegen.targets import Targets


def check_descriptions(files: Sequence[str], *, targets: str | None, strict: bool, form: str) -> int:
    """Report on standard output; 1 if a description has an error (or, when strict, a warning)."""
    return report_diagnostics(
        description.load_descriptions(files, Targets(targets)), form, strict=strict, stream=sys.stdout, always=True
    )
