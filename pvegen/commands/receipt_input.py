"""Reads the receipts and reports that `pvegen receipts` is given, and summarizes those of one cluster."""

from collections.abc import Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from pvegen import __version__
from pvegen.comparison.stale_build import find_edited_description
from pvegen.messages.errors import UserError
from pvegen.node_output import digest
from pvegen.node_output.cluster_report import ClusterReport, load_report
from pvegen.node_output.receipts.history import PastBuild, find_build_in_history, find_build_of_commit
from pvegen.node_output.receipts.parser import BrokenReceipt, Receipt, load_receipt, parse_receipt
from pvegen.node_output.receipts.summary import Build, Remark, Summary, summarize_receipts
from pvegen.node_output.report_age import list_outdated_receipts
from pvegen.runbook.bundle_commands import format_all_nodes_command
lazy from pvegen.node_output.receipts.rebuilt_history import RebuiltHistory, read_committed_manifest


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


def summarize_cluster(
    receipts: Sequence[Receipt],
    inputs: Sequence[Input],
    build: Build | None,
    folder: Path,
    complaints: Sequence[Remark] = (),
) -> tuple[Summary, Build | None]:
    """Returns the status of one cluster, and its build with any edit of the description since."""
    if build is None:
        return summarize_receipts(receipts, None, ignored=complaints), None
    build = build._replace(edited_description=find_edited_description(folder))
    reports = _index_reports(inputs)
    finder = _PastBuildFinder(folder, build, reports)
    summary = summarize_receipts(receipts, build, ignored=complaints, find_past_build=finder.find)

    if used_reports := [reports[one.source] for one in summary.latest.values() if one.source in reports]:
        has_launcher = build.has_signers and not max(used_reports, key=lambda report: report.ended).lacks_launcher
        summary = summary._replace(bundle_command=format_all_nodes_command(summary.cluster, has_launcher=has_launcher))
    return summary, build


def add_outdated_receipts(summary: Summary, inputs: Sequence[Input], build: Build | None, folder: Path) -> Summary:
    """Returns the summary with a next action for each node whose receipt only seems to be current."""
    digests = build.digests if build else {}
    current = [receipt for node, receipt in summary.latest.items() if receipt.script == digests.get(node)]
    outdated = list_outdated_receipts(current, _index_reports(inputs), folder)
    return summary._replace(next_actions=summary.next_actions + outdated)


def _index_reports(inputs: Sequence[Input]) -> dict[str, ClusterReport]:
    """Returns the report of each receipt that is from one, by the receipt's source."""
    return {receipt.source: given.report for given in inputs if given.report for receipt in given.receipts}


class _PastBuildFinder:
    """Finds the versions of the scripts that a cluster's nodes ran in the git history."""

    def __init__(self, folder: Path, build: Build, reports: Mapping[str, ClusterReport]) -> None:
        self._folder, self._build, self._reports = folder, build, reports
        self._signed_builds: dict[str, PastBuild | None] = {}

    def find(self, receipt: Receipt) -> PastBuild | None:
        """Returns the commit of the receipt's script, if git has one. Without a signed commit, it is searched for."""
        searches = [self._find_by_digest, self._find_by_rebuilding]
        if not self._commits_scripts:
            searches.reverse()  # the search that is likely to succeed comes first
        return next(filter(None, (search(receipt) for search in (self._find_signed_build, *searches))), None)

    @cached_property
    def _commits_scripts(self) -> bool:
        manifest = read_committed_manifest(self._folder, "HEAD")
        return manifest is None or manifest.has_checksums

    @cached_property
    def _rebuilt(self) -> RebuiltHistory:
        return RebuiltHistory(self._folder)

    def _find_signed_build(self, receipt: Receipt) -> PastBuild | None:
        """Returns the build of the report's commit. A signature names a commit only if the bundle has its build."""
        report = self._reports.get(receipt.source)
        if report is None or not report.commit:
            return None
        if report.commit not in self._signed_builds:
            manifest = read_committed_manifest(self._folder, report.commit)
            built = self._build.digests[receipt.node] if self._commits_scripts else ""
            is_committed = manifest and (manifest.cluster, manifest.version) == (receipt.cluster, receipt.pvegen)
            found = find_build_of_commit(self._folder, report.commit, receipt.node, built) if is_committed else None
            self._signed_builds[report.commit] = found
        return self._signed_builds[report.commit]

    def _find_by_digest(self, receipt: Receipt) -> PastBuild | None:
        return find_build_in_history(self._folder, receipt.node, receipt.script, self._build.digests[receipt.node])

    def _find_by_rebuilding(self, receipt: Receipt) -> PastBuild | None:
        if receipt.pvegen != __version__:
            return None
        return self._rebuilt.find_commit_that_builds(receipt.node, receipt.script)
