"""Detects a report from before a change of the description. After `git revert`, its receipts match the build again."""

import subprocess
from pathlib import Path

from pvegen.comparison.built_folder import open_built_folder
from pvegen.comparison.reverts import find_later_change
from pvegen.comparison.stale_build import find_built_description
from pvegen.messages.catalogue import format_message
from pvegen.messages.errors import print_error
from pvegen.node_output.cluster_report import ClusterReport
from pvegen.support.git import run_git


def warn_of_outdated_report(report: ClusterReport, folder: Path) -> None:
    """Prints a warning if a commit has changed the description of the build in `folder` since the report's commit."""
    path = find_built_description(open_built_folder(folder).manifest, folder) if report.commit else None
    if path is None:
        return
    facts = {"path": report.source, "commit": report.commit[:12], "file": path}
    try:
        # The status is 1 for a missing commit, and 128 outside a repository.
        status = run_git(path.parent, "cat-file", "-e", report.commit).returncode
        if status == 1:
            print_error(format_message("cluster_report", "unknown_commit", **facts))
        elif status == 0 and (later := find_later_change(path, report.commit)):
            print_error(format_message("cluster_report", "outdated", later=later[:12], **facts))
    except OSError, subprocess.SubprocessError:
        return
