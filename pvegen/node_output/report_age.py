"""Detects receipts from before a change of the description. After `git revert`, they match the build again."""

import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path

from pvegen.comparison.built_folder import open_built_folder
from pvegen.comparison.reverts import find_change_reverted_after, find_later_change
from pvegen.comparison.stale_build import find_built_description
from pvegen.messages.catalogue import format_message
from pvegen.messages.errors import print_error
from pvegen.node_output.cluster_report import ClusterReport
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.summary import Remark
from pvegen.support.git import run_git


def list_outdated_receipts(
    receipts: Sequence[Receipt], reports: Mapping[str, ClusterReport], folder: Path
) -> list[Remark]:
    """Returns a next action for each receipt after which a commit has changed the description of a built folder.

    `reports` has the report of each receipt that is from one, by the receipt's source. Without the commit that a
    report names, the node's clock decides.
    """
    path = find_built_description(open_built_folder(folder).manifest, folder) if receipts else None
    if path is None:
        return []
    groups: dict[str, list[Receipt]] = {}
    for receipt in receipts:
        report = reports.get(receipt.source)
        groups.setdefault(report.source if report else receipt.source, []).append(receipt)

    remarks = []
    for group in groups.values():
        if later := _find_change_since(path, reports.get(group[0].source), min(one.ended for one in group)):
            facts = {"commit": later[:12], "file": str(path)}
            remarks += [Remark("next_outdated", {"node": receipt.node, **facts}) for receipt in group]
    return remarks


def _find_change_since(path: Path, report: ClusterReport | None, time: int) -> str:
    """Returns the commit of a later change, or "" if git knows none. Warns if git lacks the report's commit."""
    try:
        if report and report.commit:
            # The status is 1 for a missing commit, and 128 outside a repository.
            status = run_git(path.parent, "cat-file", "-e", report.commit).returncode
            if status == 0:
                return find_later_change(path, report.commit)
            if status == 1:
                facts = {"path": report.source, "commit": report.commit[:12], "file": path}
                print_error(format_message("cluster_report", "unknown_commit", **facts))
        return find_change_reverted_after(path, time)
    except OSError, subprocess.SubprocessError:
        return ""
