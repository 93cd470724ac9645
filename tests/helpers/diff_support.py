"""Compares two descriptions as `pvegen diff` does, and formats the result."""

from __future__ import annotations

from helpers import workstation
from pvegen import targets
from pvegen.comparison.baseline import Baseline
from pvegen.comparison.change_report import format_diff_text
from pvegen.comparison.compare import Comparison, compare_clusters
from pvegen.comparison.report import DiffReport
from pvegen.describe.derivation.views import View


def compare_views(old: View, new: View) -> Comparison:
    return compare_clusters(
        old,
        targets.load_builtin_target(old.description.cluster.target),
        new,
        targets.load_builtin_target(new.description.cluster.target),
        workstation.get_renderer(),
    )


def format_comparison(comparison: Comparison, view: View) -> str:
    return format_diff_text(DiffReport(Baseline("old", view), "new", comparison), colour=False)


def flatten_effects(report: str) -> str:
    """Returns a line "  NODES: STEPS: RISK" for each group of changes in a text report."""
    sections = (section.splitlines() for section in report.split("\n\n") if section.startswith("Risk: "))
    return "".join(
        f"{line}: {heading.removeprefix('Risk: ')}\n"
        for heading, *lines in sections
        for line in lines
        if not line.startswith("    ")
    )
