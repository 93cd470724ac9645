"""Formats the cluster's status as JSON. It comes from the receipts, the result files of the nodes' scripts.

`built` is the local build, with which the scripts that ran are compared. A Remark is one line of the status: its `code`
is a message key, and its `facts` are the values of that message's placeholders.
"""

import json
from collections.abc import Sequence
from typing import Any

from pvegen.node_output.receipts import text_report
from pvegen.node_output.receipts.summary import Build, Remark, Summary
from pvegen.node_output.receipts.wording import refine_advice


def format_summary_json(summary: Summary, built: Build | None) -> str:
    """Return the cluster's status as one JSON object.

    Times are Unix timestamps. The fields `as_built`, `build` and each node's `receipt` are null if unknown.
    """
    nodes = [{"node": node, "receipt": _serialize_receipt(summary, node, built)} for node in summary.nodes]
    document = {
        "cluster": summary.cluster,
        "complete": summary.complete,
        "nodes": nodes,
        "contradictions": _serialize_remarks(summary.inconsistencies),
        "next": _serialize_next_actions(summary),
        "left_out": _serialize_remarks(summary.ignored),
    }
    return json.dumps(document, indent=2)


def _serialize_receipt(summary: Summary, node: str, built: Build | None) -> dict[str, Any] | None:
    receipt = summary.latest.get(node)
    if receipt is None:
        return None
    built_digest = built.digests.get(node) if built else None
    past_build = summary.past_builds.get(node)
    keys = (
        "digest", "call", "part", "status", "bail", "script", "pvegen", "target", "pve", "kernel", "began", "ended",
        "every", "steps", "failures", "names", "reach", "clocks", "members", "quorate",
    )  # fmt: skip
    fields = {key: getattr(receipt, key) for key in keys}
    return {
        "file": receipt.source,
        "as_built": (receipt.script == built_digest) if built_digest else None,
        "build": past_build._asdict() if past_build else None,
        **fields,
    }


def _serialize_next_actions(summary: Summary) -> list[dict[str, Any]]:
    """Return the next actions, each with a general `code` and a more specific `advice` if the cause is known.

    For example, a node without a receipt has the code "next_run". If it is offline, the advice is "next_offline".
    """
    return [
        {
            "code": remark.code,
            "advice": advice.code,
            "text": text_report.format_report_message(advice, bundle_command=summary.bundle_command),
            **remark.facts,
            **advice.facts,
        }
        for remark in summary.next_actions
        for advice in refine_advice([remark], summary, unreachable=())
    ]


def _serialize_remarks(remarks: Sequence[Remark]) -> list[dict[str, Any]]:
    return [
        {"code": remark.code, "text": text_report.format_report_message(remark), **remark.facts} for remark in remarks
    ]
