"""`pvegen receipts`: combines the receipts of all nodes into the status of the whole cluster."""

import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file
from pvegen.commands import options
from pvegen.commands.fleet_receipts import show_fleet
from pvegen.commands.receipt_input import (
    add_outdated_receipts,
    check_user_entered_checksum,
    load_input,
    summarize_cluster,
)
from pvegen.commands.report_input import print_report_heading
from pvegen.messages.errors import EXIT_FAILURE, UserError
from pvegen.node_output import built as builds
from pvegen.node_output import digest
from pvegen.node_output.receipts import json_report, text_report
from pvegen.node_output.receipts.html_report import format_summary_html
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.summary import Build, Remark


@click.command("receipts")
@click.argument("paths", nargs=-1, type=options.FILE_PATH, metavar="RECEIPT...", required=True)
@click.option(
    "--built",
    type=options.FOLDER_PATH,
    metavar="FOLDER",
    help="The built folder, or dist for all clusters. Default: dist/<cluster>, if present.",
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
    if the cluster is complete and all receipts could be used. Several clusters get one row each.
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
    - `built`: the build folder, by default dist/<cluster>, or the folder that has those of several clusters.
    - `html`: an optional file for an HTML report.
    - `run`: the `pvegen run` that fetched the receipts.

    Returns 0 if the cluster is completely set up and all inputs were usable, otherwise 1.
    """
    checksums = [str(path) for path in paths if digest.normalize_user_entered_checksum(str(path)) and not path.exists()]
    inputs = [load_input(path) for path in paths if str(path) not in checksums]
    clusters = {receipt.cluster for given in inputs for receipt in given.receipts}
    if built_clusters := builds.list_built_clusters(built):
        clusters.update(built_clusters)
    is_for_one_folder = built is not None and not built_clusters
    has_lost_report = any(given.error for given in inputs)
    if not is_for_one_folder and (len(clusters) > 1 or (clusters and has_lost_report)):
        return show_fleet(inputs, [*checksums, *seen], output=built, html=html, form=form)
    if built and built_clusters:
        built /= built_clusters[0]

    for given in inputs:
        if given.report:
            print_report_heading(given.report, form)
        if given.error and not clusters:
            raise given.error
    build = builds.load_build(built) if built else None
    receipts, of_other_clusters = _select_cluster([*given.receipts for given in inputs], build)
    complaints = [*given.complaints for given in inputs] + of_other_clusters
    if receipts:
        for checksum in (*checksums, *seen):
            complaints += check_user_entered_checksum(checksum, receipts)
    for remark in complaints:
        print(f"pvegen: {text_report.format_report_message(remark)}", file=sys.stderr)
    if not receipts:
        raise UserError(text_report.load_receipt_messages()["none"])

    cluster = receipts[0].cluster
    folder = built or builds.get_build_folder(cluster)
    summary, build = summarize_cluster(receipts, inputs, build or builds.find_build(cluster), folder, complaints)
    if run is None:  # otherwise the nodes have just been asked
        summary = add_outdated_receipts(summary, inputs, build, folder)

    if form == "json":
        print(json_report.format_summary_json(summary, build))
    else:
        print(text_report.format_summary_text(summary, build, run))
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
