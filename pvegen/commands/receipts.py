"""`pvegen receipts`: what runs on nodes have left, put together to the truth of the whole cluster."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

from pvegen.bundle import file
from pvegen.errors import EXIT_FAILURE, UserError
from pvegen.receipts import built as builds
from pvegen.receipts import digest, json_report, text_report
from pvegen.receipts.history import PastBuild, find_build_in_history
from pvegen.receipts.html_report import format_summary_html
from pvegen.receipts.parser import BrokenReceipt, Receipt, load_receipt
from pvegen.receipts.summary import Build, Remark, summarize_receipts


def show_receipts(
    paths: Sequence[Path], *, built: Path | None, html: Path | None, seen: Sequence[str], form: str, call: str = ""
) -> int:
    """Tell what the receipts say; 0 where they say that the cluster is complete and all that was given fits, else 1.

    paths: files; a digest in place of one is as one of seen; built: a built folder,
    dist/<cluster> if None and there is one; html: where to put the page too; seen: digests
    that were read off consoles, each of which has to be here; form: text or json; call: that of
    `pvegen run` that has fetched them.
    """
    typed = [str(path) for path in paths if digest.normalize_typed_digest(str(path)) and not path.exists()]
    good, complaints = _load_receipts([path for path in paths if str(path) not in typed])
    known = builds.load_build(built) if built else None
    cluster = known.cluster if known else good[0].cluster if good else ""
    ours = [receipt for receipt in good if receipt.cluster == cluster]
    for receipt in good:
        if receipt.cluster != cluster:
            facts = {"path": receipt.source, "found": receipt.cluster, "cluster": cluster}
            complaints.append(Remark("of_other_cluster", facts))
    if ours:
        complaints += [remark for text in (*typed, *seen) for remark in _check_console_digest(text, ours)]
    for remark in complaints:
        print(f"pvegen: {text_report.format_remark(remark)}", file=sys.stderr)
    if not ours:
        raise UserError(text_report.load_receipt_messages()["none"])
    known = known or builds.find_build(cluster)
    picture = summarize_receipts(
        ours, known, ignored=complaints, find_past_build=lambda receipt: _find_build_date(receipt, built, known)
    )
    print(
        json_report.format_summary_json(picture, known)
        if form == "json"
        else text_report.format_summary_text(picture, known, call)
    )
    if html:
        file.write_atomically(html, format_summary_html(picture, known).encode())
    return 0 if picture.complete and not complaints else EXIT_FAILURE


def _find_build_date(receipt: Receipt, built: Path | None, known: Build | None) -> PastBuild | None:
    """The build that a node ran, if it is another one than is built."""
    folder = built or builds.get_build_folder(receipt.cluster)
    return find_build_in_history(folder, receipt.node, receipt.script, known.digests[receipt.node]) if known else None


def _load_receipts(paths: Sequence[Path]) -> tuple[list[Receipt], list[Remark]]:
    """The receipts that can be read, and why the others cannot."""
    good, complaints = [], []
    for path in paths:
        try:
            good.append(load_receipt(path))
        except BrokenReceipt as broken:
            complaints.append(Remark(broken.reason, {"path": str(path)}))
        except OSError as error:
            complaints.append(Remark("unreadable", {"path": str(path), "why": error.strerror or str(error)}))
    return good, complaints


def _check_console_digest(text: str, ours: Sequence[Receipt]) -> list[Remark]:
    """What is wrong with a digest that somebody read off a screen, which is to be that of one of the receipts."""
    right = digest.normalize_typed_digest(text)
    if right is None:
        return [Remark("mistyped", {"digest": text})]
    return [] if right in {receipt.digest for receipt in ours} else [Remark("not_seen", {"digest": right})]
