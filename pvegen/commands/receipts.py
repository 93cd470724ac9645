"""`pvegen receipts`: combines the receipts of all nodes into the status of the whole cluster."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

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
    typed = [str(path) for path in paths if digest.normalize_user_entered_checksum(str(path)) and not path.exists()]
    good, complaints, reports = _load_receipts([path for path in paths if str(path) not in typed], form)
    known = builds.load_build(built) if built else None
    cluster = known.cluster if known else good[0].cluster if good else ""
    ours = [receipt for receipt in good if receipt.cluster == cluster]
    for receipt in good:
        if receipt.cluster != cluster:
            facts = {"path": receipt.source, "found": receipt.cluster, "cluster": cluster}
            complaints.append(Remark("of_other_cluster", facts))
    if ours:
        complaints += [remark for text in (*typed, *seen) for remark in _check_user_entered_checksum(text, ours)]
    for remark in complaints:
        print(f"pvegen: {text_report.format_report_message(remark)}", file=sys.stderr)
    if not ours:
        raise UserError(text_report.load_receipt_messages()["none"])
    known = known or builds.find_build(cluster)
    if known:
        known = known._replace(edited_description=find_edited_description(built or builds.get_build_folder(cluster)))
    picture = summarize_receipts(
        ours, known, ignored=complaints, find_past_build=lambda receipt: _find_build_date(receipt, built, known)
    )
    if reports and known:
        picture = picture._replace(bundle_command=format_all_nodes_command(cluster, has_launcher=known.has_signers))
    print(
        json_report.format_summary_json(picture, known)
        if form == "json"
        else text_report.format_summary_text(picture, known, run)
    )
    if known:
        sys.stdout.flush()  # the warning must follow the verdict
        for report in reports:
            warn_of_outdated_report(report, built or builds.get_build_folder(cluster))
    if html:
        file.write_atomically(html, format_summary_html(picture, known).encode())
    return 0 if picture.complete and not complaints else EXIT_FAILURE


def _find_build_date(receipt: Receipt, built: Path | None, known: Build | None) -> PastBuild | None:
    """Searches the git history for the version of the script that a node ran, to tell when it was built."""
    folder = built or builds.get_build_folder(receipt.cluster)
    return find_build_in_history(folder, receipt.node, receipt.script, known.digests[receipt.node]) if known else None


def _load_receipts(paths: Sequence[Path], form: str) -> tuple[list[Receipt], list[Remark], list[ClusterReport]]:
    """Returns the readable receipts, a remark for each unreadable file, and the reports among the files."""
    good, complaints, reports = [], [], []
    for path in paths:
        if report := open_report(path, form):
            reports.append(report)
            for source, data in report.list_files("receipt"):
                try:
                    good.append(parse_receipt(source, data))
                except BrokenReceipt as broken:
                    complaints.append(Remark(broken.reason, {"path": source}))
            continue
        try:
            good.append(load_receipt(path))
        except BrokenReceipt as broken:
            complaints.append(Remark(broken.reason, {"path": str(path)}))
        except OSError as error:
            complaints.append(Remark("unreadable", {"path": str(path), "why": error.strerror or str(error)}))
    return good, complaints, reports


def _check_user_entered_checksum(text: str, ours: Sequence[Receipt]) -> list[Remark]:
    """Checks a checksum that the user copied from a node's console against the loaded receipt files.

    Returns a warning if it is mistyped or matches none of them.
    """
    right = digest.normalize_user_entered_checksum(text)
    if right is None:
        return [Remark("mistyped", {"digest": text})]
    return [] if right in {receipt.digest for receipt in ours} else [Remark("not_seen", {"digest": right})]
