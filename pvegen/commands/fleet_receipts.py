"""`pvegen receipts` for several clusters: one row for each."""

import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

from pvegen.bundle import file
from pvegen.commands.receipt_input import Input, add_outdated_receipts, check_user_entered_checksum, summarize_cluster
from pvegen.messages.errors import EXIT_FAILURE, UserError
from pvegen.node_output import built as builds
from pvegen.node_output.receipts import fleet_report
from pvegen.node_output.receipts.fleet_report import ClusterRow
from pvegen.node_output.receipts.remaining_access import find_remaining_access
from pvegen.node_output.receipts.summary import Build, Remark, Summary
from pvegen.node_output.receipts.text_report import format_remarks, format_report_message
from pvegen.output.manifest import MANIFEST
from pvegen.support.git import read_git_output


def show_fleet(
    inputs: Sequence[Input], checksums: Sequence[str], *, output: Path | None, html: Path | None, form: str
) -> int:
    """Prints one row for each cluster, and returns 0 if all are complete and all inputs were usable.

    Each cluster that is built in the folder `output` must have a report.
    """
    receipts = [*given.receipts for given in inputs]
    complaints = [*given.complaints for given in inputs]
    for checksum in checksums:
        complaints += check_user_entered_checksum(checksum, receipts)

    inputs_by_cluster: dict[str, list[Input]] = {name: [] for name in builds.list_built_clusters(output)}
    for given in inputs:
        for cluster in dict.fromkeys(receipt.cluster for receipt in given.receipts):
            inputs_by_cluster.setdefault(cluster, []).append(given)

    rows = []
    for cluster, own_inputs in sorted(inputs_by_cluster.items()):
        folder = output / cluster if output else builds.get_build_folder(cluster)
        try:
            rows.append(_make_row(cluster, own_inputs, folder))
        except UserError as error:
            complaints.append(Remark("unusable", {"why": str(error)}))
            rows.append(ClusterRow(cluster, "unusable"))

    problems = [format_report_message(complaint) for complaint in complaints]
    format_fleet = fleet_report.format_fleet_json if form == "json" else fleet_report.format_fleet_text
    print(format_fleet(rows, problems))
    if html:
        file.write_atomically(html, fleet_report.format_fleet_html(rows, problems).encode())
    return EXIT_FAILURE if problems or any(row.has_failed for row in rows) else 0


def _make_row(cluster: str, inputs: Sequence[Input], folder: Path) -> ClusterRow:
    """Returns the status of a cluster. Raises UserError if its built folder is damaged."""
    if not inputs:
        return ClusterRow(cluster, "no_report")
    receipts = [receipt for given in inputs for receipt in given.receipts if receipt.cluster == cluster]
    loaded = builds.load_build(folder) if (folder / MANIFEST).is_file() else None
    summary, build = summarize_cluster(receipts, inputs, loaded, folder)
    summary = add_outdated_receipts(summary, inputs, build, folder)

    latest = summary.latest.values()
    return ClusterRow(
        cluster,
        "complete" if summary.complete else "incomplete",
        builds=_list_builds(summary, build, folder),
        age=max(0, time.time() - min(receipt.ended for receipt in latest)),
        versions=sorted({receipt.pve for receipt in latest if receipt.pve}),
        access=find_remaining_access(summary, build, folder),
        files=[str(given.path) for given in inputs],
        reasons=[*format_remarks(summary.inconsistencies, summary), *format_remarks(summary.next_actions, summary)],
    )


def _list_builds(summary: Summary, build: Build | None, folder: Path) -> list[tuple[str, str]]:
    """Returns each commit that the nodes run, with its age."""
    if build is None:
        return []
    current = [node for node, receipt in summary.latest.items() if receipt.script == build.digests.get(node)]
    found = [(_find_current_commit(folder), "current")] if current else []
    found += [(past.commit, past.age) for past in summary.past_builds.values()]
    if len(current) + len(summary.past_builds) < len(summary.latest):
        found.append(("", "another"))
    return list(dict.fromkeys(found))


def _find_current_commit(folder: Path) -> str:
    """Returns the last commit that has changed a built folder, or "" if the build is not committed."""
    try:
        if read_git_output(folder, "status", "--porcelain", "--", "."):
            return ""
        return read_git_output(folder, "log", "-1", "--no-show-signature", "--format=%h", "--", ".").strip()
    except OSError, subprocess.SubprocessError:
        return ""
