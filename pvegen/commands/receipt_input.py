"""Reads the receipts and reports that `pvegen receipts` is given, and summarizes those of one cluster."""

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pvegen import __version__
from pvegen.comparison.stale_build import find_edited_description
from pvegen.messages.errors import UserError
from pvegen.node_output import digest
from pvegen.node_output.cluster_report import ClusterReport, load_report
from pvegen.node_output.receipts.history import PastBuild, find_build_in_history
from pvegen.node_output.receipts.parser import BrokenReceipt, Receipt, load_receipt, parse_receipt
from pvegen.node_output.receipts.summary import Build, Remark, Summary, summarize_receipts
from pvegen.node_output.report_age import list_outdated_receipts
lazy from pvegen.node_output.receipts.rebuilt_history import RebuiltHistory


class Input(NamedTuple):
    """One given file: a receipt or a report. `complaints` name what cannot be used, and `error` an unusable report."""

    path: Path
    receipts: list[Receipt]
    complaints: list[Remark]
    report: ClusterReport | None = None
    error: UserError | None = None


def load_input(path: Path) -> Input:
    """Reads a file. It raises nothing, so that one damaged file hides no other."""
    report = None
    try:
        report = load_report(path)
        if report:
            return _parse_report(path, report)
        return Input(path, [load_receipt(path)], [])
    except UserError as error:
        return Input(path, [], [Remark("unusable", {"why": str(error)})], report, error)
    except BrokenReceipt as broken:
        return Input(path, [], [Remark(broken.reason, {"path": str(path)})])
    except OSError as error:
        return Input(path, [], [Remark("unreadable", {"path": str(path), "why": error.strerror or str(error)})])


def _parse_report(path: Path, report: ClusterReport) -> Input:
    receipts, complaints = [], []
    for source, data in report.list_files("receipt"):
        try:
            receipts.append(parse_receipt(source, data))
        except BrokenReceipt as broken:
            complaints.append(Remark(broken.reason, {"path": source}))
    return Input(path, receipts, complaints, report)


def check_user_entered_checksum(text: str, receipts: Sequence[Receipt]) -> list[Remark]:
    """Returns a complaint if a checksum that was copied from a console is mistyped, or matches no receipt."""
    checksum = digest.normalize_user_entered_checksum(text)
    if checksum is None:
        return [Remark("mistyped", {"digest": text})]
    return [] if checksum in {receipt.digest for receipt in receipts} else [Remark("not_seen", {"digest": checksum})]


def add_outdated_receipts(summary: Summary, inputs: Sequence[Input], build: Build | None, folder: Path) -> Summary:
    """Returns the summary with a next action for each node whose receipt only seems to be current."""
    digests = build.digests if build else {}
    current = [receipt for node, receipt in summary.latest.items() if receipt.script == digests.get(node)]
    reports = {receipt.source: given.report for given in inputs if given.report for receipt in given.receipts}
    return summary._replace(next_actions=summary.next_actions + list_outdated_receipts(current, reports, folder))


def summarize_cluster(
    receipts: Sequence[Receipt], build: Build | None, folder: Path, complaints: Sequence[Remark] = ()
) -> tuple[Summary, Build | None]:
    """Returns the status of one cluster, and its build with any edit of the description since."""
    if build is None:
        return summarize_receipts(receipts, None, ignored=complaints), None
    build = build._replace(edited_description=find_edited_description(folder))
    finder = _PastBuildFinder(folder, build)
    return summarize_receipts(receipts, build, ignored=complaints, find_past_build=finder.find), build


class _PastBuildFinder:
    """Searches the git history for the versions of the scripts that a cluster's nodes ran."""

    def __init__(self, folder: Path, build: Build) -> None:
        self._folder, self._build = folder, build
        self._rebuilt: RebuiltHistory | None = None

    def find(self, receipt: Receipt) -> PastBuild | None:
        """Returns the commit of the receipt's script, if git has one."""
        found = find_build_in_history(self._folder, receipt.node, receipt.script, self._build.digests[receipt.node])
        if found or receipt.pvegen != __version__:
            return found

        self._rebuilt = self._rebuilt or RebuiltHistory(self._folder)
        return self._rebuilt.find_commit_that_builds(receipt.node, receipt.script)
