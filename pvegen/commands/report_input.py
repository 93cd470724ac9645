"""Lets a command take the report of all_nodes.sh in place of a receipt, a plan or facts."""

import sys
from pathlib import Path

from pvegen.node_output.cluster_report import ClusterReport, FileKind, load_report


def read_report_files(path: Path, kind: FileKind, form: str = "text") -> list[tuple[str, bytes]]:
    """Prints a report's date, and returns the names and contents of its files of one kind, or [] if it is no report.

    `form` is the command's output format. Raises UserError if the report is damaged, or has no such file.
    """
    report = load_report(path)
    if report is None:
        return []
    print_report_heading(report, form)
    return report.list_files(kind)


def print_report_heading(report: ClusterReport, form: str) -> None:
    """Prints where and when a report was written."""
    print(report.format_heading(), end="\n\n", file=sys.stderr if form == "json" else sys.stdout)
