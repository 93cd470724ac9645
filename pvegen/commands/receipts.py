"""`pvegen receipts`: combines the receipts of all nodes into the status of the whole cluster."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Any

import click

from pvegen import __version__
from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.report_input import open_report
from pvegen.comparison.stale_build import find_edited_description
from pvegen.messages.errors import EXIT_FAILURE, UserError
from pvegen.node_output import built as builds
from pvegen.node_output import digest
from pvegen.node_output.cluster_report import ClusterReport
from pvegen.node_output.receipts import json_report, text_report
from pvegen.node_output.receipts.history import PastBuild, find_build_in_history
from pvegen.node_output.receipts.html_report import format_summary_html
from pvegen.node_output.receipts.parser import BrokenReceipt, Receipt, load_receipt, parse_receipt
from pvegen.node_output.receipts.summary import Build, Remark, summarize_receipts
from pvegen.node_output.report_age import warn_of_outdated_report
from pvegen.runbook.bundle_commands import format_all_nodes_command


@click.command("receipts")
@click.argument("paths", nargs=-1, type=options.FILE_PATH, metavar="RECEIPT...", required=True)
@click.option(
    "--built", type=options.FOLDER_PATH, metavar="FOLDER", help="The built folder. Default: dist/<cluster>, if present."
)
@click.option("--html", type=options.FILE_PATH, metavar="FILE", help="Also write the table as an HTML page.")
@click.option(
    "--seen",
    multiple=True,
    metavar="DIGEST",
    help="A receipt digest copied from a node's console; one of the receipts must match it.",
)
@options.make_format_option("text", "json")
def command(**given: Any) -> int:
    """Combine the receipts of all nodes into one table.

    A RECEIPT can also be the report of all_nodes.sh. The next steps are listed below the table. The exit status is 0
    if the cluster is complete and all receipts could be used.
    """
    return show_receipts(**given)


def show_receipts(
    paths: Sequence[Path],
    *,
    built: Path | None,
    html: Path | None,
    seen: Sequence[str],
    form: str,
    run: text_report.RemoteRun | None = None,
) -> int:
    """Prints the cluster's status table from receipts, the result files that the node scripts write.

    - `paths`: the receipt files or reports. A checksum among them is treated as if it were in `seen`.
    - `seen`: checksums copied from node consoles. Each must match a receipt.
    - `built`: the build folder, by default dist/<cluster>.
    - `html`: an optional file for an HTML report.
    - `run`: the `pvegen run` that fetched the receipts.

    Returns 0 if the cluster is completely set up and all inputs were usable, otherwise 1.
    """
    checksums = [str(path) for path in paths if digest.normalize_user_entered_checksum(str(path)) and not path.exists()]
    loaded, complaints, reports = _load_receipts([path for path in paths if str(path) not in checksums], form)
    build = builds.load_build(built) if built else None
    receipts, of_other_clusters = _select_cluster(loaded, build)
    complaints += of_other_clusters
    if receipts:
        for checksum in (*checksums, *seen):
            complaints += _check_user_entered_checksum(checksum, receipts)
    for remark in complaints:
        print(f"pvegen: {text_report.format_report_message(remark)}", file=sys.stderr)
    if not receipts:
        raise UserError(text_report.load_receipt_messages()["none"])

    cluster = receipts[0].cluster
    folder = built or builds.get_build_folder(cluster)
    build = build or builds.find_build(cluster)
    if build:
        build = build._replace(edited_description=find_edited_description(folder))
    summary = summarize_receipts(
        receipts, build, ignored=complaints, find_past_build=partial(_find_past_build, folder, build)
    )
    if reports and build:
        latest_report = max(reports, key=lambda report: report.ended)
        has_launcher = build.has_signers and not latest_report.lacks_launcher
        summary = summary._replace(bundle_command=format_all_nodes_command(cluster, has_launcher=has_launcher))

    if form == "json":
        print(json_report.format_summary_json(summary, build))
    else:
        print(text_report.format_summary_text(summary, build, run))
    if build:
        sys.stdout.flush()  # the warning must follow the verdict
        for report in reports:
            warn_of_outdated_report(report, folder)
    if html:
        file.write_atomically(html, format_summary_html(summary, build).encode())
    return 0 if summary.complete and not complaints else EXIT_FAILURE


def _select_cluster(receipts: Sequence[Receipt], build: Build | None) -> tuple[list[Receipt], list[Remark]]:
    """Returns the receipts of the built cluster, or else of the first receipt's, and a remark for each other one."""
    if not receipts:
        return [], []
    cluster = build.cluster if build else receipts[0].cluster
    selected, complaints = [], []
    for receipt in receipts:
        if receipt.cluster == cluster:
            selected.append(receipt)
        else:
            facts = {"path": receipt.source, "found": receipt.cluster, "cluster": cluster}
            complaints.append(Remark("of_other_cluster", facts))
    return selected, complaints


def _find_past_build(folder: Path, build: Build | None, receipt: Receipt) -> PastBuild | None:
    """Searches the git history for the version of the script that a node ran."""
    if build is None:
        return None
    found = find_build_in_history(folder, receipt.node, receipt.script, build.digests[receipt.node])
    if found or receipt.pvegen != __version__:
        return found

    from pvegen.node_output.receipts.rebuilt_history import find_commit_that_builds  # it loads slowly

    return find_commit_that_builds(folder, receipt.node, receipt.script)


def _load_receipts(paths: Sequence[Path], form: str) -> tuple[list[Receipt], list[Remark], list[ClusterReport]]:
    """Returns the readable receipts, a remark for each unreadable file, and the reports among the files."""
    receipts, complaints, reports = [], [], []
    for path in paths:
        report = open_report(path, form)
        if report:
            reports.append(report)
            for source, data in report.list_files("receipt"):
                try:
                    receipts.append(parse_receipt(source, data))
                except BrokenReceipt as broken:
                    complaints.append(Remark(broken.reason, {"path": source}))
            continue
        try:
            receipts.append(load_receipt(path))
        except BrokenReceipt as broken:
            complaints.append(Remark(broken.reason, {"path": str(path)}))
        except OSError as error:
            complaints.append(Remark("unreadable", {"path": str(path), "why": error.strerror or str(error)}))
    return receipts, complaints, reports


def _check_user_entered_checksum(text: str, receipts: Sequence[Receipt]) -> list[Remark]:
    """Checks a checksum that the user copied from a node's console against the loaded receipt files.

    Returns a warning if it is mistyped or matches none of them.
    """
    checksum = digest.normalize_user_entered_checksum(text)
    if checksum is None:
        return [Remark("mistyped", {"digest": text})]
    return [] if checksum in {receipt.digest for receipt in receipts} else [Remark("not_seen", {"digest": checksum})]
