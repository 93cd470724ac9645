"""`pvegen build`: descriptions to node scripts."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen import catalogue
from pvegen.commands.diagnostics import report_diagnostics
from pvegen.describe import load as description
from pvegen.targets import Targets


def build_descriptions(
    files: Sequence[str],
    output: Path,
    *,
    check: bool,
    diff: bool,
    lint: bool,
    snippets: Path | None,
    targets: str | None,
    strict: bool,
    form: str,
) -> int:
    """Report mistakes and stop at 1, or build; the exit status.

    For people the report stands on standard error and what was built on standard
    output; a report for machines has standard output to itself, and is never left out.
    """
    known = Targets(targets)
    loaded = description.load_descriptions(files, known)
    report, said = (sys.stderr, sys.stdout) if form == "text" else (sys.stdout, sys.stderr)
    if code := report_diagnostics(loaded, form, strict=strict, stream=report, always=form != "text"):
        return code
    if os.name == "nt" and any(mistake.code == "PVE929" for one in loaded for mistake in one.mistakes):
        raise catalogue.make_user_error("build", "device")
    from pvegen.build import build_clusters as build_views

    views = [one.view for one in loaded if one.view]
    return build_views(views, output, check=check, diff=diff, lint=lint, snippets=snippets, said=said, targets=known)
